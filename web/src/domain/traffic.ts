import { isObject } from "../api/wire";
import type { Metrics } from "../api/wire.gen";
import { metric } from "./metrics";
import type { Sample } from "./samples";

/**
 * The ways in which a request can be served, in the order used by chart legends. Every request has
 * exactly one outcome.
 */
export const OUTCOMES = ["hit", "peer", "stale", "origin", "error"] as const;
export type Outcome = (typeof OUTCOMES)[number];
export type Outcomes = Readonly<Record<Outcome, number>>;

export const OUTCOME_NAMES: Readonly<Record<Outcome, string>> = {
    hit: "Hit",
    peer: "Peer",
    stale: "Stale",
    origin: "Origin",
    error: "Error",
};

/** One node's statistics for one origin address. The counts are totals since the node started. */
export interface OriginRow {
    origin: string;
    routes: readonly string[];
    requests: number;
    errors: number;
    /**
     * The median response time over the last minute in milliseconds, or null if there were no
     * requests.
     */
    p50: number | null;
    p95: number | null;
    isFailing: boolean;
    /** Whether the node has sent it a request, without which its health is unknown. */
    isContacted: boolean;
    /** When the origin started failing, in milliseconds since the epoch. */
    since: number | null;
    reason: string;
}

export function originRows(metrics: Metrics): readonly OriginRow[] {
    const rows = Array.isArray(metrics.origins) ? metrics.origins.filter(isObject) : [];
    return rows.map((row) => ({
        origin: String(row.origin),
        routes: Array.isArray(row.routes) ? row.routes.map(String) : [],
        requests: metric(row, "requests") ?? 0,
        errors: metric(row, "errors") ?? 0,
        p50: metric(row, "ms.p50"),
        p95: metric(row, "ms.p95"),
        isFailing: row.health === "failing",
        isContacted: row.health !== "unknown",
        since: metric(row, "since"),
        reason: typeof row.reason === "string" ? row.reason : "",
    }));
}

/**
 * Returns a node's total request counts in the order of OUTCOMES, or null if the node does not
 * report them.
 */
export function outcomeCounts(metrics: Metrics): readonly number[] | null {
    const counts = OUTCOMES.map((outcome) => metric(metrics, `outcomes.${outcome}`));
    return counts[0] === null ? null : counts.map((count) => count ?? 0);
}

export function asOutcomes(values: readonly number[]): Outcomes {
    const [hit = 0, peer = 0, stale = 0, origin = 0, error = 0] = values;
    return { hit, peer, stale, origin, error };
}

export function sumOf(by: Outcomes): number {
    return OUTCOMES.reduce((sum, outcome) => sum + by[outcome], 0);
}

/** Returns the fraction of requests served from a cache, or null if there were no requests. */
export function cachedFraction(by: Outcomes): number | null {
    const all = sumOf(by);
    return all === 0 ? null : (by.hit + by.peer + by.stale) / all;
}

/**
 * Returns how much a counter increased. If the counter decreased, the node is assumed to have
 * restarted and counted up from zero.
 */
export function growth(before: number, after: number): number {
    return after >= before ? after - before : after;
}

/**
 * The time without a report after which a node is considered idle. While a client is watching, nodes
 * report every second as long as their metrics are changing.
 */
const IDLE_MS = 2_500;
/** The minimum interval between a node's reports while no client is watching an event stream. */
const SPARSE_MS = 10_000;
/** How long it can take until every node has reported its metrics. */
export const REPORTED_WITHIN_MS = SPARSE_MS + 1_000;

/** A node's metrics at the start and end of a time range. */
export interface Change {
    from: Metrics;
    to: Metrics;
    seconds: number;
}

/**
 * Pairs a node's latest metrics with its metrics from about `windowMs` earlier. Returns null if
 * there is no earlier sample to compare with.
 */
export function changeOf(
    samples: readonly Sample[],
    node: number,
    now: number,
    windowMs: number,
): Change | null {
    const own = samples.filter((sample) => sample.node === node);
    const last = own[own.length - 1];
    if (last === undefined) return null;
    // If the node is reporting infrequently, treat its last report as current until the next report
    // is due.
    const isSparse =
        last.t - (own[own.length - 2] ?? last).t >= SPARSE_MS && now - last.t < SPARSE_MS * 1.5;
    const begin = (isSparse ? last.t : now) - windowMs;
    const first = own.reduce((best, sample) =>
        Math.abs(sample.t - begin) < Math.abs(best.t - begin) ? sample : best,
    );
    if (first === last) return null;
    const isQuiet = !isSparse && now - last.t > IDLE_MS;
    const ms = isQuiet ? windowMs : last.t - first.t;
    return { from: first.metrics, to: last.metrics, seconds: Math.max(1, ms / 1000) };
}
