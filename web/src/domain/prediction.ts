import type { WireEvent } from "../api/wire";
import type { Metrics } from "../api/wire.gen";
import { metric, metricText } from "./metrics";
import { samplesIn } from "./samples";
import { growth } from "./traffic";

/** What prefetching achieved and cost in a time range. */
export interface PrefetchSummary {
    used: number;
    unused: number;
    wastedBytes: number;
    originBytes: number;
    /** Typical time that a client waits less for a hit, in ms; null if unknown. */
    savedMs: number | null;
    isOff: boolean;
    isPaused: boolean;
}

export function prefetchSummary(
    events: readonly WireEvent[],
    end: number,
    windowMs: number,
): PrefetchSummary {
    const samples = samplesIn(events, end, windowMs);
    const nodes = [...new Set(samples.map(({ node }) => node))].map((node) =>
        samples.filter((sample) => sample.node === node).map(({ metrics }) => metrics),
    );
    const grown = (name: string) =>
        nodes.reduce((sum, own) => {
            const at = (i: number) => metric(own.at(i) ?? null, name) ?? 0;
            return sum + growth(at(0), at(-1));
        }, 0);
    const latest = nodes.map((own) => own.at(-1) ?? null);
    return {
        used: grown("predict.prefetch_hits"),
        unused: grown("predict.prefetch_unused"),
        wastedBytes: grown("predict.wasted_bytes"),
        originBytes: grown("cache.bytes_from_origin"),
        savedMs: savedMs(latest),
        isOff: latest.some((each) => metricText(each, "predict", "prefetching") === "off"),
        isPaused: latest.some((each) => metric(each, "predict.paused") === 1),
    };
}

function savedMs(latest: readonly (Metrics | null)[]): number | null {
    const known = latest
        .map((each) => [metric(each, "cache.miss_ms.p50"), metric(each, "cache.hit_ms.p50")])
        .flatMap(([miss, hit]) => (miss == null || hit == null ? [] : [miss - hit]));
    return known.length === 0 ? null : Math.max(0, Math.min(...known));
}

/** Prefetched objects that clients requested, and those that no client wanted. */
export function prefetchCounts(metrics: Metrics): readonly number[] | null {
    const used = metric(metrics, "predict.prefetch_hits");
    return used === null ? null : [used, metric(metrics, "predict.prefetch_unused") ?? 0];
}

export interface FetchedAhead {
    key: string;
    times: number;
    /** Share that was requested; null while none has an outcome. */
    used: number | null;
}

/** Returns the objects that were prefetched most often, weighted by sampling. */
export function fetchedAhead(
    events: readonly WireEvent[],
    end: number,
    limit: number,
): FetchedAhead[] {
    const sums = new Map<string, { times: number; used: number; ended: number }>();
    for (const event of events.slice(0, end + 1)) {
        if (event.type !== "prefetch") continue;
        const sum = sums.get(event.key) ?? { times: 0, used: 0, ended: 0 };
        sums.set(event.key, sum);
        if (event.used === undefined) sum.times += event.sample;
        else sum.ended += event.sample;
        if (event.used) sum.used += event.sample;
    }
    return [...sums]
        .map(([key, { times, used, ended }]) => ({
            key,
            times: Math.max(times, ended),
            used: ended === 0 ? null : used / ended,
        }))
        .sort((a, b) => b.times - a.times)
        .slice(0, limit);
}

export interface EvictionRule {
    name: string;
    /** Whether it decides now; the others only watch the same requests. */
    isLive: boolean;
    hitRatio: number;
}

const RULES = [
    ["learned", "Learned", "policy_hit_ratio"],
    ["s3fifo", "S3-FIFO", "policy_hit_ratio_s3fifo"],
    ["lru", "LRU", "policy_hit_ratio_lru"],
] as const;

/** Compares the eviction rules by their hit ratios for sampled keys, averaged over the nodes. */
export function evictionRules(all: readonly (Metrics | null)[]): EvictionRule[] {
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
