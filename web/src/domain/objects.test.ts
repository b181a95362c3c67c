import { expect, test } from "vitest";
import { isTruncated, keyOf, nameOf, purgeName, visiblePrefix } from "./objectName";
import { describeLifetime, describeRemoval, readObjects } from "./objects";

test.each([
    ["https://shop.example/a?b=1", "https://shop.example/a?b=1"],
    ["docs/a.pdf", "/cache/docs/a.pdf"],
    ["/docs/a.pdf", "/cache//docs/a.pdf"],
    ["http:notes", "/cache/http:notes"],
    ["/cache/a", "/cache//cache/a"],
])("the key %s has the name %s", (key, name) => {
    expect(nameOf(key)).toBe(name);
    expect(nameOf(`${key}#conditional`)).toBe(name);
    expect(keyOf(name)).toBe(key);
});

test("purge events have an object's key, and a URL without its scheme", () => {
    expect(purgeName("https://shop.example/a")).toBe("//shop.example/a");
    expect(purgeName("/cache/http-notes")).toBe("http-notes");
});

test("a key with a hidden secret is only known up to it", () => {
    expect(visiblePrefix("https://example.com/a?token=REDACTED&b=1")).toBe(
        "https://example.com/a?token=",
    );
    expect(visiblePrefix("https://example.com/a?b=1")).toBeNull();
});

test("a path or a query may be truncated", () => {
    expect(["/a...", "/a...?b", "/a?b...", "/a...b"].filter(isTruncated)).toHaveLength(3);
});

test("only the longest lifetime is endless", () => {
    const objects = [2 ** 31 - 86_400, 365 * 86_400, 0].map((seconds) => ({
        key: String(seconds),
        expires_ms: seconds * 1000,
    }));
    expect(readObjects({ objects }).map((each) => describeLifetime(each, 0))).toEqual([
        "does not expire",
        expect.stringMatching(/^fresh for 365\sd$/),
        "expired",
    ]);
});

test("the effect of a purge names the uploads", () => {
    const response = { objects: 3, bytes: 1, edges: [1], complete: true, missing_nodes: [] };
    expect(describeRemoval({ ...response, uploads: 2 })).toContain("deletes 2 uploads");
    expect(describeRemoval({ ...response, uploads: 0 })).not.toContain("upload");
});
