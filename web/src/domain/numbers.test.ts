import { expect, test } from "vitest";
import { event } from "../testing/events";
import { ago, bytes, duration, NO_DATA, percent, rate } from "./format";
import { hotKeys } from "./hotKeys";
import { missReasons } from "./missReasons";
import { evictionRules, fetchedAhead, prefetchSummary } from "./prediction";

test("hot keys are ordered by requests, weighted toward recent ones", () => {
    const top = (key: string, count: number) => ({
        count,
        bytes: 0,
        top: [{ key, count }],
        p99_ms: null,
    });
    const events = [
        event("hit", { t: 1_000, ...top("old", 100) }),
        event("hit", { t: 61_000, ...top("new", 20) }),
        event("miss", { t: 61_000, ...top("new", 20) }),
    ];
    const [first, second] = hotKeys(events, 2);
    expect(first).toMatchObject({ key: "new", hitRatio: 0.5 });
    expect(second?.perSecond).toBeLessThan(first?.perSecond ?? 0);
});

test("prefetches are summed up with their cost", () => {
    const stats = (t: number, hits: number, wasted: number) =>
        event("stats", {
            t,
            stats: {
                predict: { prefetch_hits: hits, prefetch_unused: 2, wasted_bytes: wasted },
                cache: { miss_ms: { p50: 165 }, hit_ms: { p50: 1 }, bytes_from_origin: wasted * 9 },
            },
        });
    const events = [stats(1_000, 10, 100), stats(2_000, 30, 300)];
    expect(prefetchSummary(events, 1, 60_000)).toEqual({
        used: 20,
        unused: 0,
        wastedBytes: 200,
        originBytes: 1800,
        savedMs: 164,
        isOff: false,
        isPaused: false,
    });
});

test("objects fetched ahead are weighted by sampling", () => {
    const events = [
        event("prefetch", { key: "a", sample: 3 }),
        event("prefetch", { key: "b", sample: 1 }),
        event("prefetch", { key: "a", used: true, sample: 1 }),
        event("prefetch", { key: "a", used: false, sample: 3 }),
    ];
    expect(fetchedAhead(events, 3, 5)).toEqual([
        { key: "a", times: 4, used: 0.25 },
        { key: "b", times: 1, used: null },
    ]);
});

test("eviction rules name the one in use", () => {
    const predict = { policy_live: "lru", policy_hit_ratio: 0.9, policy_hit_ratio_lru: 0.8 };
    expect(evictionRules([{ predict }, null])).toEqual([
        { name: "Learned", isLive: false, hitRatio: 0.9 },
        { name: "LRU", isLive: true, hitRatio: 0.8 },
    ]);
});

test("reasons of misses are shares of the time range", () => {
    const events = [
        event("stats", { t: 1_000, stats: { misses: { expired: 10, first: 5 } } }),
        event("stats", { t: 2_000, stats: { misses: { expired: 13, first: 6 } } }),
    ];
    const reasons = missReasons(events, 1, 60_000);
    expect(reasons.map(({ name, share }) => [name, share])).toEqual([
        ["Expired", 0.75],
        ["First request", 0.25],
    ]);
});

test("numbers are formatted for people", () => {
    expect([bytes(0), bytes(1023), bytes(1536), bytes(3.1 * 1024 ** 3)]).toEqual([
        "0 B",
        "1,023 B",
        "1.5 KiB",
        "3.1 GiB",
    ]);
    expect([percent(null), percent(0.8512), rate(0.126), rate(1234)]).toEqual([
        NO_DATA,
        "85.1 %",
        "0.13",
        "1,234",
    ]);
    expect([duration(12_000), duration(90_000), duration(3_600_000)]).toEqual([
        "12 s",
        "1 min 30 s",
        "1 h",
    ]);
    expect([ago(1_000, 500), ago(0, 90_000)]).toEqual(["now", "1 min ago"]);
});
