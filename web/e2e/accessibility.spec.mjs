import { expectAccessible } from "./support/axe.mjs";
import { ALTERED, expect, relayedTest, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";
import {
    button,
    drawn,
    follow,
    holdEvents,
    loadedCount,
    objectPath,
    openWithJournal,
    pageWidth,
} from "./support/page.mjs";
import { SCREENS } from "./support/screens.mjs";

test("axe reports no violations on any screen", async ({ page }) => {
    await page.goto("/ui/overview");
    for (const { path, content } of SCREENS) {
        await follow(page, path);
        await expect(page.locator(content).first()).toBeVisible();
        await expectAccessible(page);
    }
    await page.keyboard.press("?");
    await expect(page.getByRole("dialog")).toBeVisible();
    await expectAccessible(page);
});

async function checkDialog(page, text) {
    await expect(page.getByRole("dialog")).toContainText(text);
    await expectAccessible(page, "dialog[open]");
}

async function closeDialog(page) {
    await page.keyboard.press("Escape");
    await expect(page.getByRole("dialog")).toBeHidden();
}

relayedTest(
    "axe reports no violations in the cluster's dialogs",
    ALTERED,
    async ({ page, relay }) => {
        await page.goto("/ui/cluster");
        await expect(page.getByTestId("health")).toContainText("Healthy");
        relay.play([
            { type: "member", node: 1, t: Date.now(), op: "add", id: 4, addr: "localhost:1" },
        ]);
        for (const [name, command] of [
            ["Make leader…", "neuroctl cluster transfer-leader"],
            ["Promote…", "neuroctl cluster promote 4"],
            ["Remove…", "neuroctl cluster remove"],
            ["Take snapshot…", "neuroctl snapshot save"],
        ]) {
            await button(page, name).first().click();
            await checkDialog(page, command);
            await closeDialog(page);
        }
    },
);

test("axe reports no violations in the cache's dialogs", async ({ page }) => {
    await page.goto(objectPath(`https://${SITE}/app.js`));
    await button(page, "Prefetch…").click();
    await checkDialog(page, "neuroctl cache prefetch");
    await closeDialog(page);
    await follow(page, "/ui/cache");
    await expect(page.locator("h1")).toHaveText("Cache");
    for (const [scope, label] of [
        ["key", "URL or key"],
        ["tag", "Tag"],
        ["prefix", "URL or key prefix"],
    ]) {
        await button(page, "Purge…").click();
        await button(page, scope).click();
        await checkDialog(page, label);
        await page.getByLabel(label, { exact: true }).fill(`https://${SITE}/`);
        await button(page, "Continue").click();
        await checkDialog(page, "neuroctl cache purge");
        await closeDialog(page);
    }
});

/** Presses the keys without waiting in between, so a shortcut cannot time out on a busy page. */
function pressChord(page, keys) {
    return Promise.all([...keys].map((key) => page.keyboard.press(key)));
}

test("a shortcut works although events arrive between its two keys", async ({ page }) => {
    await openWithJournal(page, "/ui/events");
    // A key event is timestamped when it is created, so these two are close on any machine.
    const keys = await page.evaluateHandle(() =>
        ["g", "c"].map((key) => new KeyboardEvent("keydown", { key })),
    );
    await keys.evaluate(([first]) => dispatchEvent(first));
    const count = await loadedCount(page);
    await expect.poll(() => loadedCount(page)).toBeGreaterThan(count);
    await keys.evaluate(([, second]) => dispatchEvent(second));
    await expect(page).toHaveURL("/ui/cluster");
});

test("all screens work with the keyboard only", async ({ page }) => {
    await page.goto("/ui/overview");
    await expect(page.locator(".hot li").first()).toBeVisible();
    await page.keyboard.press("Tab");
    await expect(page.getByText("Skip to content")).toBeFocused();
    const headings = { gc: "Cluster", ga: "Cache", gp: "Prediction", ge: "Events" };
    for (const [keys, heading] of Object.entries(headings)) {
        await pressChord(page, keys);
        await expect(page.locator("h1")).toHaveText(heading);
    }
    await page.keyboard.press("/");
    await expect(page.locator("[data-filter]")).toBeFocused();
    await page.keyboard.type("gc");
    await expect(page, "shortcuts are off while typing").toHaveURL("/ui/events?q=gc");
    await page.keyboard.press("Tab");
    await pressChord(page, "go");
    await page.getByRole("link", { name: "Node n3" }).press("Enter");
    await expect(page.locator('[data-node="3"]')).toHaveAttribute("aria-pressed", "true");
    await page.locator('[data-node="1"]').press("ArrowRight");
    await page.keyboard.press("Enter");
    await expect(page).toHaveURL(/node=n2/);
    await page.keyboard.press("?");
    await expect(page.getByRole("dialog")).toContainText("show this list");
    await closeDialog(page);
});

test("every control is reachable with Tab", async ({ page }) => {
    await page.goto("/ui/cluster");
    await expect(button(page, "Remove…")).toHaveCount(3);
    const unreachable = await page
        .locator("button, a, input:not([hidden]), select, [role=button]")
        .evaluateAll((all) =>
            all.filter((each) => each.tabIndex < 0).map((each) => each.outerHTML),
        );
    expect(unreachable).toEqual([]);
});

relayedTest("with reduced motion, numbers replace what moves", ALTERED, async ({ page, relay }) => {
    await page.emulateMedia({ reducedMotion: "reduce" });
    await openWithJournal(page, "/ui/cluster");
    await expect(page.locator(".edge-rate").first()).toBeVisible();
    await expect(page.locator(".graph canvas")).toHaveCount(0);
    await holdEvents(page, relay);
    await follow(page, "/ui/overview");
    await expect(page.locator(".hot li").first()).toBeVisible();
    const pixels = async () => {
        await drawn(page);
        return page.locator(".stage canvas").evaluate((canvas) => canvas.toDataURL());
    };
    // The picture may change once more, when the history arrives and sets its scale.
    await expect(async () => expect(await pixels()).toBe(await pixels())).toPass();
    // A disconnected page would also show a still picture, so rule that out.
    await expect(page.getByTestId("connection")).toHaveText("Live");
});

for (const [what, viewport] of [
    ["a width of 320 px", { width: 320, height: 640 }],
    ["a zoom of 200 %", { width: 640, height: 400 }],
]) {
    test(`no screen overflows or has tiny targets at ${what}`, async ({ page }) => {
        await page.setViewportSize(viewport);
        await page.goto("/ui/overview");
        const targets = page.locator("button, select, input:not([type=range])");
        for (const { name, path, content } of SCREENS) {
            await follow(page, path);
            await expect(page.locator(content).first()).toBeAttached();
            expect(await pageWidth(page), `the width of ${name}`).toBe(viewport.width);
            expect(await targets.evaluateAll(tooSmall), `small targets of ${name}`).toEqual([]);
        }
        const last = await page.locator(".nav a").last().boundingBox();
        expect(last.x + last.width).toBeLessThanOrEqual(viewport.width);
    });
}

function tooSmall(elements) {
    return elements
        .filter((element) => {
            const { width, height } = element.getBoundingClientRect();
            return width > 0 && (width < 24 || height < 24);
        })
        .map((element) => element.outerHTML);
}

test("a link cannot inject shell syntax into a command", async ({ page, allowErrors }) => {
    allowErrors(/404.*admin\/object/);
    const url = `https://${SITE}/missing; reboot`;
    await page.goto(objectPath(url));
    await button(page, "Prefetch…").click();
    await expect(page.getByText(`neuroctl cache prefetch '${url}'`)).toBeVisible();
});
