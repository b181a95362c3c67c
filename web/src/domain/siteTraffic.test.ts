import { expect, test } from "vitest";
import {
    cachedShare,
    certificateOf,
    describeSavings,
    type Site,
    savedTotal,
    shareCounts,
    shareOf,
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

function siteWith(pages: Site["pages"], cached = 0, misses = 0): Site {
    const body_savings = { compression: 1, deltas: 20, images: 300 };
    const rest = { site: "a.example", body_savings, hosts: [], history: [] };
    return { ...totalOf([]), ...rest, pages, cached, misses };
}

function described(...sites: Site[]): string {
    return `${sharePercent(shareOf(sites))}, ${shareCounts(shareOf(sites))}`;
}

test("the share counts the page views of all sites, whatever their files do", () => {
    const blog = siteWith({ requests: 90, views: 3, cached: 2 }, 900, 100);
    const shop = siteWith({ requests: 1, views: 1, cached: 0 }, 0, 1);
    const bucket = siteWith({ requests: 0, views: 0, cached: 0 }, 9, 1);
    expect(described(blog)).toMatch(/^66\s%, 2 of 3 page views$/);
    expect(described(blog, shop, bucket)).toMatch(/^50\s%, 2 of 4 page views$/);
    expect(described(bucket)).toMatch(/^90\s%, 9 of 10 requests$/);
});

test("a site that only crawlers have visited has no share yet", () => {
    expect(described(siteWith({ requests: 5, views: 0, cached: 0 }, 0, 5))).toBe(
        "—, no page views",
    );
    expect(described()).toBe("—, no page views");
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

test("the saved bytes are those of compression, deltas and images together", () => {
    expect(savedTotal(siteWith({ requests: 0, views: 0, cached: 0 }))).toBe(321);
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
