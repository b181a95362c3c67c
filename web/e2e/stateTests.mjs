import { inBothThemes } from "./axe.mjs";
import {
    assert,
    assertEqual,
    eventually,
    follow,
    linesOf,
    loadedCount,
    open,
    stopClock,
    test,
    textOf,
} from "./harness.mjs";
import { moreLines } from "./lines.mjs";

const HEALTH = '[data-testid="health"]';

test("state: loading shows dashes first, then what is awaited", {
    changesPage: true,
}, async ({ page, server }) => {
    await stopClock(page);
    await open(page, server);
    await page.waitForSelector("text=— req/s, — % from cache.");
    assertEqual(await page.getByText("Waiting").count(), 0, "no text yet");
    await page.clock.runFor(2_000);
    await page.waitForSelector("text=Waiting for an answer of the node.");
    await page.clock.resume();
    await follow(page, "/cluster");
    await page.waitForSelector("text=Connecting to the node");
    assertEqual(await page.locator(".skeleton").count(), 0, "no skeleton");
    await inBothThemes(page, "loading");
});

test("state: without requests, metrics show dashes instead of NaN or 0 %", {
    fixture: "zero",
}, async ({ page, server }) => {
    await open(page, server);
    await page.waitForSelector("text=Three steps to the first hit.");
    await page.waitForSelector('a[href="https://shop.example/"] >> text=Open it');
    await inBothThemes(page, "first run");
    await page.getByRole("button", { name: "Skip" }).click();
    await page.waitForSelector("text=/No requests in the last minute.*reaches this node/");
    const all = await textOf(page, "main");
    assert(!/NaN|0 %/.test(all), all);
    await inBothThemes(page, "zero requests");
    await page.getByRole("link", { name: "Cache", exact: true }).click();
    await page.waitForSelector("text=Objects appear here after their first hits.");
    await inBothThemes(page, "empty");
});

test("state: live", { fixture: "short" }, async ({ page, server }) => {
    await open(page, server);
    await page.waitForSelector("text=All origins answer.");
    await eventually(
        "the status is Live",
        async () => (await textOf(page, '[data-testid="connection"]')) === "Live",
    );
    await inBothThemes(page, "live");
});

test("state: an origin that fails is named, with what visitors get", {
    fixture: "outage",
}, async ({ page, server }) => {
    await open(page, server);
    await page.waitForSelector("h1 >> text=/Origin app:9001 failing since .*, \\d+ failed fetch/");
    await page.waitForSelector(".problem >> text=app:9001 does not respond: connection refused");
    await page.waitForSelector("[aria-label='Failing paths'] li >> text=/cart");
    await page.waitForSelector("a[href$='cart'] >> text=Explain a failing URL");
    await inBothThemes(page, "an outage");
    await page.getByRole("link", { name: "Origin app:9001" }).press("Enter");
    await page.waitForSelector("[data-origin='app:9001'] >> text=/connection refused since/");
    await inBothThemes(page, "a failing origin");
});

test("state: without a leader, the page says what still works", { fixture: "leaderless" }, async ({
    page,
    server,
}) => {
    await open(page, server);
    await page.waitForSelector("text=No leader yet. Pages are served; purges fail.");
    await follow(page, "/cluster");
    await page.waitForSelector(
        "text=/No leader for .* writes are rejected, cached objects are still served/",
    );
    await inBothThemes(page, "leaderless");
});

test("state: a single node", { fixture: "single" }, async ({ page, server }) => {
    await open(page, server, "/cluster");
    await eventually("the health line", async () => (await textOf(page, HEALTH)) === "Single node");
    await inBothThemes(page, "single");
});

test("state: while paused, new events are counted", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server);
    await page.getByRole("button", { name: "Show the timeline" }).click();
    await page.getByRole("button", { name: "Pause" }).click();
    await page.waitForSelector('[data-testid="past"] >> text=Paused');
    server.play(moreLines(server, 142));
    await page.waitForSelector("text=142 new events");
    assert(await page.locator(".timeline.past").isVisible(), "the timeline is marked as past");
    await inBothThemes(page, "paused");
    await page.getByRole("button", { name: "Back to live" }).click();
    await page.waitForSelector('[data-testid="past"]', { state: "detached" });
});

test("state: a recording shows its name and has no actions", {
    fixture: "short",
}, async ({ page, server }) => {
    await open(page, server, "/cluster?rec=fixtures/short.ndjson");
    await page.waitForSelector('[data-testid="past"] >> text=fixtures/short.ndjson');
    await inBothThemes(page, "replay");
    assert(
        (await page.getByRole("button", { name: /Take snapshot|Remove/ }).count()) === 0,
        "no actions",
    );
    assert(
        server.calls.every((call) => call.wire === undefined),
        "no stream",
    );
});

