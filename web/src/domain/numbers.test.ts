import { expect, test } from "vitest";
import { event } from "../testing/events";
import { ago, bytes, duration, NO_DATA, percent, rate, waitingTime } from "./format";

import {
    evictionRules,
    extraShare,
    mostPrefetched,
    warmingByOrigin,
    warmingIn,
} from "./prediction";

test("warming is the difference that prefetching makes in the time range", () => {
    const stats = (t: number, n: number) =>
        event("stats", {
            t,
            stats: {
                predict: {
                    waits: 3 * n,
                    waits_without: 4 * n,
                    wait_seconds: n,
                    wait_seconds_without: 1.5 * n,
                    origin_requests: 5 * n,
                    origin_requests_without: 4 * n,
                },
            },
        });
    const warming = warmingIn([stats(1_000, 10), stats(2_000, 30)], 1, 60_000);
    expect(warming).toMatchObject({ waits: 60, waitsWithout: 80, savedSeconds: 10 });
    expect(extraShare(warming)).toBe(0.25);
    expect([0, 0.44, -2, 75].map(waitingTime)).toEqual(["0 s", "0.4 s", "-2.0 s", "1 min 15 s"]);
});

test("the budget of an origin is used by all nodes together", () => {
    const node = (origin: string, requests: number, without: number) => ({
        predict: {
            origins: { [origin]: { origin_requests: requests, origin_requests_without: without } },
        },
    });
    const all = [node("a.example", 0, 0), null, node("b.example", 7, 4), node("b.example", 3, 4)];
    expect(warmingByOrigin(all).map(([origin, each]) => [origin, extraShare(each)])).toEqual([
        ["b.example", 0.25],
        ["a.example", null],
    ]);
});

test("prefetched objects are weighted by sampling", () => {
    const events = [
        event("prefetch", { key: "a", score: 2, reason: "expiry", sample: 3 }),
        event("prefetch", { key: "b", score: 1, reason: "page", sample: 1 }),
        event("prefetch", { key: "a", score: 0.5, reason: "expiry", sample: 1 }),
    ];
    expect(mostPrefetched(events, 2, 5)).toEqual([
        { key: "a", times: 4, worth: 0.5 },
        { key: "b", times: 1, worth: 1 },
    ]);
});

test("eviction rules are compared once something was evicted", () => {
    const predict = { policy_live: "lru", policy_hit_ratio: 0.9, policy_hit_ratio_lru: 0.8 };
    expect(evictionRules([{ predict, storage: { evictions: 0 } }])).toEqual([]);
    expect(evictionRules([{ predict, storage: { evictions: 1 } }, null])).toEqual([
        { name: "PPO", isLive: false, hitRatio: 0.9 },
        { name: "LRU", isLive: true, hitRatio: 0.8 },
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
