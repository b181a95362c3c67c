import type { EventOf, WireEvent } from "../api/wire";
import { count, nodeName } from "./format";
import { importance } from "./importance";
import { type Happening, originChanges } from "./originChanges";

const GROUP_MS = 600_000;

/** Problems that other events and the health of origins report, too. */
const TOLD_OTHERWISE = /^(origin-failing|visitor-errors|node-down|no-leader|reload-failed)/;

/** Returns what happened up to a position of the log, newest first. Repetitions are counted. */
export function happenings(events: readonly WireEvent[], end: number, limit: number): Happening[] {
    const origins = originChanges(events, end);
    const found: Happening[] = [];
    const purges = new Set<number>();
    for (let i = Math.min(end, events.length - 1); i >= 0 && found.length < limit; i--) {
        const event = events[i];
        if (event === undefined) continue;
        while (origins[origins.length - 1]?.seq === event.seq) add(found, origins.pop());
        const told = importance(event) === null ? null : tell(event, events);
        // Every edge reports a purge, under the same log index.
        if (told === null || (event.type === "purge" && purges.has(event.index))) continue;
        if (event.type === "purge") purges.add(event.index);
        add(found, { ...told, t: event.t, seq: event.seq, times: 1 });
    }
    return found;
}

function add(found: Happening[], next: Happening | undefined): void {
    if (next === undefined) return;
    const same = found.find(({ text, t }) => text === next.text && t - next.t < GROUP_MS);
    if (same === undefined) found.push(next);
    else same.times++;
}

type Told = Pick<Happening, "kind" | "text" | "note">;

function tell(event: WireEvent, events: readonly WireEvent[]): Told | null {
    switch (event.type) {
        case "leader":
            return {
                kind: "leader",
                text: `${nodeName(event.id)} became leader`,
                note: `term ${event.term}`,
            };
        case "node-down":
            return { kind: "down", text: `${nodeName(event.id)} is down`, note: event.reason };
        case "node-up":
            return { kind: "up", text: `${nodeName(event.id)} is back`, note: event.version };
        case "purge":
            return { kind: "purge", text: purgeText(event), note: purgeNote(event, events) };
        case "member":
            return { kind: "change", text: memberText(event), note: event.addr };
        case "reload":
            return event.ok
                ? { kind: "change", text: "Configuration reloaded", note: event.changed }
                : { kind: "warning", text: "Configuration not reloaded", note: event.error };
        case "alert":
            return event.state === "started" && !TOLD_OTHERWISE.test(event.id)
                ? { kind: "warning", text: event.message, note: event.hint }
                : null;
        case "annotation":
            return { kind: "deploy", text: event.text, note: "" };
        default:
            return null;
    }
}

function purgeText({ scope, names, soft }: EventOf<"purge">): string {
    const verb = soft ? "Marked stale:" : "Purged";
    const all = names.join(", ");
    if (scope === "all") return `${verb} everything`;
    if (scope === "prefix") return `${verb} ${all}**`;
    return scope === "tags" ? `${verb} tag ${all}` : `${verb} ${all}`;
}

function purgeNote({ index }: EventOf<"purge">, events: readonly WireEvent[]): string {
    const all = events.filter((each) => each.type === "purge" && each.index === index);
    const objects = all.reduce(
        (most, each) => Math.max(most, each.type === "purge" ? each.count : 0),
        0,
    );
    const edges = `${all.length} ${all.length === 1 ? "edge" : "edges"}`;
    return objects === 0
        ? `on ${edges}`
        : `${count(objects)} ${objects === 1 ? "object" : "objects"} on ${edges}`;
}

function memberText({ op, id, zone }: EventOf<"member">): string {
    if (op === "move") return `${nodeName(id)} is in zone ${zone ?? "default"}`;
    if (op === "add") return `${nodeName(id)} joined`;
    if (op === "demote") return `${nodeName(id)} became a learner`;
    return op === "promote" ? `${nodeName(id)} became a voter` : `${nodeName(id)} left the cluster`;
}
