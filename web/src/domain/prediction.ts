import { isObject, type WireEvent } from "../api/wire";
import type { Metrics } from "../api/wire.gen";
import { bytes } from "./format";
import { ratio, total } from "./metrics";

/** The time that refreshes have taken from an origin during the last day, and its limit. */
export interface Allowance {
    origin: string;
    spentSeconds: number;
    allowedSeconds: number;
}

/** Adds up the nodes' shares of each origin's allowance, starting with the most used one. */
export function allowancesOf(all: readonly (Metrics | null)[]): Allowance[] {
    const allowedSeconds = total(all, "predict.allowed_seconds") ?? 0;
    const tables = all
        .map((each) => (isObject(each?.predict) ? each.predict.spent_seconds : null))
        .filter(isObject);
    return [...new Set(tables.flatMap((table) => Object.keys(table)))]
        .map((origin) => ({
            origin,
            spentSeconds: tables.reduce((sum, table) => sum + Number(table[origin] ?? 0), 0),
            allowedSeconds,
        }))
        .sort((a, b) => b.spentSeconds - a.spentSeconds);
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

/** The avoided waits and the origin requests since the nodes started. */
export interface Account {
    rows: { name: string; meaning: string; waits: number | null; requests: number }[];
    waits: number;
    /** The origin requests of all mechanisms. */
    spent: number;
    /** All requests that the origins received, which is the sum of the rows. */
    received: number;
}

/** Adds up the nodes' counts by mechanism, or returns null if no node reports them. */
export function accountOf(all: readonly (Metrics | null)[]): Account | null {
    const received = total(all, "predict.received");
    if (received === null) return null;
    const sum = (name: string) => total(all, `predict.${name}`) ?? 0;
    const rows = MECHANISMS.map(([id, name, meaning]) => ({
        name,
        meaning:
            id === "zones" && sum("copied_bytes") > 0
                ? `${meaning} It has copied ${bytes(sum("copied_bytes"))}.`
                : meaning,
        waits: sum(`waits_avoided.${id}`),
        requests: sum(`spent.${id}`),
    }));
    const spent = rows.reduce((before, row) => before + row.requests, 0);
    const visitors = sum("received_for_visitors");
    const polls = sum("received_for_polls");
    return {
        rows: [
            ...rows,
            {
                name: "Visitors",
                meaning: "Misses and requests that cannot be cached.",
                waits: null,
                requests: visitors,
            },
            {
                name: "Polls",
                meaning: "Requests that look for scheduled posts, deployments and other changes.",
                waits: null,
                requests: polls,
            },
            {
                name: "Other",
                meaning: "Health checks, other checks and manual prefetches.",
                waits: null,
                requests: received - visitors - polls - spent,
            },
        ],
        waits: rows.reduce((before, row) => before + row.waits, 0),
        spent,
        received,
    };
}

/** The forecasts in one range of chances. The shares are null if none has been checked. */
export interface ForecastBin {
    range: string;
    checked: number;
    forecast: number | null;
    visited: number | null;
}

/** Returns the checked forecasts of all nodes, from the lowest chances to the highest. */
export function forecastBins(all: readonly (Metrics | null)[]): ForecastBin[] {
    const ranges = all
        .map((each) => (isObject(each?.predict) ? each.predict.forecasts_checked : null))
        .filter(isObject)
        .flatMap((table) => Object.keys(table));
    return [...new Set(ranges)].map((range) => {
        const sum = (name: string) => total(all, `predict.forecasts_${name}.${range}`) ?? 0;
        const checked = sum("checked");
        return {
            range,
            checked,
            forecast: ratio(sum("expected"), checked),
            visited: ratio(sum("visited"), checked),
        };
    });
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
