import { describe, expect, test } from "vitest";
import { event, eventsOf, foldAll } from "../testing/events";
import { happenings, latestEntries } from "./happenings";
import { headline } from "./headline";
import { beginOf, filled, outcomesOf, readHistory } from "./history";
import { effectOf, problemsAt } from "./problems";
import { samplesIn } from "./samples";
import type { Share } from "./siteTraffic";
import { layersOf, topOf } from "./stack";
import { EMPTY_STATE } from "./state";
import { timeTicks } from "./timeAxis";
import { outcomeCounts, sumOf } from "./traffic";
import { trafficAt } from "./trafficNow";
import { binned, ratesOver } from "./trafficSeries";

const outage = eventsOf("outage");
const END = outage.length - 1;
const OUTAGE = foldAll(outage);

function headlineOf(
    name: "outage" | "shop" | "zero" | "short",
    day: Share | "loading" | null = null,
): string {
    const events = eventsOf(name);
    const state = foldAll(events);
    const end = events.length - 1;
    const traffic = trafficAt(events, end, state);
    const minute = trafficAt(events, end, state, 60_000);
    const { main, rest } = headline(day, traffic, minute, problemsAt(state));
    return `${main} ${rest}`;
}

describe("the headline", () => {
    test.each([
        [
            "shop",
            53,
            60,
            "page view",
            /^88\s% of page views came from the cache\. All origins are up\.$/,
        ],
        ["shop", 9, 12, "page view", /^9 of 12 page views came from the cache\./],
        ["shop", 999, 1000, "request", /^99\s% of requests came from the cache\./],
        ["zero", 53, 60, "page view", /^88\s% of page views came from the cache\. (?!Check)/],
        ["zero", 0, 0, "page view", /^No page views yet\. Check that/],
    ] as const)("of %s leads with %i of %i for the day", (name, cached, total, noun, text) => {
        const percent = total === 0 ? null : Math.floor((100 * cached) / total);
        expect(headlineOf(name, { cached, total, noun, percent })).toMatch(text);
    });

    test("shows no other figure while that of the day is loading", () => {
        expect(headlineOf("shop", "loading")).toMatch(/^— % of page views came from the cache\./);
    });

    test("describes the rates of a recording", () => {
        expect(headlineOf("shop")).toMatch(
            /^3\d\d req\/s, 9\d % from cache\. All origins are up\.$/,
        );
    });

    test("names the origin that fails, since when, and what visitors get", () => {
        expect(headlineOf("outage")).toMatch(
            /^3\d\d req\/s, \d\d % from cache\. Origin app:9001 failing since \d\d:\d\d, \d+ failed fetches\.$/,
        );
    });

    test("says where traffic should arrive", () => {
        expect(headlineOf("zero")).toBe(
            "No requests in the last minute. Check that your site's traffic reaches this node.",
        );
    });

    test("counts a few requests instead of showing percentages", () => {
        const stats = (t: number, hit: number, origin: number) =>
            event("stats", {
                t,
                stats: { outcomes: { hit, peer: 0, stale: 0, origin, error: 0 } },
            });
        const events = [stats(1_000, 0, 0), stats(9_000, 9, 3)];
        const state = { ...foldAll(events), leader: 1 };
        const [traffic, minute] = [10_000, 60_000].map((ms) => trafficAt(events, 1, state, ms));
        if (traffic === undefined || minute === undefined) throw new Error("no traffic");
        expect(headline(null, traffic, minute, []).main).toBe(
            "12 requests in the last minute, 9 from cache.",
        );
    });
});

test("a node that is down has no traffic, and the others' rates add up", () => {
    const traffic = trafficAt(outage, END, OUTAGE);
    const [n1, n2, n3] = traffic.edges;
    expect(n2).toMatchObject({ isUp: false, total: 0 });
    expect(traffic.total).toBeCloseTo((n1?.total ?? 0) + (n3?.total ?? 0));
    const app = traffic.origins.find(({ name }) => name === "app:9001");
    expect(app).toMatchObject({ isFailing: true, reason: "connection refused", p95: null });
    expect(app?.errors).toBeGreaterThan(5);
});

