import type { WireEvent } from "../api/wire";
import { shortOrigin } from "./routes";
import { type OriginRow, originRows } from "./traffic";

export type HappeningKind = "leader" | "purge" | "deploy" | "down" | "up" | "change" | "warning";

/** Something that an operator wants to know, in a short phrase. */
export interface Happening {
    kind: HappeningKind;
    text: string;
    note: string;
    /** In ms since the epoch. */
    t: number;
    /** The event to go to. */
    seq: number;
    /** How often the same happened within ten minutes. */
    times: number;
}

/** Finds when origins began to fail and recovered, as the edges report it, oldest first. */
export function originChanges(events: readonly WireEvent[], end: number): Happening[] {
    const changes: Happening[] = [];
    /** For each origin the nodes for which it fails. */
    const failing = new Map<string, Set<number>>();
    const note = (event: WireEvent, row: OriginRow) => {
        const nodes = failing.get(row.origin) ?? new Set();
        failing.set(row.origin, nodes);
        const before = nodes.size;
        if (row.isFailing) nodes.add(event.node);
        else nodes.delete(event.node);
        if ((before === 0) === (nodes.size === 0)) return;
        const name = shortOrigin(row.origin);
        changes.push({
            kind: row.isFailing ? "down" : "up",
            text: row.isFailing ? `${name} fails` : `${name} answers again`,
            note: row.reason,
            t: event.t,
            seq: event.seq,
            times: 1,
        });
    };
    for (let i = 0; i <= end; i++) {
        const event = events[i];
        if (event?.type === "node-down")
            for (const nodes of failing.values()) nodes.delete(event.id);
        if (event?.type !== "stats") continue;
        for (const row of originRows(event.stats)) note(event, row);
    }
    return changes;
}
