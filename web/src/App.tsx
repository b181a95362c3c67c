import { Suspense, useEffect, useState } from "react";
import { Banners } from "./components/Banners";
import { ErrorBoundary } from "./components/ErrorBoundary";
import { useFocusAfterLink } from "./components/focus";
import { Header } from "./components/Header";
import { Loading } from "./components/PanelState";
import { ShortcutHelp } from "./components/ShortcutHelp";
import { Timeline } from "./components/Timeline";
import { HomeScreen } from "./screens/HomeScreen";
import { ObjectPage, PAGES } from "./screens/pages";
import { OBJECT_PATH, SCREENS, screenPath } from "./screens/screens";
import { useDashboard, useLocation } from "./store/hooks";
import { useKeyboard } from "./store/keyboard";
import { useTimeInUrl } from "./store/timeInUrl";

export function App() {
    const { path, query } = useLocation();
    const dashboard = useDashboard();
    const [isHelpOpen, setHelpOpen] = useState(false);
    useKeyboard(dashboard, () => setHelpOpen(true));
    useTimeInUrl(dashboard);
    const main = useFocusAfterLink(path);
    const theme = query.get("theme");
    useEffect(() => {
        if (theme === "light" || theme === "dark") document.documentElement.dataset.theme = theme;
        else delete document.documentElement.dataset.theme;
    }, [theme]);
    return (
        <div className="app">
            <a className="skip button" href="#main">
                Skip to content
            </a>
            <Header onHelp={() => setHelpOpen(true)} />
            <Banners />
            <main ref={main} className="main" id="main" tabIndex={-1}>
                <ErrorBoundary what="screen" key={path}>
                    <Suspense fallback={<Loading what="Loading the page" />}>
                        <Screen path={path} />
                    </Suspense>
                </ErrorBoundary>
            </main>
            <Timeline />
            <ShortcutHelp isOpen={isHelpOpen} onClose={() => setHelpOpen(false)} />
        </div>
    );
}

function Screen({ path }: { path: string }) {
    const { query } = useLocation();
    const object = (path === OBJECT_PATH && query.get("url")) || null;
    const name = SCREENS.find((screen) => screen.path === screenPath(path))?.name;
    useEffect(() => {
        document.title = `${object ?? name ?? "Not found"} · NeuroCache`;
    }, [object, name]);
    if (object !== null) return <ObjectPage key={object} name={object} />;
    if (path === "/") return <HomeScreen />;
    if (name === undefined) {
        return (
            <div className="panel state">
                <h1>Page not found: {path}</h1>
                <a href="/ui/">Go to your sites</a>
            </div>
        );
    }
    const Page = PAGES[name];
    return <Page />;
}
