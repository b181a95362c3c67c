// Locators and steps that tests of several screens need.

import { readFile } from "node:fs/promises";
import { expect, test } from "@playwright/test";
import { fixtures, recordingOf } from "../../scripts/fixtures.mjs";

export function button(within, name) {
    return within.getByRole("button", { name, exact: true });
}

/** Returns the path of an object's page. The name is a URL or /cache/KEY. */
export function objectPath(name) {
    return `/ui/cache/object?url=${encodeURIComponent(name)}`;
}

/** Locates the node that the cluster graph marks as the leader. */
export function leaderInGraph(page) {
    return page.locator("[data-node]", { has: page.locator('[data-outline="thick"]') });
}

/** Navigates within the page, without loading it again. */
export function follow(page, path) {
    return page.evaluate((to) => {
        history.pushState(null, "", to);
        dispatchEvent(new PopStateEvent("popstate"));
    }, path);
}

/** Opens a page with a one-time code, as the link from `neuroctl ui` does. */
export async function openByLink(page, node, path) {
    const link = await (await node.post("/admin/link")).json();
    await page.context().clearCookies();
    await page.goto(node.url + path + new URL(link.path, node.url).hash, { waitUntil: "commit" });
    await expect(page.getByTestId("connection")).toHaveText("Live");
}

/** Opens a page, and waits until it also has the events from before it was opened. */
export async function openWithJournal(page, path) {
    // The current page may still be loading the same resource.
    await page.goto("about:blank");
    const response = page.waitForResponse(/\/wire\/history/);
    await page.goto(path);
    const lines = (await (await response).text()).trim().split("\n");
    await expect.poll(() => loadedCount(page)).toBeGreaterThanOrEqual(lines.length);
}

/** Stops the node's events, and waits until the page shows all that were on their way. */
export async function holdEvents(page, relay) {
    const text = "The last event";
    relay.play([{ type: "annotation", node: 1, t: Date.now(), text }]);
    await expect(page.getByTestId("slider")).toHaveAttribute("aria-valuetext", new RegExp(text));
}

/**
 * Opens the overview, and adds simulated events until it has 10,200, which is close to its limit.
 */
export async function openFull(page, relay) {
    await openWithJournal(page, "/ui/overview");
    await holdEvents(page, relay);
    const simulated = fixtures.normal();
    const offset = Date.now() - simulated[0].t;
    const missing = 10_200 - (await loadedCount(page));
    const events = [...simulated, ...simulated.slice(-200)].slice(0, missing);
    relay.play(events.map((event) => ({ ...event, t: event.t + offset })));
    await expect.poll(() => loadedCount(page)).toBe(10_200);
}

export async function loadedCount(page) {
    return Number(await page.getByTestId("slider").getAttribute("max")) + 1;
}

/** Lets `?rec=NAME.ndjson` open a recording, by default the simulated one of that name. */
export function serveRecording(page, name, body = recordingOf(fixtures[name]())) {
    return page.route(`**/ui/${name}.ndjson`, (route) => route.fulfill({ body }));
}

/** Lets the next requests for a URL reach the node, but keeps its replies from the page. */
export function loseReplies(page, url, times) {
    const lose = async (route) => {
        await route.fetch();
        await route.abort();
    };
    return page.route(url, lose, { times });
}

/** Clicks a button that saves a file, and returns the file. */
export async function saveWith(saveButton) {
    const download = saveButton.page().waitForEvent("download");
    await saveButton.click();
    return readFile(await (await download).path());
}

/** Opens a file as a recording. The controls of the timeline must be visible. */
export async function openFile(page, name, buffer) {
    const chooser = page.waitForEvent("filechooser");
    await button(page, "Open").click();
    await (await chooser).setFiles({ name, mimeType: "application/x-ndjson", buffer });
}

/** Stops the page's timers, which then fire only when the test advances the clock. */
export async function stopClock(page) {
    // The clock cannot be paused at a time in the past, so it must not advance between being read
    // and being paused.
    const now = Date.now();
    await page.clock.setFixedTime(now);
    await page.clock.pauseAt(now);
}

/** Waits for the canvases to be drawn, which happens one frame after their data or font arrives. */
export function drawn(page) {
    return page.evaluate(async () => {
        await document.fonts.ready;
        for (let i = 0; i < 3; i++) await new Promise((next) => requestAnimationFrame(next));
    });
}

export function pageWidth(page) {
    return page.evaluate(() => document.documentElement.scrollWidth);
}

export function background(page) {
    return page.evaluate(() => getComputedStyle(document.body).backgroundColor);
}

/** Checks that the page fits a phone, and saves it at two widths in the test's output folder. */
export async function capture(page, name) {
    for (const [device, width] of Object.entries({ phone: 375, desktop: 1280 })) {
        await page.setViewportSize({ width, height: 800 });
        await expect.poll(() => pageWidth(page)).toBe(width);
        await drawn(page);
        await page.screenshot({ path: test.info().outputPath(`${name}-${device}.png`) });
    }
}
