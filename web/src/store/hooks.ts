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

/** Returns `linkTo`, and renders the component again when the shared parameters of links change. */
export function useLinkTo(): typeof linkTo {
    useLocation();
    return linkTo;
}

/** Returns whether the page shows a node's present, and not the past or a recording. */
export function useIsPresent(): boolean {
    const { source, isLive } = useView();
    return source.kind === "live" && isLive;
}

/** Actions are available only while live, connected and permitted. */
export function useCanModify(): boolean {
    const view = useView();
    const isLiveView = view.source.kind === "live" && view.isLive;
    return isLiveView && view.canWrite && view.connection.phase === "open";
}

/** Nodes send metrics at least every 10 s. */
export const STALE_MS = 25_000;

/** Returns whether the displayed moment is known: it is not while live without new data. */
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

/** Returns true after a time. */
export function useDelay(ms: number): boolean {
    const [isOver, setOver] = useState(false);
    useEffect(() => {
        const timer = setTimeout(() => setOver(true), ms);
        return () => clearTimeout(timer);
    }, [ms]);
    return isOver;
}

/** Returns the displayed time: the cluster's current time while live, otherwise that of the event. */
export function useDisplayedTime(): number {
    const view = useView();
    const now = useTick();
    return view.isLive ? Math.max(view.state.t, now + view.clockOffset) : view.state.t;
}

/**
 * Returns a key that changes when other events are displayed, but at most once per second while live
 * or playing. Use it to limit computations that read many events.
 */
export function useDisplayedSecond(): string {
    const dashboard = useDashboard();
    const view = useView();
    const isMoving = view.isLive || view.isPlaying;
    const place = isMoving ? Math.floor(view.state.t / 1000) : view.position;
    return `${dashboard.log.firstSeq} ${dashboard.log.range[0]} ${place}`;
}

/** Reads the events up to the displayed moment, at most once per second. */
export function useEvents<T>(read: (events: readonly WireEvent[], end: number) => T): T {
    const dashboard = useDashboard();
    const { position } = useView();
    const second = useDisplayedSecond();
    // biome-ignore lint/correctness/useExhaustiveDependencies: once per second.
    return useMemo(() => read(dashboard.log.events, position), [dashboard, second]);
}

export interface Resource {
    data: unknown;
    failure: Exclude<Outcome<unknown>, { ok: true }> | null;
    isLoading: boolean;
}

const NOTHING: Resource = { data: null, failure: null, isLoading: true };

/** Polls a path on the node; null stops polling. */
export function useResource(path: string | null, everyMs: number): Resource {
    const [resource, setResource] = useState<Resource>(NOTHING);
    useEffect(() => {
        if (path === null) return;
        let isMounted = true;
        let timer: ReturnType<typeof setTimeout> | undefined;
        setResource(NOTHING);
        const poll = async () => {
            const outcome = await call(path);
            if (!isMounted) return;
            // Keep the last data while the node does not respond.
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
    }, [path, everyMs]);
    return resource;
}
