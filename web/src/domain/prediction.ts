import { isObject, type WireEvent } from "../api/wire";
import type { Metrics } from "../api/wire.gen";
import { bytes } from "./format";
import { ratio, total } from "./metrics";

/**
 * The effect of prefetching: the actual counts, alongside estimates of what they would have been
 * without prefetching.
 */
export interface Warming {
    savedSeconds: number;
    originRequests: number;
    originRequestsWithout: number;
}

function warming(counter: (name: string) => number): Warming {
    return {
        savedSeconds: counter("wait_seconds_without") - counter("wait_seconds"),
        originRequests: counter("origin_requests"),
        originRequestsWithout: counter("origin_requests_without"),
    };
}

/**
 * Returns the relative increase in origin requests caused by prefetching, or null if there would
 * have been no origin requests without it.
 */
export function extraShare({ originRequests, originRequestsWithout }: Warming): number | null {
    return originRequestsWithout === 0 ? null : originRequests / originRequestsWithout - 1;
}

/**
 * Returns the effect of prefetching on each origin since the nodes started, busiest origin first.
 */
export function warmingByOrigin(all: readonly (Metrics | null)[]): [string, Warming][] {
    const tables = all
        .map((each) => (isObject(each?.predict) ? each.predict.origins : null))
        .filter(isObject);
    return [...new Set(tables.flatMap((table) => Object.keys(table)))]
        .map((origin): [string, Warming] => {
            const rows = tables.map((table) => table[origin]).filter(isObject);
            return [origin, warming((name) => total(rows, name) ?? 0)];
        })
        .sort(([, a], [, b]) => b.originRequestsWithout - a.originRequestsWithout);
}

/** The pages that are kept warm, and the renders that this has cost since the nodes started. */
export interface WarmPages {
    known: number;
    warm: number;
    waitsAvoided: number;
    prefetches: number;
    renders: number;
    /** The renders that a plain ten-minute cache would have caused. */
    plainRenders: number;
}

/** Adds up the nodes' figures on warm pages, or returns null if no node knows such a page. */
export function warmPagesOf(all: readonly (Metrics | null)[]): WarmPages | null {
    const known = total(all, "predict.pages") ?? 0;
    if (known === 0) return null;
    const sum = (name: string) => total(all, `predict.page_${name}`) ?? 0;
    return {
        known,
        warm: total(all, "predict.pages_warm") ?? 0,
        waitsAvoided: sum("waits_avoided"),
        prefetches: sum("prefetches"),
        renders: sum("renders"),
        plainRenders: sum("renders_plain"),
    };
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
    ["refresh", "Refresh", "Fetches an object again before it expires."],
    ["page_files", "Page files", "Fetches the expired files of a requested page."],
    ["refill", "Refill", "Fetches popular objects again after a purge."],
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
        waits: sum(`waits_avoided.${id}`) - sum(`waits_caused.${id}`),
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
    "predict.waits_caused",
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
    const waits = rateOf(rates, "predict.waits_avoided") - rateOf(rates, "predict.waits_caused");
    return [60 * Math.max(0, waits), 60 * rateOf(rates, "predict.spent")];
}
