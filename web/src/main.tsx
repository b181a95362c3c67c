import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import "./styles/tokens.css";
import "./styles/base.css";
import "./styles/layout.css";
import "./styles/overview.css";
import "./styles/parts.css";
import "./styles/data.css";
import { App } from "./App";
import { signInByLink } from "./api/http";
import { DEFAULT_CAPACITY, MAX_CAPACITY } from "./domain/eventLog";
import { Dashboard, HIDDEN_MS } from "./store/dashboard";
import { DashboardContext } from "./store/hooks";
import { currentLocation } from "./store/location";
import { followScope } from "./store/session";
import { timeInUrl } from "./store/timeInUrl";

function logCapacity(): number {
    const requested = Number(currentLocation().query.get("keep") ?? DEFAULT_CAPACITY);
    return Number.isFinite(requested)
        ? Math.min(MAX_CAPACITY, Math.max(1_000, requested))
        : DEFAULT_CAPACITY;
}

async function openFromNode(dashboard: Dashboard, name: string, t: number | null): Promise<void> {
    const url = new URL(name, new URL("/ui/", window.location.href));
    // Reject other origins, so that a crafted link cannot make the dashboard load data from another
    // site.
    if (url.origin !== window.location.origin) {
        dashboard.showProblem("Recordings can only be opened from this node or from a file.");
        return;
    }
    const response = await fetch(url).catch(() => null);
    if (response?.ok) dashboard.openRecording(await response.text(), name, t);
    else dashboard.showProblem(`Cannot read the recording ${name} from this node.`);
}

function start(dashboard: Dashboard): void {
    const { query } = currentLocation();
    const t = timeInUrl();
    const recording = query.get("rec");
    if (recording === null) dashboard.start(t);
    else void openFromNode(dashboard, recording, t);
}

/**
 * Disconnects when the tab has been hidden for a while, and resumes the event stream when the tab
 * becomes visible again.
 */
function suspendWhileHidden(dashboard: Dashboard): void {
    let timer: ReturnType<typeof setTimeout> | undefined;
    document.addEventListener("visibilitychange", () => {
        clearTimeout(timer);
        if (document.hidden) timer = setTimeout(() => dashboard.suspend(), HIDDEN_MS);
        else if (dashboard.current().connection.phase === "closed") dashboard.resume();
    });
}

const dashboard = new Dashboard(logCapacity());
const root = document.getElementById("root");
if (root !== null) {
    void signInByLink();
    window.addEventListener("hashchange", signInByLink);
    followScope(dashboard);
    start(dashboard);
    suspendWhileHidden(dashboard);
    createRoot(root).render(
        <StrictMode>
            <DashboardContext value={dashboard}>
                <App />
            </DashboardContext>
        </StrictMode>,
    );
}
