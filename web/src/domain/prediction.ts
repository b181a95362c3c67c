import type { WireEvent } from "../api/wire";
import { bytes } from "./format";
import { ratio } from "./metrics";

/** The waits that a mechanism has avoided, and its origin requests. */
interface Gain {
    waits_avoided: number;
    origin_requests: number;
}

/** The forecasts in one range of chances. The shares are null if none has been checked. */
interface Checked {
    checked: number;
    expected_share: number | null;
    visited_share: number | null;
}

/** The sums over the nodes, since each of them started. */
export interface Totals {
    mechanisms: Readonly<Record<string, Gain>>;
    all: Gain;
    forecasts: Readonly<Record<string, Checked>>;
    pages: number;
    warm_pages: number;
    received: number;
    received_for_visitors: number;
    received_for_polls: number;
    received_for_others: number;
    copied_bytes: number;
}

interface NodeReport {
    node: string;
    prefetching: boolean;
    model: string;
    model_problem: string;
    /** The hit ratio of the node's PPO agent, once the node has evicted something. */
    hit_ratio?: number | null;
    /** The agent's training steps, if the node has an agent. */
    updates?: number | null;
}

/** The response to GET /admin/prediction. */
export interface PredictionReport {
    total: Totals;
    /** The time that refreshes may take from each origin in a day, and what they have taken. */
    allowed_seconds: number;
    spent_seconds: Readonly<Record<string, number>>;
    nodes: readonly NodeReport[];
    missing_nodes: readonly number[];
}

export interface Prefetched {
    key: string;
    times: number;
    /** The chance of a visit that was forecast when the object was last prefetched. */
    chance: number | null;
}

/**
 * Returns the most frequently prefetched objects. The counts are scaled up to compensate for event
 * sampling.
 */
export function mostPrefetched(
    events: readonly WireEvent[],
    end: number,
    limit: number,
): Prefetched[] {
    const byKey = new Map<string, Prefetched>();
    for (const event of events.slice(0, end + 1)) {
        if (event.type !== "prefetch") continue;
        const times = (byKey.get(event.key)?.times ?? 0) + event.sample;
        byKey.set(event.key, { key: event.key, times, chance: event.score });
    }
    return [...byKey.values()].sort((a, b) => b.times - a.times).slice(0, limit);
}

const MECHANISMS = [
    ["refresh", "Refresh", "Fetches an object again before it expires, or after a purge."],
    ["stale", "Stale", "Serves an expired copy while it is refreshed."],
    ["zones", "Zones", "Copies popular objects from other nodes."],
    ["read_ahead", "Read-ahead", "Fetches the next URLs of a numbered sequence."],
] as const;

/** A row of the table that accounts for every request that the origins received. */
export interface AccountRow {
    name: string;
    meaning: string;
    waits: number | null;
    requests: number;
}

export function accountRows(total: Totals): AccountRow[] {
    const copied = total.copied_bytes > 0 ? ` It has copied ${bytes(total.copied_bytes)}.` : "";
    return [
        ...MECHANISMS.map(([id, name, meaning]) => ({
            name,
            meaning: id === "zones" ? meaning + copied : meaning,
            waits: total.mechanisms[id]?.waits_avoided ?? 0,
            requests: total.mechanisms[id]?.origin_requests ?? 0,
        })),
        {
            name: "Visitors",
            meaning: "Misses and requests that cannot be cached.",
            waits: null,
            requests: total.received_for_visitors,
        },
        {
            name: "Polls",
            meaning: "Requests that look for scheduled posts, deployments and other changes.",
            waits: null,
            requests: total.received_for_polls,
        },
        {
            name: "Other",
            meaning: "Health checks, other checks and manual prefetches.",
            waits: null,
            requests: total.received_for_others,
        },
    ];
}

/** The bars of one range of chances. */
export interface ForecastBin {
    range: string;
    checked: number;
    forecast: number | null;
    visited: number | null;
}

export function forecastBins({ forecasts }: Totals): ForecastBin[] {
    return Object.entries(forecasts).map(([range, each]) => ({
        range,
        checked: each.checked,
        forecast: each.expected_share,
        visited: each.visited_share,
    }));
}

/** The counters that the page charts over time. The functions below take their rates. */
export const CHARTED = [
    "predict.policy_cost",
    "predict.policy_saved",
    "predict.policy_saved_lru",
    "storage.evictions",
    "predict.waits_avoided",
    "predict.spent",
] as const;

export function rateOf(rates: readonly number[], name: (typeof CHARTED)[number]): number {
    return rates[CHARTED.indexOf(name)] ?? 0;
}

/** Returns the shares of the origin's cost that the cache saved and that LRU would have saved. */
export function savedShares(rates: readonly number[]): [number | null, number | null] {
    const cost = rateOf(rates, "predict.policy_cost");
    // The three counters are not read at the same instant, so a share can slightly exceed 1.
    const share = (saved: number) => ratio(Math.min(saved, cost), cost);
    return [
        share(rateOf(rates, "predict.policy_saved")),
        share(rateOf(rates, "predict.policy_saved_lru")),
    ];
}

/** Returns the waits that the mechanisms avoid and the origin requests that they send, per minute. */
export function gainsPerMinute(rates: readonly number[]): [number, number] {
    return [60 * rateOf(rates, "predict.waits_avoided"), 60 * rateOf(rates, "predict.spent")];
}
