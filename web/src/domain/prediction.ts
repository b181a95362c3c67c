import { isObject, type WireEvent } from "../api/wire";
import type { Metrics } from "../api/wire.gen";
import { metric, metricText, total } from "./metrics";
import { samplesIn } from "./samples";
import { growth } from "./traffic";

/**
 * The effect of prefetching: the actual counts, alongside estimates of what they would have been
 * without prefetching.
 */
export interface Warming {
    waits: number;
    waitsWithout: number;
    savedSeconds: number;
    originRequests: number;
    originRequestsWithout: number;
}

function warming(counter: (name: string) => number): Warming {
    return {
        waits: counter("waits"),
        waitsWithout: counter("waits_without"),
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
 * Returns the effect of prefetching across all nodes and origins during the `windowMs` before the
 * event at index `end`.
 */
export function warmingIn(events: readonly WireEvent[], end: number, windowMs: number): Warming {
    const samples = samplesIn(events, end, windowMs);
    const nodes = [...new Set(samples.map(({ node }) => node))].map((node) =>
        samples.filter((sample) => sample.node === node).map(({ metrics }) => metrics),
    );
    return warming((name) =>
        nodes.reduce((sum, own) => {
            const at = (i: number) => metric(own.at(i) ?? null, `predict.${name}`) ?? 0;
            return sum + growth(at(0), at(-1));
        }, 0),
    );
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

/**
 * Returns the counters that the chart uses to compute avoided waits and extra origin requests, or
 * null if any counter is missing.
 */
export function warmingCounts(metrics: Metrics): readonly number[] | null {
    const counts = ["waits", "waits_without", "origin_requests", "origin_requests_without"].map(
        (name) => metric(metrics, `predict.${name}`),
    );
    return counts.every((each) => each !== null) ? counts : null;
}

export interface Prefetched {
    key: string;
    times: number;
    /** The number of visits that were predicted when the object was last prefetched. */
    worth: number | null;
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
        byKey.set(event.key, { key: event.key, times, worth: event.score });
    }
    return [...byKey.values()].sort((a, b) => b.times - a.times).slice(0, limit);
}

export interface EvictionRule {
    name: string;
    /**
     * Whether this is the active eviction policy. The other policies are only simulated for
     * comparison.
     */
    isLive: boolean;
    hitRatio: number;
}

const RULES = [
    ["ppo", "PPO", "policy_hit_ratio"],
    ["s3fifo", "S3-FIFO", "policy_hit_ratio_s3fifo"],
    ["lru", "LRU", "policy_hit_ratio_lru"],
] as const;

/**
 * Returns each eviction policy's hit ratio on a sample of keys, averaged over the nodes. Nodes that
 * have not evicted anything are ignored, because all policies behave the same until the cache is
 * full.
 */
export function evictionRules(nodes: readonly (Metrics | null)[]): EvictionRule[] {
    const all = nodes.filter((each) => (metric(each, "storage.evictions") ?? 0) > 0);
    const live = all.map((each) => metricText(each, "predict", "policy_live")).find(Boolean);
    return RULES.flatMap(([id, name, field]) => {
        const known = all
            .map((each) => metric(each, `predict.${field}`))
            .filter((value) => value !== null);
        if (known.length === 0) return [];
        const hitRatio = known.reduce((a, b) => a + b, 0) / known.length;
        return [{ name, isLive: id === live, hitRatio }];
    });
}
