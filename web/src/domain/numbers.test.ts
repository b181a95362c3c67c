import { expect, test } from "vitest";
import { event } from "../testing/events";
import { ago, bytes, duration, NO_DATA, percent, rate, waitingTime } from "./format";
import { counters } from "./metrics";
import { CHARTED, gainsPerMinute, mostPrefetched, savedShares } from "./prediction";

test("the gains of all mechanisms are charted per minute", () => {
    const predict = { spent: { refresh: 20, stale: 4 }, waits_avoided: { refresh: 10, stale: 5 } };
    expect(gainsPerMinute(counters({ predict }, CHARTED))).toEqual([15 * 60, 24 * 60]);
});

test("a waiting time may be short or negative", () => {
    expect([0, 0.44, -2, 75].map(waitingTime)).toEqual(["0 s", "0.4 s", "-2.0 s", "1 min 15 s"]);
});

test("prefetched objects are weighted by sampling", () => {
    const events = [
        event("prefetch", { key: "a", score: 2, reason: "expiry", sample: 3 }),
        event("prefetch", { key: "b", score: 1, reason: "purge", sample: 1 }),
        event("prefetch", { key: "a", score: 0.5, reason: "expiry", sample: 1 }),
    ];
    expect(mostPrefetched(events, 2, 5)).toEqual([
        { key: "a", times: 4, chance: 0.5 },
        { key: "b", times: 1, chance: 1 },
    ]);
});

test("an interval without requests has no saved share", () => {
    const predict = { policy_cost: 200, policy_saved: 100, policy_saved_lru: 50 };
    expect(savedShares(counters({ predict }, CHARTED))).toEqual([0.5, 0.25]);
    expect(savedShares(counters({}, CHARTED))).toEqual([null, null]);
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
