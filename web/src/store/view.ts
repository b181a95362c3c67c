import type { Connection } from "../api/wireStream";
import { type ClusterState, EMPTY_STATE } from "../domain/state";

export type Source = { kind: "live" } | { kind: "recording"; name: string; malformed: number };

/** The state that the page renders. Immutable; every change creates a new object. */
export interface View {
    /** Increases with every change of the log, to invalidate cached values. */
    revision: number;
    source: Source;
    connection: Connection;
    /** Whether there is any state to show. */
    isLoaded: boolean;
    /** Why a recording could not be opened. */
    problem: string | null;
    /** The displayed position in the log, and the state after that event. */
    position: number;
    state: ClusterState;
    /** Whether the page follows the end of the log. */
    isLive: boolean;
    isPlaying: boolean;
    speed: number;
    skipsIdle: boolean;
    /** Number of events received while paused. */
    newCount: number;
    /** When data last arrived from the node, in local time. */
    lastActivityAt: number | null;
    /** The node's clock minus the local clock, or 0 if they are close. */
    clockOffset: number;
    /** Number of dropped events, until the notice is dismissed. */
    dropped: number;
    /** A notice about missing events or a new journal. */
    notice: string | null;
    /** The node's version when the page was loaded, and the current one; null if they are equal. */
    skew: { from: string; to: string } | null;
    /** Null while the journal is shown. Else the time between two rows of the history; 0 without any. */
    historyStepMs: number | null;
    /** False after the node has rejected a change from this session. */
    canWrite: boolean;
}

/** The state before the first event. */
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
    lastActivityAt: null,
    clockOffset: 0,
    dropped: 0,
    notice: null,
    skew: null,
    historyStepMs: null,
    canWrite: true,
};