test("origins are those that the nodes report, in the order of the routes", () => {
    const rows = ["http://b:1", "http://a:1", "http://z:1"].map((origin) => ({ origin }));
    const events = [event("stats", { stats: { origins: rows } })];
    const route = { pattern: "**", host: null, origins: ["http://z:1", "http://old:1"] };
    const state = { ...foldAll(events), origins: [route] };
    const names = trafficAt(events, 0, state).origins.map(({ name }) => name);
    expect(names).toEqual(["z:1", "a:1", "b:1"]);
});

test.each([0, 3_000, 9_000])("a node that reports every 10 s has its rate %i ms later", (ms) => {
    const stats = (t: number, hit: number) => event("stats", { t, stats: { outcomes: { hit } } });
    const later = event("annotation", { t: 22_000 + ms, text: "" });
    const events = [stats(0, 0), stats(11_000, 550), stats(22_000, 1_100), later];
    expect(trafficAt(events, 3, foldAll(events)).total).toBeCloseTo(50);
});

test("a node that restarted counts from zero", () => {
    const stats = (t: number, hit: number) => event("stats", { t, stats: { outcomes: { hit } } });
    const events = [stats(1_000, 5_000), stats(2_000, 40)];
    const samples = samplesIn(events, 1, 60_000);
    const [point] = ratesOver(samples, { end: 2_000, windowMs: 1_000, points: 1 }, outcomeCounts);
    expect(point?.rates?.[0]).toBe(40);
});

test("the chart has a gap where there is no data, and no peak where a node fails", () => {
    const stats = (t: number, hit: number) => event("stats", { t, stats: { outcomes: { hit } } });
    const events = [stats(0, 0), stats(10_000, 100), stats(50_000, 200), stats(60_000, 300)];
    const span = { end: 60_000, windowMs: 60_000, points: 6 };
    const gap = ratesOver(samplesIn(events, 3, 60_000), span, outcomeCounts);
    expect(gap.map(({ rates }) => rates?.[0] ?? null)).toEqual([10, null, null, null, null, 10]);

    const end = outage[END]?.t ?? 0;
    const all = ratesOver(
        samplesIn(outage, END, 900_000),
        { end, windowMs: 900_000, points: 150 },
        outcomeCounts,
    );
    expect(topOf(layersOf(all, true))).toBeLessThan(380);
    expect(topOf(layersOf(all, false))).toBeLessThan(110);
});

test("problems are those that the nodes report, with what visitors got", () => {
    const problems = problemsAt(OUTAGE);
    expect(problems.map(({ id }) => id)).toEqual([
        "origin-failing:http://app:9001",
        "node-down:n2",
    ]);
    const [origin, node] = problems;
    if (origin === undefined || node === undefined) throw new Error("no problems");
    expect(effectOf(origin)).toMatch(/^Visitors got [\d,]+ errors\.$/);
    expect(effectOf(node)).toBe("");
    expect(problemsAt(EMPTY_STATE)).toEqual([]);
});

test("errors are listed on their own unless a failing origin has counted them", () => {
    const listed = (errors: number) => {
        const problems = [{ id: "origin-failing:a", errors }, { id: "visitor-errors" }];
        const nodes = OUTAGE.nodes.map((node) => ({ ...node, metrics: { problems } }));
        return problemsAt({ ...OUTAGE, nodes }).map(({ id }) => id);
    };
    expect(listed(0)).toEqual(["origin-failing:a", "visitor-errors"]);
    expect(listed(1)).toEqual(["origin-failing:a"]);
});

test("one node's personalized page does not hide another node's", () => {
    const [node] = OUTAGE.nodes;
    if (node === undefined) throw new Error("no nodes");
    const nodes = ["/cart differs.", "/account differs.", "/account differs."].map((message) => ({
        ...node,
        metrics: { problems: [{ id: "page-personalized:example.com", own: true, message }] },
    }));
    const messages = problemsAt({ ...OUTAGE, nodes }).map(({ message }) => message);
    expect(messages).toEqual(["/cart differs.", "/account differs."]);
});

