import { inBothThemes } from "./axe.mjs";
import { assert, assertEqual, eventually, loadedCount, open, test, textOf } from "./harness.mjs";
import { moreLines } from "./lines.mjs";

const MAY_BREAK = { fixture: "short", mayLog: /ERR_|Failed to load/ };

test(
    "stream: 20 broken connections neither lose nor repeat events",
    MAY_BREAK,
    async ({ page, server }) => {
        server.retryMs = 20;
        await open(page, server);
        await eventually("the backlog is loaded", async () => (await loadedCount(page)) === 1201);
        for (let i = 1; i <= 20; i++) {
            server.dropReaders();
            server.play(moreLines(server, 10));
            // Only a connection that delivered events resets the client's back-off.
            const expected = 1201 + 10 * i;
            await eventually(
                `reconnected after break ${i}`,
                async () => server.readers.size === 1 && (await loadedCount(page)) === expected,
            );
        }
        assert(!(await page.locator('[data-testid="gap"]').isVisible()), "no events are missing");
    },
);

test(
    "stream: an offline node is reported, its data is kept, and the page reconnects",
    MAY_BREAK,
    async ({ page, server }) => {
        await open(page, server);
        await page.waitForSelector("text=All origins answer.");
        server.isOffline = true;
        server.dropReaders();
        await page.waitForSelector("text=/n1 does not answer.*what it said at .*Trying again in/");
        await page.waitForSelector("text=Use n2 instead");
        assert((await page.locator(".overview.dimmed").count()) > 0, "the data is dimmed");
        const all = await textOf(page, "main");
        assert(!/All origins answer|Nothing needs you/.test(all), "it claims nothing");
        await inBothThemes(page, "offline");
        // Before the node is back, or the page could reconnect by itself and remove the button.
        await page.getByRole("button", { name: "Retry now" }).click();
        server.isOffline = false;
        await eventually(
            "live again",
            async () => (await textOf(page, '[data-testid="connection"]')) === "Live",
        );
    },
);

test("stream: dropped events are reported until the notice is dismissed", {
    fixture: "short",
}, async ({ page, server }) => {
    await open(page, server);
    await page.waitForSelector("text=All origins answer.");
    const { seq, t } = server.journal.at(-1);
    server.send("gap", seq + 7, { t, node: 1, from: seq + 1, to: seq + 7, dropped: 7 });
    await page.waitForSelector("text=7 events were dropped");
    await inBothThemes(page, "gap");
    await page.getByRole("button", { name: "Dismiss" }).click();
    await page.waitForSelector('[data-testid="gap"]', { state: "detached" });
});

test(
    "stream: a new journal replaces the old one with a notice",
    MAY_BREAK,
    async ({ page, server }) => {
        await open(page, server);
        await page.waitForSelector("text=All origins answer.");
        server.journal = server.journal.slice(0, 300);
        server.dropReaders();
        await page.waitForSelector("text=The node started a new journal");
        await inBothThemes(page, "a new journal");
        await eventually(
            "only new events are shown",
            async () => (await loadedCount(page)) === 301,
        );
    },
);

test(
    "stream: a reload starts a new stream, a broken connection resumes after the last event",
    MAY_BREAK,
    async ({ page, server }) => {
        await open(page, server);
        await page.waitForSelector("text=All origins answer.");
        server.dropReaders();
        const last = server.journal.at(-1).seq;
        await eventually("it reconnected", () => server.calls.length === 2);
        assertEqual(server.calls, [{ wire: null }, { wire: last }], "the requests");
    },
);
