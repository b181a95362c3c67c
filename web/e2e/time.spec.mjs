import { fixtures } from "../scripts/fixtures.mjs";
import { expectAccessible } from "./support/axe.mjs";
import { ALTERED, expect, RECORDED, relayedTest, test } from "./support/fixtures.mjs";
import { button, holdEvents, openWithJournal, serveRecording } from "./support/page.mjs";
import { appends } from "./support/relay.mjs";

test.describe("in a recording", RECORDED, () => {
    const RECORDING = "/ui/cluster?rec=short.ndjson";
    const EVENTS = fixtures.short();
    const ELECTED = EVENTS.findIndex(
        ({ type, node, id }) => type === "leader" && node === 3 && id === 3,
    );

    test.beforeEach(({ page }) => serveRecording(page, "short"));

    test("a link to a moment shows it, also after a reload", async ({ page }) => {
        const link = `${RECORDING}&t=${EVENTS[ELECTED].t}`;
        await page.goto(link);
        await expect(page.getByTestId("health")).toContainText("Degraded: n2 unreachable");
        await page.reload();
        await expect(page.getByTestId("health")).toContainText("Degraded: n2 unreachable");
        await expect(page).toHaveURL(link);
    });

    test("Home, End and arrow keys move the slider, which has a text value", async ({ page }) => {
        const slider = page.getByTestId("slider");
        await page.goto(RECORDING);
        await slider.press("Home");
        await expect(slider).toHaveValue("0");
        await slider.press("ArrowRight");
        await expect(slider).toHaveValue("1");
        await expect(slider).toHaveAttribute("aria-valuetext", /^event 2 of 1200, [\d:]{8}, .+/);
        await slider.press("End");
        await expect(slider).toHaveValue("1199");
    });

    test("keyboard shortcuts step, jump, play and change the speed", async ({ page }) => {
        const slider = page.getByTestId("slider");
        await page.goto(RECORDING);
        await slider.press("Home");
        await page.getByRole("main").press("]");
        await expect(slider).toHaveValue("1");
        await page.keyboard.press("[");
        await expect(slider).toHaveValue("0");
        await page.keyboard.press("}");
        await expect(slider).toHaveAttribute("aria-valuetext", /Purged shop\.example\/img\//);
        const purge = Number(await slider.inputValue());
        await page.keyboard.press(".");
        await expect(page.getByLabel("Playback speed")).toHaveValue("2");
        await page.keyboard.press(" ");
        await expect.poll(async () => Number(await slider.inputValue())).toBeGreaterThan(purge);
        await page.keyboard.press(" ");
        await expect(page.getByTestId("past")).toContainText("Paused");
        await expect(slider).not.toHaveValue("1199");
    });

    test("a leader change is visible within one frame", async ({ page }) => {
        await page.goto(RECORDING);
        const firstReport = EVENTS.findIndex(({ type, id }) => type === "leader" && id === 3);
        await page.getByTestId("slider").fill(String(firstReport - 1));
        await expect(page.locator('[data-node="3"]')).toHaveAttribute("data-role", "candidate");
        await page.getByRole("main").focus();
        const leader = await page.evaluate(async () => {
            dispatchEvent(new KeyboardEvent("keydown", { key: "]" }));
            await new Promise((next) => requestAnimationFrame(next));
            const outline = document.querySelector('[data-outline="thick"]');
            return outline?.closest("[data-node]").dataset.node;
        });
        expect(leader).toBe("3");
    });
});

test.describe("in the live journal", () => {
    // The page shows a moment from the journal only if the journal covers the 15 seconds before it.
    test.beforeEach(async ({ node }) => {
        const [first] = await node.journal("types=snapshot");
        await expect.poll(() => Date.now() - first.t).toBeGreaterThan(20_000);
    });

    test("a link to a moment shows it", async ({ page, node }) => {
        const { t } = (await node.journal("types=hit")).at(-1);
        await page.goto(`/ui/cluster?t=${t}`);
        await expect(page.getByTestId("past")).toContainText(
            "Pages that can be rewound show that time.",
        );
        // Events from other nodes arrive late, so the last one up to that time may be a bit older.
        const shown = Date.parse(await page.locator("time.clock").getAttribute("datetime"));
        const events = await node.journal();
        expect(events.map((event) => event.t).filter((time) => time <= t)).toContain(shown);
        expect(events.findLastIndex((event) => event.t === shown)).toBeGreaterThanOrEqual(
            events.findIndex((event) => event.t === t),
        );
        await expect(page).toHaveURL(`/ui/cluster?t=${shown}`);
        await button(page, "Back to live").click();
        await expect(page).toHaveURL("/ui/cluster");
    });

    test("an important event or a row of the list leads to its moment", async ({ page, node }) => {
        await openWithJournal(page, "/ui/overview");
        await node.post("/admin/annotations", { text: "Deployed the shop" });
        await button(page, /Deployed the shop/)
            .first()
            .click();
        await expect(page.getByTestId("past")).toContainText(
            /Paused at .* Pages that can be rewound/,
        );
        await page.keyboard.press("l");
        await page.getByRole("navigation").getByRole("link", { name: "Events" }).click();
        await button(page, "Debug journal").click();
        // Without a filter, new events would push the row out of sight.
        await page.locator("[data-filter]").fill("Deployed the shop");
        await page.locator(".event-row", { hasText: "Deployed the shop" }).first().press("Enter");
        await expect(page.locator(".event-row.current")).toContainText("Deployed the shop");
    });
});

relayedTest("while paused, new events are counted", ALTERED, async ({ page, relay }) => {
    await openWithJournal(page, "/ui/overview");
    await holdEvents(page, relay);
    await button(page, "Show the timeline").click();
    await button(page, "Pause").click();
    await expect(page.getByTestId("past")).toContainText("Paused");
    relay.play(appends(142));
    await expect(page.getByText("142 new events")).toBeVisible();
    await expect(page.locator(".timeline")).toContainClass("past");
    await expectAccessible(page);
    await button(page, "Back to live").click();
    await expect(page.getByTestId("past")).toBeHidden();
});

relayedTest("new events do not scroll the event list", ALTERED, async ({ page, relay }) => {
    await openWithJournal(page, "/ui/events?show=journal");
    relay.play(appends(200));
    await holdEvents(page, relay);
    await page.locator(".event-list").evaluate((list) => list.scrollTo({ top: 3_000 }));
    await expect.poll(() => visibleSeqs(page)).not.toHaveLength(0);
    const seen = await visibleSeqs(page);
    relay.play(appends(60));
    await expect(button(page, "60 new")).toBeVisible();
    await expect.poll(() => visibleSeqs(page)).toEqual(seen);
    await button(page, "60 new").click();
    await expect(button(page, "60 new")).toBeHidden();
});

/** Returns the event ids of the fully visible rows. */
function visibleSeqs(page) {
    return page.evaluate(() => {
        const box = document.querySelector(".event-list").getBoundingClientRect();
        return [...document.querySelectorAll(".event-row")]
            .filter((row) => {
                const { top, bottom } = row.getBoundingClientRect();
                return top >= box.top && bottom <= box.bottom;
            })
            .map((row) => row.dataset.seq);
    });
}
