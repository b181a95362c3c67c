import { type EventOf, isObject, parseLine, type WireEvent } from "../api/wire";
import { counted, duration } from "./format";

/** An entry in the node's long-term event archive (GET /admin/events). */
export type Entry = EventOf<"archived">;

export type HappeningKind = "leader" | "purge" | "deploy" | "down" | "up" | "change" | "warning";

/**
 * A notable event that is flagged on charts. It represents either an archive entry or the end of an
 * incident.
 */
export interface Happening {
    kind: HappeningKind;
    text: string;
    note: string;
    /** The time of the event, in milliseconds since the epoch. */
    t: number;
    /**
     * The time to jump to when the user clicks the event. For an incident, this is its midpoint.
     */
    shownAt: number;
}

export function readEntries(value: unknown): Entry[] {
    const rows = isObject(value) && Array.isArray(value.events) ? value.events : [];
    return rows
        .filter(isObject)
        .map((row) => parseLine({ ...row, seq: 0, type: "archived", t: 0, node: 0 }))
        .filter((each) => each?.type === "archived");
}

/**
 * Merges the loaded archive entries with updates from the event stream, and returns them newest
 * first.
 */
export function latestEntries(loaded: readonly Entry[], events: readonly WireEvent[]): Entry[] {
    const byId = new Map<string, Entry[]>();
    for (const next of [...loaded, ...events.filter((each) => each.type === "archived")]) {
        const same = byId.get(next.id) ?? [];
        const isVersion = (each: Entry) => each.since <= next.until && next.since <= each.until;
        if (same.some((each) => isVersion(each) && each.until > next.until)) continue;
        byId.set(next.id, [...same.filter((each) => !isVersion(each)), next]);
    }
    return [...byId.values()].flat().sort((a, b) => b.since - a.since);
}

function isOpenAt(entry: Entry, t: number): boolean {
    return entry.kind === "incident" && entry.since <= t && (entry.open || t < entry.until);
}

/** Describes an archive entry as of the time `now`. */
export function happeningOf(entry: Entry, now: number): Happening {
    const { kind, text, note, since, until, open, errors } = entry;
    if (kind !== "incident") {
        const sign = kind === "config" || kind === "cluster" ? "change" : kind;
        return { kind: sign, text, note, t: since, shownAt: since };
    }
    const effect = errors === 0 ? "" : `, visitors got ${counted(errors, "error")}`;
    return {
        kind: entry.severity === "error" ? "down" : "warning",
        text: text.replace(/\.$/, ""),
        note: isOpenAt(entry, now)
            ? "ongoing"
            : `for ${entry.interrupted ? "at least " : ""}${duration(until - since)}${effect}`,
        t: since,
        shownAt: Math.round((since + (open ? Math.max(until, now) : until)) / 2),
    };
}

/** Returns the notable events up to the time `now`, newest first. */
export function happenings(entries: readonly Entry[], now: number): Happening[] {
    return entries
        .flatMap((entry): Happening[] => {
            const start = happeningOf(entry, now);
            // A node that went away has not seen the end of its incident.
            if (entry.kind !== "incident" || entry.open || entry.interrupted) return [start];
            const { until: t } = entry;
            return [
                { kind: "up", text: `Resolved: ${start.text}`, note: "", t, shownAt: t },
                start,
            ];
        })
        .filter(({ t }) => t <= now)
        .sort((a, b) => b.t - a.t);
}