test("a node's problem with itself keeps its name, and a dead node's problems are left out", () => {
    const nodes = OUTAGE.nodes.map((node) => ({
        ...node,
        metrics: {
            problems: [{ id: "lease-lost", own: true, message: `n${node.id} has lost its lease.` }],
        },
    }));
    expect(problemsAt({ ...OUTAGE, nodes }).map(({ message }) => message)).toEqual([
        "n1 has lost its lease.",
        "n3 has lost its lease.",
    ]);
});

test("one node's warning does not hide another node's error", () => {
    const [node] = OUTAGE.nodes;
    if (node === undefined) throw new Error("no nodes");
    const nodes = ["warning", "error", "warning"].map((severity) => ({
        ...node,
        metrics: { problems: [{ id: "origin-failing:a", severity, message: severity, count: 1 }] },
    }));
    expect(problemsAt({ ...OUTAGE, nodes })).toMatchObject([
        { severity: "error", message: "error", count: 3 },
    ]);
});

test("the history fills the time before the loaded events", () => {
    const history = readHistory({
        step: 10,
        columns: ["hit", "peer", "stale", "origin", "error", "x"].map((each) => `outcomes.${each}`),
        nodes: [
            { node: 1, points: [[0, 100, 0, 0, 20, 0, 5]] },
            { node: 2, points: [[0, 50, 0, 0, 0, 10, 5]] },
        ],
    });
    const span = { end: 20_000, windowMs: 20_000, points: 2 };
    const older = binned(outcomesOf(history), span);
    expect(older.map(({ rates }) => rates)).toEqual([[15, 0, 0, 2, 1], null]);
    const recent = [
        { t: 10_000, rates: null },
        { t: 20_000, rates: [7, 0, 0, 0, 0] },
    ];
    expect(filled(recent, older, 0).map(({ rates }) => rates?.[0])).toEqual([15, 7]);
    // The earliest events do not yet include reports from every node.
    const partial = recent.map((each) => ({ ...each, rates: [7] }));
    expect(filled(partial, older, 5_000).map(({ rates }) => rates?.[0])).toEqual([15, 7]);
    expect(beginOf(readHistory(null))).toBe(Number.POSITIVE_INFINITY);
});

test("an entry is shown once, as it was known at the time", () => {
    const told = happenings(latestEntries([], outage), OUTAGE.t).map(({ text }) => text);
    expect(told.slice(0, 2)).toEqual(["Purged img-v7", "n1 became leader"]);
    const fields = {
        id: "a",
        kind: "incident",
        severity: "error",
        text: "A.",
        note: "",
        count: 1,
        errors: 2,
        nodes: [1],
    };
    const open = event("archived", { ...fields, since: 2_000, until: 3_000, open: true });
    const ended = event("archived", { ...fields, since: 1_000, until: 9_000, open: false });
    const entries = latestEntries([], [open, ended, open]);
    expect(happenings(entries, 999)).toEqual([]);
    expect(happenings(entries, 5_000)).toMatchObject([{ text: "A", note: "ongoing" }]);
    expect(happenings(entries, 9_000)).toMatchObject([
        { text: "Resolved: A" },
        { note: "for 8 s, visitors got 2 errors" },
    ]);
    const cutShort = entries.map((each) => ({ ...each, interrupted: true }));
    expect(happenings(cutShort, 9_000)).toMatchObject([
        { note: "for at least 8 s, visitors got 2 errors" },
    ]);
});

test("labels of the time axis are round and have room", () => {
    const ticks = timeTicks(1_000, 900_000, 800);
    expect(ticks.every((t) => t % 60_000 === 0)).toBe(true);
    expect(ticks.length).toBeLessThanOrEqual(9);
    expect(sumOf({ hit: 1, peer: 2, stale: 3, origin: 4, error: 5 })).toBe(15);
});
