import { expect, test } from "vitest";
import {
    cachedShare,
    certificateOf,
    describeSavings,
    shareCounts,
    sharePercent,
    shortNames,
    totalOf,
} from "./siteTraffic";

const DAY_MS = 86_400_000;

test("URLs keep their host only if the hosts differ", () => {
    const short = (...names: string[]) => shortNames(names.map((name) => ({ name })));
    expect(short("https://a.example/", "http://a.example/b/c")).toEqual(["/", "/b/c"]);
    expect(short("https://a.example/", "https://b.example/")).toEqual(["a.example/", "b.example/"]);
});

test("a share is shown with its counts, or as a dash if nothing was counted", () => {
    const some = { cached: 29, total: 100, noun: "page view", percent: 29 } as const;
    const none = { cached: 0, total: 0, noun: "page view", percent: null } as const;
    expect(`${sharePercent(some)}, ${shareCounts(some)}`).toMatch(/^29\s%, 29 of 100 page views$/);
    expect(`${sharePercent(none)}, ${shareCounts(none)}`).toBe("—, no page views");
});

test("100 % means all requests, and an unknown time is left out", () => {
    const site = {
        ...totalOf([]),
        requests: 1000,
        cached: 999,
        saved_requests: 900,
        saved_bytes: 2048,
    };
    expect([cachedShare(site), cachedShare(totalOf([]))]).toEqual([0.99, null]);
    expect(describeSavings(site, "hour")).toBe(
        "In the last hour, the cache served 2.0 KiB and saved the origin 900 requests.",
    );
    expect(describeSavings(totalOf([site, { ...site, saved_ms: 60_000 }]), "hour")).toContain(
        "4.0 KiB and saved the origin 1,800 requests, or about 1 min of work.",
    );
});

test("no savings are claimed if the cache added load", () => {
    const site = { ...totalOf([]), requests: 5, cached: 2, saved_requests: -3 };
    expect(describeSavings(site, "hour")).toContain("cost the origin 3 requests more than");
});

test.each([
    [[100, 61.5], "expires in 51 days", ""],
    [[100, 13], "expires in 3 days", "warn"],
    [[10.5], "expires within a day", "warn"],
    [[9, 100], "expired", "bad"],
    [[100, 0], "not trusted by browsers", ""],
])("on day 10, certificates that end on the days %j: %s", (days, text, tone) => {
    const settings = { origins: [], preset: "auto", http: "redirect", listen: [] } as const;
    const host = { host: "a.example", url: "", origins: [], certificate: "", settings };
    const hosts = days.map((day) => ({ ...host, expires_ms: day * DAY_MS }));
    expect(certificateOf(hosts, 10 * DAY_MS)).toMatchObject({ text, tone });
});
