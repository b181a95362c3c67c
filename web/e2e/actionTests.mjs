import { readFileSync } from "node:fs";
import { inBothThemes } from "./axe.mjs";
import { assert, assertEqual, eventually, open, stopClock, test } from "./harness.mjs";

test("action: a purge shows its effect first", { fixture: "short" }, async ({ page, server }) => {
    await open(page, server, `/cache/key/${encodeURIComponent("shop.example/app.js")}`);
    await page.waitForSelector("[aria-label='Events of this key'] li");
    await page.getByRole("button", { name: "Purge…" }).click();
    await page.waitForSelector("dialog >> text=/Removes about 1 object, .*, on \\d nodes?\\./");
    await page.waitForSelector("dialog >> text=neuroctl cache purge shop.example/app.js");
    await page.locator("dialog").getByRole("button", { name: "Purge", exact: true }).click();
    await page.waitForSelector("text=Done.");
    assertEqual(
        JSON.parse(server.calls.at(-1).body),
        { keys: ["shop.example/app.js"] },
        "the request",
    );
});

test("action: a prefix purge requires typing the prefix", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server, "/cache");
    await page.getByRole("button", { name: "Purge…" }).click();
    await page.getByRole("button", { name: "prefix" }).click();
    await page.getByLabel("Start of the URL or key").fill("shop.example/img/");
    await page.keyboard.press("Enter");
    const purge = page.locator("dialog").getByRole("button", { name: "Purge", exact: true });
    assert(await purge.isDisabled(), "disabled until confirmed");
    await page.waitForSelector("dialog >> text=neuroctl cache purge --prefix shop.example/img/");
    await page.waitForSelector("dialog >> text=/Removes about \\d+ objects, .*, on 3 nodes\\./");
    await page.getByLabel(/Type/).fill("shop.example/img/");
    await purge.click();
    await page.waitForSelector("text=Done.");
    assertEqual(
        JSON.parse(server.calls.at(-1).body),
        { prefix: "shop.example/img/" },
        "the request",
    );
});

test("action: a purge does not wait for the estimate", {
    fixture: "short",
    changesPage: true,
}, async ({ page, server }) => {
    server.isSilent = true;
    await stopClock(page);
    await open(page, server, `/cache/key/${encodeURIComponent("shop.example/app.js")}`);
    const button = page.getByRole("button", { name: "Purge…" });
    // React shows a page whose script arrives late only after a timer.
    await eventually("the button", async () => {
        await page.clock.runFor(50);
        return button.isVisible();
    });
    await button.click();
    await page.waitForSelector("dialog >> text=Counting the affected objects…");
    const purge = page.locator("dialog").getByRole("button", { name: "Purge", exact: true });
    assert(await purge.isEnabled(), "it is enabled immediately");
    await page.clock.fastForward(3_000);
    await page.waitForSelector("dialog >> text=/number of affected objects is unknown/");
});

test("action: transfer leadership, and remove a member after typing its name", {
    fixture: "short",
}, async ({ page, server }) => {
    await open(page, server, "/cluster");
    await page
        .getByRole("row", { name: /n2/ })
        .last()
        .getByRole("button", { name: "Make leader…" })
        .click();
    await page.waitForSelector("dialog >> text=neuroctl cluster transfer-leader 2");
    await page.locator("dialog").getByRole("button", { name: "Transfer" }).click();
    await page.waitForSelector("text=Done.");
    assertEqual(
        JSON.parse(server.calls.at(-1).body),
        { id: 1, op: "transferLeader", member: 2 },
        "the request",
    );
    await page.locator("dialog").getByRole("button", { name: "Close" }).click();
    await page
        .getByRole("row", { name: /n3/ })
        .last()
        .getByRole("button", { name: "Remove…" })
        .click();
    const remove = page.locator("dialog").getByRole("button", { name: "Remove", exact: true });
    assert(await remove.isDisabled(), "disabled until the name is typed");
    await page.getByLabel(/Type/).fill("n3");
    await remove.click();
    await page.waitForSelector("text=Done.");
    assertEqual(
        JSON.parse(server.calls.at(-1).body),
        { id: 1, op: "removeMember", member: 3 },
        "the request",
    );
});

test("action: a forbidden action is reported, and actions are hidden afterwards", {
    fixture: "short",
    mayLog: /403/,
}, async ({ page, server }) => {
    server.canWrite = false;
    await open(page, server, "/cluster");
    await page.getByRole("button", { name: "Take snapshot…" }).click();
    await page.locator("dialog").getByRole("button", { name: "Take snapshot" }).click();
    await page.waitForSelector("text=Forbidden: This session is read-only.");
    await inBothThemes(page, "forbidden", "dialog[open]");
    await page.locator("dialog").getByRole("button", { name: "Cancel" }).click();
    await eventually(
        "no actions are left",
        async () => (await page.getByRole("button", { name: /…/ }).count()) === 0,
    );
});

test("action: actions are hidden while paused", { fixture: "short" }, async ({ page, server }) => {
    await open(page, server, "/cluster");
    await page.waitForSelector("text=Take snapshot…");
    await page.keyboard.press(" ");
    await page.waitForSelector("text=Take snapshot…", { state: "detached" });
});

test("action: the picture to share has no names of hosts unless they are added", {
    fixture: "outage",
}, async ({ page, server }) => {
    await open(page, server);
    await page.getByRole("button", { name: "Save picture" }).focus();
    await page.keyboard.press("Enter");
    assert(!(await page.getByLabel("Include the names of origins").isChecked()), "not included");
    const [download] = await Promise.all([
        page.waitForEvent("download"),
        page.locator("dialog").getByRole("button", { name: "Save" }).click(),
    ]);
    const png = readFileSync(await download.path());
    assertEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [2400, 1260], "its size");
});

test("action: a URL with a hidden secret is purged by its prefix", { fixture: "short" }, async ({
    page,
    server,
}) => {
    const prefix = "https://example.com/a?token=";
    await open(page, server, `/cache/key/${encodeURIComponent(`${prefix}REDACTED`)}`);
    await page.getByRole("button", { name: "Purge…" }).click();
    assertEqual(await page.getByRole("button", { name: "Prefetch…" }).count(), 0, "prefetches");
    await page.getByLabel(/Type/).fill(prefix);
    await page.locator("dialog").getByRole("button", { name: "Purge", exact: true }).click();
    await page.waitForSelector("text=Done.");
    assertEqual(JSON.parse(server.calls.at(-1).body), { prefix }, "the request");
});
