import { expect, test } from "vitest";
import { purge } from "../api/actions";
import { event, eventsOf } from "../testing/events";
import { addressed } from "./commands";
import { describeEvent } from "./describeEvent";
import { matches } from "./filter";
import { findIdlePeriods } from "./importance";
import { describePending, describeRemoval } from "./objects";
import { readRecording, writeRecording } from "./recording";
import { globMatches, originOf } from "./routes";
import { shellQuote } from "./shellQuote";
import { EMPTY_STATE, unknownNode } from "./state";

test("every fixture event has a complete description", () => {
    for (const each of [...eventsOf("short"), ...eventsOf("hostile"), ...eventsOf("zero")]) {
        expect(describeEvent(each)).not.toMatch(/undefined|NaN|\[object/);
    }
});

test("a recording is unchanged after writing and reading", () => {
    const events = eventsOf("short");
    const outcome = readRecording(writeRecording(events, 1, "1.4.0"));
    expect(outcome).toEqual({
        ok: true,
        recording: { node: 1, version: "1.4.0", events, malformed: 0 },
    });
});

test("a file that is not a recording is rejected with a message", () => {
    expect(readRecording("hello")).toMatchObject({ ok: false });
    expect(readRecording('{"neurocache":"recording","v":2}\n')).toMatchObject({
        error: "Unsupported recording version 2; this dashboard supports only version 1.",
    });
    expect(readRecording('{"neurocache":"recording","v":1}\n')).toMatchObject({ ok: false });
});

test("malformed lines are counted and skipped", () => {
    const text = `{"neurocache":"recording","v":1,"node":1}\nnonsense\n{"seq":1}\n${JSON.stringify(eventsOf("zero")[0])}\n`;
    const outcome = readRecording(text);
    expect(outcome.ok && outcome.recording.malformed).toBe(2);
    expect(outcome.ok && outcome.recording.events).toHaveLength(1);
});

test("periods with only background events are idle", () => {
    const events = eventsOf("normal");
    const periods = findIdlePeriods(events);
    expect(periods).toHaveLength(1);
    const [idle] = periods;
    const lasts = (events[idle?.to ?? 0]?.t ?? 0) - (events[idle?.from ?? 0]?.t ?? 0);
    expect(lasts).toBeGreaterThan(9_000);
});

test("a filter matches event types, a node and text", () => {
    const purge = event("purge", {
        node: 2,
        scope: "tags",
        names: ["release-7"],
        soft: false,
        count: 3,
        index: 1,
        by: 2,
    });
    const filter = { families: [], node: null, text: "" };
    expect(matches(purge, filter)).toBe(true);
    expect(matches(purge, { ...filter, families: ["raft"] })).toBe(false);
    expect(matches(purge, { ...filter, families: ["raft", "cache"], node: 2 })).toBe(true);
    expect(matches(purge, { ...filter, node: 1 })).toBe(false);
    expect(matches(purge, { ...filter, text: "Release-7" })).toBe(true);
});

test("routes are globs, and the first match wins", () => {
    expect(globMatches("*.js", "app.js")).toBe(true);
    expect(globMatches("*.js", "a/app.js")).toBe(false);
    expect(globMatches("img/**", "img/a/b.png")).toBe(true);
    expect(globMatches("a.c", "abc")).toBe(false);
    const routes = [
        { pattern: "*.js", host: null, origins: ["http://js"] },
        { pattern: "**", host: null, origins: ["http://all"] },
    ];
    expect([originOf(routes, "a.js"), originOf(routes, "b"), originOf([], "b")]).toEqual([
        "http://js",
        "http://all",
        null,
    ]);
});

test("routes of a site apply to the path of a URL and to its host", () => {
    const routes = [
        { pattern: "img/**", host: "shop.example, *.shop.example", origins: ["http://media"] },
        { pattern: "**", host: "shop.example", origins: ["http://app"] },
        { pattern: "**", host: "", origins: ["http://all"] },
    ];
    const origins = [
        "https://shop.example/img/a.png?v=1",
        "http://www.shop.example:8080/img/a.png",
        "https://shop.example/",
        "https://blog.example/img/a.png",
    ].map((key) => originOf(routes, key));
    expect(origins).toEqual(["http://media", "http://media", "http://app", "http://all"]);
});

test("shell arguments are quoted if necessary", () => {
    expect(shellQuote("img/logo.png")).toBe("img/logo.png");
    expect(shellQuote("a b")).toBe("'a b'");
    expect(shellQuote("it's")).toBe("'it'\\''s'");
    expect(shellQuote("")).toBe("''");
});

test("the command for a purge has the whole URL", () => {
    expect(purge("key", "https://shop.example/a").command).toBe(
        "neuroctl cache purge https://shop.example/a",
    );
});

const COUNTED = { uploads: 0, complete: true, missing_nodes: [] };

test("the effect of a purge includes the size and the nodes", () => {
    const response = { ...COUNTED, objects: 1204, bytes: 3.1 * 2 ** 30, edges: [1, 2, 3] };
    expect(describeRemoval(response)).toBe("Removes about 1,204 objects, 3.1 GiB, on 3 nodes.");
    expect(describeRemoval({ ...COUNTED, objects: 1, bytes: 10, edges: [2] })).toBe(
        "Removes about 1 object, 10 B, on 1 node.",
    );
});

test("an incomplete count is a minimum", () => {
    const response = { ...COUNTED, objects: 100_000, bytes: 2 ** 20, edges: [1], complete: false };
    expect(describeRemoval(response)).toMatch(/^Removes at least 100,000 objects/);
    expect(describeRemoval({ ...response, objects: 0, missing_nodes: [2, 4] })).toBe(
        "No matching object was found. n2, n4 did not respond.",
    );
});

test("commands name the loopback address instead of the dashboard's host under localhost", () => {
    const command = "neuroctl config apply f";
    const under = (host: string) => addressed(command, EMPTY_STATE, `neurocache-ui.${host}`);
    expect(under("localhost:8080")).toBe(command);
    expect(under("localhost:8081")).toBe(`${command} --edge 127.0.0.1:8081`);
    expect(under("example.com:8080")).toBe(`${command} --edge neurocache-ui.example.com:8080`);
});

test("commands get the addresses of the cluster unless they are the defaults", () => {
    const node = (id: number, raft: string) => ({ ...unknownNode(id), raft });
    const state = { ...EMPTY_STATE, nodes: [node(1, "10.0.0.1:7000"), node(2, "10.0.0.2:7000")] };
    expect(addressed("neuroctl status", state, "10.0.0.1:80")).toBe(
        "neuroctl status --endpoints 10.0.0.1:7000,10.0.0.2:7000",
    );
    expect(addressed("neuroctl config apply f", state, "10.0.0.1:80")).toBe(
        "neuroctl config apply f --edge 10.0.0.1:80",
    );
    const local = { ...EMPTY_STATE, nodes: [node(1, "127.0.0.1:7000")] };
    for (const command of ["neuroctl status", "neuroctl config apply f", "curl -i /"]) {
        expect(addressed(command, local, "127.0.0.1:8080")).toBe(command);
    }
});

test("a pending purge names the nodes that may still serve the old content", () => {
    const pending = [{ node: 7, until: "2030-01-01T00:00:00Z" }];
    expect(describePending({ index: 17, pending })).toMatch(
        /^Pending: .* n7 until 2030-01-01T00:00:00Z\./,
    );
    for (const confirmed of [null, { index: 17, found: true }, { index: 17, pending: [] }]) {
        expect(describePending(confirmed)).toBeNull();
    }
});
