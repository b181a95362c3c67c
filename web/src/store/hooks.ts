import {
    createContext,
    useContext,
    useEffect,
    useMemo,
    useState,
    useSyncExternalStore,
} from "react";
import { call, type Outcome } from "../api/http";
import type { WireEvent } from "../api/wire";
import { Dashboard } from "./dashboard";
import { type AppLocation, currentLocation, linkTo, subscribeLocation } from "./location";
import { hasScope, type Scope, subscribeScope } from "./session";
import type { View } from "./view";

export const DashboardContext = createContext<Dashboard>(new Dashboard());

export function useDashboard(): Dashboard {
    return useContext(DashboardContext);
}

export function useView(): View {
    const dashboard = useDashboard();
    return useSyncExternalStore(dashboard.subscribe, dashboard.current);
}

export function useLocation(): AppLocation {
    return useSyncExternalStore(subscribeLocation, currentLocation);
}

/**
 * Returns `linkTo` and re-renders the component when the URL changes, so that its links carry the
 * current query parameters.
 */
export function useLinkTo(): typeof linkTo {
    useLocation();
    return linkTo;
}

/** Returns whether the dashboard is showing live data, as opposed to the past or a recording. */
export function useIsPresent(): boolean {
    const { source, isLive } = useView();
    return source.kind === "live" && isLive;
}

/**
 * Returns whether to offer an action, which requires the live view, an open connection and a
 * session with the scope that the action needs.
 */
export function useCanModify(needed: Scope = "admin"): boolean {
    const view = useView();
    const isPermitted = useSyncExternalStore(subscribeScope, () => hasScope(needed));
    const isLiveView = view.source.kind === "live" && view.isLive;
    return isLiveView && isPermitted && view.connection.phase === "open";
}

/**
 * The age at which live data is considered outdated. Nodes send metrics at least every 10 seconds.
 */
export const STALE_MS = 25_000;

/**
 * Returns whether the data is accurate for the displayed time. This is false only in the live view,
 * when the connection is lost or the node has stopped sending data.
 */
export function useIsCurrent(): boolean {
    const { source, isLive, isLoaded, connection, state } = useView();
    const now = useDisplayedTime();
    const isLost = ["reconnecting", "offline", "unauthorized"].includes(connection.phase);
    const isStale = isLoaded && now - state.t > STALE_MS;
    return source.kind === "recording" || !isLive || !(isLost || isStale);
}

/** Returns the local time and updates it periodically, for relative times such as "12 s ago". */
export function useTick(everyMs = 1000): number {
    const [now, setNow] = useState(() => Date.now());
    useEffect(() => {
        const timer = setInterval(() => setNow(Date.now()), everyMs);
        return () => clearInterval(timer);
    }, [everyMs]);
    return now;
}

/** Returns false at first, and true once `ms` milliseconds have passed. */
export function useDelay(ms: number): boolean {
    const [isOver, setOver] = useState(false);
    useEffect(() => {
        const timer = setTimeout(() => setOver(true), ms);
        return () => clearTimeout(timer);
    }, [ms]);
    return isOver;
}

/**
 * Returns the cluster's current time in the live view, and the time of the displayed event
 * otherwise.
 */
export function useDisplayedTime(): number {
    const view = useView();
    const now = useTick();
    return view.isLive ? Math.max(view.state.t, now + view.clockOffset) : view.state.t;
}

/**
 * Returns a key that changes with the displayed position, but only once per second of event time
 * while live or playing. Use it as a memo dependency to throttle computations that scan many
 * events.
 */
export function useDisplayedSecond(): string {
    const dashboard = useDashboard();
    const view = useView();
    const isMoving = view.isLive || view.isPlaying;
    const place = isMoving ? Math.floor(view.state.t / 1000) : view.position;
    return `${dashboard.log.firstSeq} ${dashboard.log.range[0]} ${place}`;
}

/**
 * Computes a value from the events up to the displayed position, and recomputes it once per second
 * of event time.
 */
export function useEvents<T>(read: (events: readonly WireEvent[], end: number) => T): T {
    const dashboard = useDashboard();
    const { position } = useView();
    const second = useDisplayedSecond();
    // biome-ignore lint/correctness/useExhaustiveDependencies: recompute only once per second.
    return useMemo(() => read(dashboard.log.events, position), [dashboard, second]);
}

export interface Resource {
    data: unknown;
    failure: Exclude<Outcome<unknown>, { ok: true }> | null;
    isLoading: boolean;
}

const NOTHING: Resource = { data: null, failure: null, isLoading: true };

/**
 * Polls an API path every `everyMs` milliseconds. Passing a null path stops the polling, and
 * passing another `round` polls at once.
 */
export function useResource(path: string | null, everyMs: number, round = 0): Resource {
    const [resource, setResource] = useState<Resource>(NOTHING);
    // biome-ignore lint/correctness/useExhaustiveDependencies: a new round restarts the polling.
    useEffect(() => {
        if (path === null) return;
        let isMounted = true;
        let timer: ReturnType<typeof setTimeout> | undefined;
        setResource(NOTHING);
        const poll = async () => {
            const outcome = await call(path);
            if (!isMounted) return;
            // Keep showing the previous data if the request fails.
            setResource((before) =>
                outcome.ok
                    ? { data: outcome.value, failure: null, isLoading: false }
                    : { data: before.data, failure: outcome, isLoading: false },
            );
            timer = setTimeout(poll, everyMs);
        };
        void poll();
        return () => {
            isMounted = false;
            clearTimeout(timer);
        };
    }, [path, everyMs, round]);
    return resource;
}