test("state: a file that is not a recording is rejected with a message", {
    fixture: "short",
}, async ({ page, server }) => {
    await open(page, server);
    await page.getByRole("button", { name: "Show the timeline" }).click();
    const buffer = Buffer.from("hello");
    await page.setInputFiles('[data-testid="file"]', {
        name: "x.txt",
        mimeType: "text/plain",
        buffer,
    });
    await page.waitForSelector("text=This file is not a NeuroCache recording");
    await inBothThemes(page, "a rejected file");
});

test("state: a saved recording can be opened again", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server);
    await eventually("the events", async () => (await loadedCount(page)) === 1201);
    await page.getByRole("button", { name: "Show the timeline" }).click();
    const [download] = await Promise.all([
        page.waitForEvent("download"),
        page.getByRole("button", { name: "Save", exact: true }).click(),
    ]);
    await page.setInputFiles('[data-testid="file"]', await download.path());
    await page.waitForSelector("text=Close recording");
    await page.waitForSelector("text=All origins answer.");
});

const UNAUTHORIZED = { fixture: "short", mayLog: /401/ };

test("state: an unauthorized page can sign in and out", UNAUTHORIZED, async ({ page, server }) => {
    server.isAuthorized = false;
    await open(page, server);
    await page.waitForSelector("text=Not signed in.");
    await inBothThemes(page, "unauthorized");
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByLabel("Token").fill("wrong");
    await page.locator("dialog").getByRole("button", { name: "Sign in" }).click();
    await page.waitForSelector("text=Invalid token.");
    await inBothThemes(page, "sign in", "dialog[open]");
    await page.getByLabel("Token").fill("right-token");
    await page.locator("dialog").getByRole("button", { name: "Sign in" }).click();
    await page.waitForSelector("text=All origins answer.");
    await page.setViewportSize({ width: 360, height: 800 });
    await eventually("the header fits a phone", () =>
        page.evaluate(() => document.documentElement.scrollWidth === 360),
    );
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.waitForSelector("text=Not signed in.");
    assertEqual(server.isAuthorized, false, "the node has ended the session");
});

test("state: after an upgrade of the node, the page asks for a reload", {
    fixture: "short",
    mayLog: /ERR_/,
}, async ({ page, server }) => {
    await open(page, server);
    await page.waitForSelector("text=All origins answer.");
    server.snapshotChange = { version: "2.0.0" };
    server.send("gap", server.journal.at(-1).seq + 5, gapOf(server, 5));
    const { seq: _seq, type: _type, ...snapshot } = linesOf("short")[0];
    server.send("snapshot", server.journal.at(-1).seq + 5, { ...snapshot, version: "2.0.0" });
    await page.waitForSelector("text=The node was upgraded. Reload the page.");
    await inBothThemes(page, "version skew");
});

test("state: outdated data shows its age", { fixture: "short", changesPage: true }, async ({
    page,
    server,
}) => {
    await page.clock.install({ time: linesOf("short").at(-1).t });
    await open(page, server);
    await page.waitForSelector("text=All origins answer.");
    await page.clock.fastForward(30_000);
    await page.waitForSelector("text=/Last heard at \\d\\d:\\d\\d:\\d\\d/");
    await follow(page, "/cluster");
    await page.waitForSelector("text=/outdated: last data \\d+ s ago/");
    await inBothThemes(page, "stale");
});

test("state: an error in one panel does not affect the others", {
    fixture: "short",
    mayLog: /Cannot read properties of null/,
}, async ({ page, server }) => {
    const [first, ...rest] = linesOf("short");
    // A slab map without arrays passes validation and fails during rendering.
    const nodes = first.nodes.map((node) => ({
        ...node,
        slab: { cells: 4, occ: null, cls: null },
    }));
    server.journal = [
        { ...first, nodes },
        ...rest.filter((line) => line.type !== "slab").slice(0, 40),
    ];
    await open(page, server, "/cache");
    await page.waitForSelector("text=Cannot display this panel.");
    assert(
        await page.locator("text=Most requested objects").isVisible(),
        "the other panels are visible",
    );
    await inBothThemes(page, "a panel with an error");
});

test("state: an error of the node is shown with details to copy", {
    fixture: "short",
    mayLog: /500/,
}, async ({ page, server }) => {
    server.isBroken = true;
    await open(page, server, "/cache/key/a");
    await page.waitForSelector("text=Cannot load the object.");
    await page.waitForSelector("text=The disk is full. The page retries automatically.");
    assert(await page.getByRole("button", { name: "Copy details" }).first().isVisible(), "details");
    await inBothThemes(page, "error");
});

function gapOf(server, dropped) {
    const { seq, t } = server.journal.at(-1);
    return { t, node: 1, from: seq + 1, to: seq + dropped, dropped };
}
