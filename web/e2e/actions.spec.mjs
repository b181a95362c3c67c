import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";
import { button, drawn, objectPath, saveWith, stopClock } from "./support/page.mjs";

/** Requests a page until the catalog lists it on all the given nodes. */
async function store(nodes, path) {
    const key = encodeURIComponent(`https://${SITE}${path}`);
    await expect(async () => {
        for (const node of nodes) await node.visit(path, { times: 2 });
        const { edges } = await nodes[0].json(`/admin/object?key=${key}`);
        expect(edges).toEqual(expect.arrayContaining(nodes.map(({ id }) => id)));
    }).toPass();
}

/** Confirms the purge in the open dialog, and returns what the page has sent. */
async function confirmPurge(page) {
    const request = page.waitForRequest("/purge");
    await button(page, "Purge").click();
    await expect(page.getByRole("dialog")).toContainText("Confirmed.");
    return (await request).postDataJSON();
}

test("a purge shows its effect first", async ({ page, node, allowErrors }) => {
    allowErrors(/404.*\/admin\/object/);
    const url = `https://${SITE}/old.js`;
    await store([node], "/old.js");
    await page.goto(objectPath(url));
    await expect(page.getByLabel("Events for this key")).toContainText("n1");
    // Stop the clock, so that the page does not time out while a slow node computes the estimate.
    await stopClock(page);
    await button(page, "Purge…").click();
    await expect(page.getByRole("dialog")).toContainText(/Removes about 1 object, .*, on \d node/);
    await expect(page.getByRole("dialog")).toContainText(`neuroctl cache purge ${url}`);
    expect(await confirmPurge(page)).toEqual({ keys: [url] });
});

test("a prefix purge requires typing the prefix", async ({ page, cluster }) => {
    const prefix = `https://${SITE}/sale/`;
    await Promise.all(["/sale/a", "/sale/b"].map((path) => store(cluster.nodes, path)));
    await page.goto("/ui/cache");
    await button(page, "Purge…").click();
    await button(page, "prefix").click();
    await page.getByLabel("URL or key prefix").fill(prefix);
    await stopClock(page);
    await page.keyboard.press("Enter");
    await expect(button(page, "Purge")).toBeDisabled();
    await expect(page.getByRole("dialog")).toContainText(`neuroctl cache purge --prefix ${prefix}`);
    await expect(page.getByRole("dialog")).toContainText(/Removes about 2 objects, .*, on 3 nodes/);
    await page.getByLabel(/Type/).fill(prefix);
    expect(await confirmPurge(page)).toEqual({ prefix });
});

test("a URL with a hidden secret is purged by its prefix", async ({ page, node }) => {
    const prefix = `https://${SITE}/download?token=`;
    await node.visit("/download?token=secret");
    await page.goto(objectPath(`${prefix}REDACTED`));
    await expect(button(page, "Purge…")).toBeVisible();
    await expect(button(page, "Prefetch…")).toHaveCount(0);
    await button(page, "Purge…").click();
    await page.getByLabel(/Type/).fill(prefix);
    expect(await confirmPurge(page)).toEqual({ prefix });
});

test("a purge does not wait for the estimate", async ({ page }) => {
    // A route that does nothing leaves the request without a response.
    await page.route(/\/admin\/purge\?/, () => {});
    await page.goto(objectPath(`https://${SITE}/app.js`));
    await expect(button(page, "Purge…")).toBeVisible();
    await stopClock(page);
    await button(page, "Purge…").click();
    await expect(page.getByRole("dialog")).toContainText("Counting the affected objects…");
    await expect(button(page, "Purge")).toBeEnabled();
    await page.clock.runFor(3_000);
    await expect(page.getByRole("dialog")).toContainText("number of affected objects is unknown");
});

test.describe("with a token that may only read", () => {
    test.use({ scope: "read" });

    test("no page offers an action", async ({ page }) => {
        for (const path of ["/ui/cluster", "/ui/cache", objectPath(`https://${SITE}/app.js`)]) {
            const scope = page.waitForResponse("/admin/session");
            await page.goto(path);
            expect(await (await scope).json()).toMatchObject({ scope: "read" });
            await expect(page.locator("h1")).toBeVisible();
            await drawn(page);
            await expect(button(page, /…/)).toHaveCount(0);
        }
    });
});

test("a refused action is reported, and hides all actions", async ({ page, allowErrors }) => {
    allowErrors(/status of 401/);
    await page.goto("/ui/cluster");
    await button(page, "Take snapshot…").click();
    await page.evaluate(() => localStorage.clear());
    await button(page, "Take snapshot").click();
    await expect(page.getByRole("dialog")).toContainText("Sign in with a token first.");
    await expectAccessible(page, "dialog[open]");
    await button(page, "Close").click();
    await expect(button(page, /…/)).toHaveCount(0);
});

test("actions are hidden while paused", async ({ page }) => {
    await page.goto("/ui/cluster");
    await expect(button(page, "Take snapshot…")).toBeVisible();
    await page.keyboard.press(" ");
    await expect(button(page, "Take snapshot…")).toBeHidden();
});

test("the picture to share has no names of hosts unless they are added", async ({ page }) => {
    await page.goto("/ui/overview");
    await expect(page.locator("h1")).toContainText("All origins are up.");
    await button(page, "Save picture").press("Enter");
    await expect(page.getByLabel("Include origin names")).not.toBeChecked();
    const png = await saveWith(button(page, "Save"));
    expect([png.readUInt32BE(16), png.readUInt32BE(20)], "its size").toEqual([2400, 1260]);
});
