// @vitest-environment happy-dom
import { afterEach, expect, test, vi } from "vitest";
import { readEntries } from "../domain/happenings";
import { withEarlier } from "./archive";

const DAY_MS = 86_400_000;

afterEach(() => {
    vi.unstubAllGlobals();
});

function purgesUntil(to: number) {
    const events = Array.from({ length: 40 }, (_, i) => {
        const since = to - i * 60_000;
        return {
            id: `${since}`,
            kind: "purge",
            since,
            until: since,
            open: false,
            severity: "",
            text: "Purged",
            note: "",
            count: 1,
            errors: 0,
            nodes: [1],
        };
    });
    return { events, more: true };
}

test("every day of a week with a purge each minute has flags", async () => {
    vi.stubGlobal("fetch", async (url: string) =>
        Response.json(purgesUntil(Number(new URL(url, "http://node").searchParams.get("to")))),
    );
    const now = 100 * DAY_MS - 1;
    const all = await withEarlier(readEntries(purgesUntil(now)), `to=${now}`, 7 * DAY_MS);
    expect(new Set(all.map(({ since }) => Math.floor(since / DAY_MS))).size).toBe(7);
    expect(all).toHaveLength(7 * 40);
});
