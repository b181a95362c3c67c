import type { EventOf, WireEvent } from "../api/wire";
import { bytes, count, millis, nodeName, percent } from "./format";
import { metric } from "./metrics";

/**
 * Describes an event in one sentence. Cache keys are not escaped, so the result must never be
 * rendered as HTML.
 */
export function describeEvent(event: WireEvent): string {
    const reporter = nodeName(event.node);
    switch (event.type) {
        case "election":
            return `${reporter} started ${event.pre ? "a pre-vote" : "an election"} in term ${event.term} (${event.reason})`;
        case "vote":
            return vote(event);
        case "leader":
            return leader(event);
        case "append":
            return append(event);
        case "commit":
            return `${reporter} committed index ${event.index}, applied ${event.applied}`;
        case "snap":
            return `${nodeName(event.from)} ${event.phase === "begin" ? "is sending" : "sent"} ${nodeName(event.to)} a snapshot of ${bytes(event.bytes)}`;
        case "member":
            return member(event);
        case "node-up":
            return `${nodeName(event.id)} is up (reported by ${reporter})`;
        case "node-down":
            return `${nodeName(event.id)} is unreachable from ${reporter}${event.reason ? `: ${event.reason}` : ""}`;
        case "gap":
            return `${count(event.dropped)} events were dropped because the dashboard could not keep up`;
        case "snapshot":
            return `cluster state from ${reporter}: ${event.nodes.length} nodes, version ${event.version}`;
        case "alert":
            return event.state === "ended"
                ? `resolved: ${event.message}`
                : `${event.message} ${event.hint}`;
        case "annotation":
        case "archived":
            return event.text;
        case "reload":
            return event.ok
                ? `configuration reloaded: ${event.changed || "no changes"}`
                : `configuration reload failed, so the previous configuration remains active: ${event.error}`;
        case "raw":
            return `${event.kind} ${JSON.stringify(event.fields)}`;
        default:
            return cacheSentence(event);
    }
}

type CacheEvent = EventOf<
    "hit" | "miss" | "fill" | "evict" | "purge" | "prefetch" | "policy" | "slab" | "stats"
>;

function cacheSentence(event: CacheEvent): string {
    switch (event.type) {
        case "hit":
        case "miss":
            return served(event);
        case "fill":
            return fill(event);
        case "evict":
            return `${sampled(event.sample)}${event.key} evicted: ${bytes(event.bytes)}, policy ${event.policy}`;
        case "purge":
            return purge(event);
        case "prefetch":
            return `${sampled(event.sample)}${event.key} prefetched ${prefetchReason(event)}`;
        case "policy":
            return `eviction policy ${event.action}${event.fallback ? " (fallback)" : ""}`;
        case "slab":
            return `${count(event.occ.length)} cells of the slab map changed`;
        case "stats":
            return metricsSentence(event);
    }
}

function metricsSentence(event: EventOf<"stats">): string {
    const requests = count(metric(event.stats, "cache.requests"));
    const ratio = percent(metric(event.stats, "cache.hit_ratio"));
    return `${nodeName(event.node)} since startup: ${requests} requests, hit ratio ${ratio}`;
}

function fill(event: EventOf<"fill">): string {
    const peer = event.peer === undefined ? "a peer" : nodeName(event.peer);
    const source = { put: "a PUT", peer, origin: "the origin" }[event.from];
    return `${sampled(event.sample)}${event.key} stored from ${source}: ${bytes(event.bytes)} in ${millis(event.ms)}`;
}

function sampled(weight: number): string {
    return weight > 1 ? `(sampled 1 in ${weight}) ` : "";
}

function vote(event: EventOf<"vote">): string {
    const verb = event.granted ? "voted for" : "denied its vote to";
    return `${nodeName(event.from)} ${verb} ${nodeName(event.to)} in term ${event.term}${event.pre ? " (pre-vote)" : ""}`;
}

function leader(event: EventOf<"leader">): string {
    const reporter = nodeName(event.node);
    if (event.id === 0) return `${reporter} has no leader in term ${event.term}`;
    if (event.id === event.node) return `${reporter} became leader in term ${event.term}`;
    return `${reporter} follows ${nodeName(event.id)} in term ${event.term}`;
}

function append(event: EventOf<"append">): string {
    const to = `${nodeName(event.from)} → ${nodeName(event.to)}`;
    if (event.entries === 0) return `${to}: ${event.n} heartbeats, match index ${event.match}`;
    return `${to}: ${count(event.entries)} entries, ${bytes(event.bytes)}, match index ${event.match}`;
}

function member(event: EventOf<"member">): string {
    const name = nodeName(event.id);
    if (event.op === "add") return `${name} joined as a learner at ${event.addr}`;
    if (event.op === "promote") return `${name} was promoted to voter`;
    if (event.op === "demote") return `${name} became a learner`;
    if (event.op === "move") return `${name} is in zone ${event.zone ?? "default"}`;
    return `${name} left the cluster`;
}

function served(event: EventOf<"hit" | "miss">): string {
    const word = event.type === "hit" ? "hits" : "misses";

    return `${count(event.count)} ${word}, ${bytes(event.bytes)}, p99 ${millis(event.p99_ms)}`;
}

function purge(event: EventOf<"purge">): string {
    const scope = event.names.length === 1 ? event.scope.replace(/s$/, "") : event.scope;
    const what = event.scope === "all" ? "everything" : `${scope} ${event.names.join(", ")}`;
    const verb = event.soft ? "marked stale" : "purged";
    const text = `${nodeName(event.node)} ${verb} ${what}`;
    // Only purges by key report how many objects they matched.
    if (event.scope !== "keys") return text;
    return `${text}: ${count(event.count)} ${event.count === 1 ? "object" : "objects"} found`;
}

const REASONS = {
    expiry: "before it expired",
    page: "along with the page that uses it",
    purge: "after a purge",
};

export function prefetchReason({ reason, score }: EventOf<"prefetch">): string {
    return `${REASONS[reason]}, ${percent(score, 0)} chance of a visit`;
}
