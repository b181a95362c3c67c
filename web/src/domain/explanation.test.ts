import { expect, test } from "vitest";
import { countOutcomes, readExplanation } from "./explanation";

test("an explanation needs a key, and missing parts are empty", () => {
    expect(readExplanation(null)).toBeNull();
    expect(readExplanation({ title: "Not stored" })).toBeNull();
    const read = readExplanation({
        key: "https://shop.example/",
        verdict: "later",
        origin: null,
        outcomes: ["hit", "unheard-of", "origin"],
    });
    expect(read).toMatchObject({ verdict: "unknown", origin: null, route: null, edges: [] });
    expect(read?.outcomes).toEqual(["hit", "origin"]);
});

test("each rule has its place and the keys that count", () => {
    const rules = [
        { pattern: "/a/**", conditions: "method GET", line: 4, keys: { cache: "on", ttl: "1h" } },
        { pattern: "**", conditions: "", line: 2, preset: "drupal", keys: {} },
    ];
    expect(readExplanation({ key: "a", route: { rules } })?.rules).toEqual([
        { place: "line 4", text: "/a/**, method GET: cache on; ttl 1h" },
        { place: "preset drupal", text: "**" },
    ]);
});

test("outcomes are counted in a fixed order", () => {
    expect(countOutcomes(["origin", "hit", "origin"])).toEqual([
        { outcome: "hit", requests: 1 },
        { outcome: "origin", requests: 2 },
    ]);
});
