import { expect, test } from "vitest";
import {
    cachedShare,
    certificateOf,
    describeSavings,
    describeViews,
    pageShare,
    shortNames,
    totalOf,
} from "./siteTraffic";

const DAY_MS = 86_400_000;

test("URLs keep their host only if the hosts differ", () => {
    const short = (...names: string[]) => shortNames(names.map((name) => ({ name })));
    expect(short("https://a.example/", "http://a.example/b/c")).toEqual(["/", "/b/c"]);
    expect(short("https://a.example/", "https://b.example/")).toEqual(["a.example/", "b.example/"]);
});

test("the share of pages comes with its counts, and is unknown without page views", () => {
    const pages = { views: 3, cached: 2, estimated: true };
    const none = { views: 0, cached: 0, estimated: false };
    expect([pageShare(pages), pageShare(none)]).toEqual([0.66, null]);
    expect(describeViews(pages, 600)).toBe("about 2 of 3 page views in the last 10 min");
    expect(describeViews(none, 600)).toBe("no page views in the last 10 min");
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
    const host = { host: "a.example", url: "", origins: [], certificate: "" };
    const hosts = days.map((day) => ({ ...host, expires_ms: day * DAY_MS }));
    expect(certificateOf(hosts, 10 * DAY_MS)).toMatchObject({ text, tone });
});
