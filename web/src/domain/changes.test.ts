import { expect, test } from "vitest";
import { choicesOf, placesFor, restore } from "./changes";
import { describeListeners } from "./listeners";

const STANDARD = ["http://0.0.0.0:80", "https://0.0.0.0:443"];
const PLAIN = ["http://127.0.0.1:8088"];
const LIST = { sites: [], presets: [], acme: false, listen: [], trusted_proxies: [] };

test.each([
    ["off", PLAIN, {}, "unchanged standard local port"],
    ["own", PLAIN, {}, "standard local port"],
    ["own", PLAIN, { trusted_proxies: ["10.0.0.1"] }, "unchanged standard local port"],
    ["own", [], {}, "unchanged standard local port"],
    ["acme", PLAIN, { trusted_proxies: ["10.0.0.1"] }, "standard"],
    ["acme", [], {}, "standard"],
    ["acme", [], { acme: true }, "unchanged standard local port"],
    ["acme", STANDARD, {}, "unchanged"],
] as const)("HTTPS %s on %j with %j works at: %s", (https, listeners, settings, places) => {
    const list = { ...LIST, ...settings };
    const choices = { ...choicesOf(undefined, list), https, listeners };
    expect(placesFor(choices, list).join(" ")).toBe(places);
});

test("listeners are described by address", () => {
    expect(describeListeners([])).toBe("the node's own port");
    expect(describeListeners([...STANDARD, "http://[::1]:8088"])).toBe(
        "ports 80 and 443 on all interfaces, and port 8088 on [::1]",
    );
});

test("version 0 is called the startup configuration", () => {
    expect(restore(0).title).toBe("Restore the startup configuration");
});
