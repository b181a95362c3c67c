import { expect, test } from "vitest";
import { cachedShare, certificateOf, describeSavings, shortNames, totalOf } from "./siteTraffic";

const DAY_MS = 86_400_000;

test("URLs keep their host only if the hosts differ", () => {
    const short = (...names: string[]) => shortNames(names.map((name) => ({ name })));
    expect(short("https://a.example/", "http://a.example/b/c")).toEqual(["/", "/b/c"]);
    expect(short("https://a.example/", "https://b.example/")).toEqual(["a.example/", "b.example/"]);
});

test("100 % means all requests, and an unknown time is left out", () => {
    const site = { ...totalOf([]), requests: 1000, cached: 999, saved_bytes: 2048 };
    expect([cachedShare(site), cachedShare(totalOf([]))]).toEqual([0.99, null]);
    expect(describeSavings(site)).toBe("999 requests and 2.0 KiB");
    expect(describeSavings(totalOf([site, { ...site, saved_ms: 60_000 }]))).toBe(
        "1,998 requests, 4.0 KiB and about 1 min of work",
    );
});

test.each([
    [[100, 61.5], "expires in 51 days", ""],
    [[100, 13], "expires in 3 days", "warn"],
    [[10.5], "expires within a day", "warn"],
    [[9, 100], "expired", "bad"],
    [[100, 0], "not trusted by browsers", ""],
])("on day 10, certificates that end on the days %j: %s", (days, text, tone) => {
    const host = { host: "a.example", origins: [], certificate: "" };
    const hosts = days.map((day) => ({ ...host, expires_ms: day * DAY_MS }));
    expect(certificateOf(hosts, 10 * DAY_MS)).toMatchObject({ text, tone });
});
