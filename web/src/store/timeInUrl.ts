import { useEffect } from "react";
import type { Dashboard } from "./dashboard";
import { useView } from "./hooks";
import { currentLocation, linkTo, navigate, pushQuery, replaceQuery } from "./location";

/**
 * How long to wait before updating the URL. Browsers limit the rate of URL changes, and dragging
 * the slider would otherwise exceed that limit.
 */
const SETTLE_MS = 200;

/** Returns the time in the URL's `t` parameter, or null if it names none. */
export function timeInUrl(): number | null {
    const t = Number(currentLocation().query.get("t"));
    return Number.isFinite(t) && t > 0 ? t : null;
}

/**
 * Goes to a moment that the user has chosen, so that the browser's Back button returns from it.
 * `path` is the screen to show, which is by default the current one.
 */
export function visit(dashboard: Dashboard, time: number, path?: string): void {
    if (!dashboard.current().isLoaded) return;
    const t = String(Math.round(time));
    if (path === undefined) pushQuery({ t });
    else navigate(linkTo(path, { t }));
    void dashboard.goTo(time);
}

/**
 * Keeps the URL's `t` parameter and the displayed time in sync, so that any view can be shared as a
 * link, and the browser's Back and Forward buttons move through time.
 */
export function useTimeInUrl(dashboard: Dashboard): void {
    const { isLive, isPlaying, isLoaded, pendingTime, state } = useView();
    const wanted = isLive ? null : String(state.t);
    useEffect(() => {
        if (!isLoaded || isPlaying || pendingTime !== null) return;
        if (currentLocation().query.get("t") === wanted) return;
        const timer = setTimeout(() => replaceQuery({ t: wanted }), SETTLE_MS);
        return () => clearTimeout(timer);
    }, [wanted, isPlaying, isLoaded, pendingTime]);
    useEffect(() => {
        const follow = () => {
            const t = timeInUrl();
            if (t !== null) void dashboard.goTo(t);
            else if (dashboard.current().source.kind === "live") dashboard.goLive();
        };
        window.addEventListener("popstate", follow);
        return () => window.removeEventListener("popstate", follow);
    }, [dashboard]);
}
