import type { Connection } from "../api/wireStream";
import type { Past } from "../domain/pastEvents";
import { type ClusterState, EMPTY_STATE } from "../domain/state";

export type Source = { kind: "live" } | { kind: "recording"; name: string; malformed: number };

/**
 * The state that the dashboard renders. A view is immutable, so every change creates a new object.
 */
export interface View {
    /**
     * A counter that is incremented whenever the event log changes, to invalidate memoized values.
     */
    revision: number;
    source: Source;
    connection: Connection;
    /** Whether there is any state to show. */
    isLoaded: boolean;
    /** The error message if a recording could not be opened, or null otherwise. */
    problem: string | null;
    /**
     * The index of the displayed event in the log. `state` is the cluster state after that event.
     */
    position: number;
    state: ClusterState;
    /** Whether the view follows new events as they arrive. */
    isLive: boolean;
    isPlaying: boolean;
    speed: number;
    skipsIdle: boolean;
    /** The number of events received since the view was paused. */
    newCount: number;
    /**
     * How far the node's clock is ahead of the browser's clock in milliseconds, or 0 if the
     * difference is negligible.
     */
    clockOffset: number;
    /** The number of events dropped since the user last dismissed the notice about them. */
    dropped: number;
    /**
     * A message telling the user that events are missing or that the node started a new event
     * journal.
     */
    notice: string | null;
    /**
     * The node's old and new versions if its version has changed since the page was loaded, or null
     * otherwise.
     */
    skew: { from: string; to: string } | null;
    /** The history that the displayed events were reconstructed from, or null for actual events. */
    past: Past | null;
    /** The time that the user has asked to see, while its data is still loading. */
    pendingTime: number | null;
}

/** The initial view, which is shown until the first event arrives. */
export const FIRST_VIEW: View = {
    revision: 0,
    source: { kind: "live" },
    connection: { phase: "connecting" },
    isLoaded: false,
    problem: null,
    position: 0,
    state: EMPTY_STATE,
    isLive: true,
    isPlaying: false,
    speed: 1,
    skipsIdle: false,
    newCount: 0,
    clockOffset: 0,
    dropped: 0,
    notice: null,
    skew: null,
    past: null,
    pendingTime: null,
};
