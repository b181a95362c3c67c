import { expect, test } from "vitest";
import { visiblePrefix } from "./objects";

test("a key with a hidden secret is only known up to it", () => {
    expect(visiblePrefix("https://example.com/a?token=REDACTED&b=1")).toBe(
        "https://example.com/a?token=",
    );
    expect(visiblePrefix("https://example.com/a?b=1")).toBeNull();
});
