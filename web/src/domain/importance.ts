import type { WireEvent } from "../api/wire";
import { nodeName } from "./format";

export type Family = "raft" | "node" | "cache" | "predict" | "metrics" | "stream" | "other";

export const FAMILIES: readonly Family[] = [
    "raft",
    "node",
    "cache",
    "predict",
    "metrics",
    "stream",
    "other",
];

const FAMILY: Readonly<Record<WireEvent["type"], Family>> = {
    election: "raft",
    vote: "raft",
    leader: "raft",
    append: "raft",
    commit: "raft",
    snap: "raft",
    member: "node",
    "node-up": "node",
    "node-down": "node",
    alert: "node",
    annotation: "node",
    reload: "node",
    hit: "cache",
    miss: "cache",
    fill: "cache",
    evict: "cache",
    purge: "cache",
    prefetch: "predict",
    policy: "predict",
    slab: "metrics",
    stats: "metrics",
    snapshot: "stream",
    gap: "stream",
    raw: "other",
};

export function family(event: WireEvent): Family {
    return FAMILY[event.type];
}

/** Returns the label of an important event on the timeline; null for routine events. */
export function importance(event: WireEvent): string | null {
    switch (event.type) {
        case "leader":
            // Followers report the same leader a moment later. Show only the leader's own event.
            return event.id === event.node
                ? `${nodeName(event.id)} leader, term ${event.term}`
                : null;
        case "member":
            return `${nodeName(event.id)} ${event.op}`;
        // Every node reports unreachable peers. Use only the reports of the serving node, which have no `src`.
        case "node-down":
            return event.src === undefined ? `${nodeName(event.id)} down` : null;
        case "node-up":
            return event.src === undefined ? `${nodeName(event.id)} up` : null;
        case "purge":
            // Every edge reports the purge. Show only the event of the initiator, if it is known.
            return event.by === 0 || event.by === event.node ? `purge ${event.scope}` : null;
        case "snap":
            return event.phase === "end" ? `snapshot to ${nodeName(event.to)}` : null;
        case "gap":
            return `${event.dropped} dropped`;
        case "alert":
            return event.state === "changed"
                ? null
                : event.state === "ended"
                  ? "problem over"
                  : event.severity;
        case "annotation":
            return event.text;
        case "reload":
            // Each node reloads by itself. Show the serving node's, and every failure.
            if (event.ok && event.src !== undefined) return null;
            return event.ok ? "reload" : "reload failed";
        default:
            return null;
    }
}

/** Events that also occur without any activity. A period with only these is idle. */
const BACKGROUND: ReadonlySet<WireEvent["type"]> = new Set([
    "append",
    "commit",
    "stats",
    "slab",
    "policy",
]);

const IDLE_MS = 10_000;

export interface IdlePeriod {
    from: number;
    to: number;
}

/** Finds periods of at least ten seconds with only background events, as log positions. */
export function findIdlePeriods(events: readonly WireEvent[]): IdlePeriod[] {
    const periods: IdlePeriod[] = [];
    let from = 0;
    const close = (to: number) => {
        const begin = events[from]?.t ?? 0;
        const end = events[to]?.t ?? 0;
        if (to - from > 1 && end - begin >= IDLE_MS) periods.push({ from: from + 1, to: to - 1 });
    };
    events.forEach((event, index) => {
        if (BACKGROUND.has(event.type)) return;
        close(index);
        from = index;
    });
    close(events.length - 1);
    return periods;
}
