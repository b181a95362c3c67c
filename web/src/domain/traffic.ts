import { isObject } from "../api/wire";
import type { Metrics } from "../api/wire.gen";
import { metric } from "./metrics";
import type { Sample } from "./samples";

/** How a request was served, in the order of legends. Every request has exactly one outcome. */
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

/** One address of an origin, as one node reports it. Counts are since the start of the node. */
export interface OriginRow {
    origin: string;
    routes: readonly string[];
    requests: number;
    errors: number;
    /** In ms, over the last minute; null without requests. */
    p50: number | null;
    p95: number | null;
    isFailing: boolean;
    /** Since when it fails, in ms since the epoch. */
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
        since: metric(row, "since"),
        reason: typeof row.reason === "string" ? row.reason : "",
    }));
}

/** The outcomes since the start of a node, in the order of OUTCOMES; null if it reports none. */
export function outcomeCounts(metrics: Metrics): readonly number[] | null {
    const counts = OUTCOMES.map((outcome) => metric(metrics, `outcomes.${outcome}`));
    if (counts[0] !== null) return counts.map((count) => count ?? 0);
    // Recordings of older nodes have only hits and misses.
    const hits = metric(metrics, "cache.hits");
    return hits === null ? null : [hits, 0, 0, metric(metrics, "cache.misses") ?? 0, 0];
}

export function asOutcomes(values: readonly number[]): Outcomes {
    const [hit = 0, peer = 0, stale = 0, origin = 0, error = 0] = values;
    return { hit, peer, stale, origin, error };
}

export function sumOf(by: Outcomes): number {
    return OUTCOMES.reduce((sum, outcome) => sum + by[outcome], 0);
}

/** The share of requests that needed no origin; null without requests. */
export function cachedShare(by: Outcomes): number | null {
    const all = sumOf(by);
    return all === 0 ? null : (by.hit + by.peer + by.stale) / all;
}

/** How much a counter grew. A counter that fell belongs to a node that restarted from 0. */
export function growth(before: number, after: number): number {
    return after >= before ? after - before : after;
}

/** Nodes report every second while values change. After that time without a report, nothing happened. */
const REPORT_MS = 2_500;
/** The least time between the reports of other nodes while no client watched this one. */
const SPARSE_MS = 10_000;

/** The growth of a node's counters in a time range. */
export interface Change {
    from: Metrics;
    to: Metrics;
    seconds: number;
}

/** Compares the last metrics of a node with those `windowMs` earlier; null if only one is known. */
export function changeOf(
    samples: readonly Sample[],
    node: number,
    now: number,
    windowMs: number,
): Change | null {
    const own = samples.filter((sample) => sample.node === node);
    const last = own[own.length - 1];
    if (last === undefined) return null;
    // A sparse report holds until the next one is due.
    const isSparse =
        last.t - (own[own.length - 2] ?? last).t >= SPARSE_MS && now - last.t < SPARSE_MS * 1.5;
    const begin = (isSparse ? last.t : now) - windowMs;
    const first = own.reduce((best, sample) =>
        Math.abs(sample.t - begin) < Math.abs(best.t - begin) ? sample : best,
    );
    if (first === last) return null;
    const isQuiet = !isSparse && now - last.t > REPORT_MS;
    const ms = isQuiet ? windowMs : last.t - first.t;
    return { from: first.metrics, to: last.metrics, seconds: Math.max(1, ms / 1000) };
}
