import { expect, test } from "vitest";
import { event } from "../testing/events";
import { ago, bytes, duration, NO_DATA, percent, rate, waitingTime } from "./format";
import { counters } from "./metrics";
import {
    accountOf,
    CHARTED,
    extraShare,
    forecastBins,
    gainsPerMinute,
    mostPrefetched,
    savedShares,
    warmingByOrigin,
    warmPagesOf,
} from "./prediction";

test("the rows of the account add up to what the origins received", () => {
    const predict = {
        received: 100,
        received_for_visitors: 70,
        received_for_polls: 2,
        spent: { refresh: 20, stale: 4 },
        waits_avoided: { refresh: 11, stale: 5 },
        waits_caused: { refresh: 1 },
    };
    const account = accountOf([{ predict }, null, { predict }]);
    expect(account).toMatchObject({ waits: 30, spent: 48, received: 200 });
    expect(
        account?.rows
            .filter(({ requests }) => requests > 0)
            .map(({ name, waits, requests }) => [name, waits, requests]),
    ).toEqual([
        ["Refresh", 20, 40],
        ["Stale", 10, 8],
        ["Visitors", null, 140],
        ["Polls", null, 4],
        ["Other", null, 8],
    ]);
    expect(gainsPerMinute(counters({ predict }, CHARTED))).toEqual([15 * 60, 24 * 60]);
    expect(accountOf([null])).toBeNull();
});

test("forecasts of several nodes are weighted by their number", () => {
    const node = (checked: number, expected: number, visited: number) => ({
        predict: {
            forecasts_checked: { "0-20": 0, "20-40": checked },
            forecasts_expected: { "20-40": expected },
            forecasts_visited: { "20-40": visited },
        },
    });
    expect(forecastBins([node(10, 3, 10), node(90, 22, 20)])).toEqual([
        { range: "0-20", checked: 0, forecast: null, visited: null },
        { range: "20-40", checked: 100, forecast: 0.25, visited: 0.3 },
    ]);
});

test("a waiting time may be short or negative", () => {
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

test("nodes add up their warm pages and their renders", () => {
    const node = (pages: number, warm: number) => ({
        predict: { pages, pages_warm: warm, page_prefetches: 10, page_renders_plain: 30 },
    });
    expect(warmPagesOf([node(40, 39), null, node(50, 30)])).toMatchObject({
        known: 90,
        warm: 69,
        prefetches: 20,
        plainRenders: 60,
    });
    expect(warmPagesOf([node(0, 0), null])).toBeNull();
});

test("prefetched objects are weighted by sampling", () => {
    const events = [
        event("prefetch", { key: "a", score: 2, reason: "expiry", sample: 3 }),
        event("prefetch", { key: "b", score: 1, reason: "page", sample: 1 }),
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
