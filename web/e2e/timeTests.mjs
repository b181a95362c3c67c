import { assert, assertEqual, eventually, linesOf, open, test, textOf } from "./harness.mjs";
import { moreLines } from "./lines.mjs";

const HEALTH = '[data-testid="health"]';

async function recording(page, server, query = "") {
    await open(page, server, `/cluster?rec=fixtures/short.ndjson${query}`);
    await page.waitForSelector('[data-testid="past"]');
}

const ELECTED = linesOf("short").findIndex(
    (line) => line.type === "leader" && line.node === 3 && line.id === 3,
);
const ELECTED_AT = linesOf("short")[ELECTED].t;

test("time: a link to a moment shows it, also after a reload", {}, async ({ page, server }) => {
    await recording(page, server, `&t=${ELECTED_AT}`);
    await eventually("the moment", async () =>
        (await textOf(page, HEALTH)).startsWith("Degraded: n2 unreachable"),
    );
    await page.reload();
    await eventually("the same", async () =>
        (await textOf(page, HEALTH)).startsWith("Degraded: n2 unreachable"),
    );
    assert(page.url().includes(`t=${ELECTED_AT}`), "the time is still in the URL");
});

test("time: a link to a moment in the live journal shows it", {
    fixture: "short",
}, async ({ page, server }) => {
    await open(page, server, `/cluster?t=${ELECTED_AT}`);
    await page.waitForSelector('[data-testid="past"]');
    await eventually("the moment", async () =>
        (await textOf(page, HEALTH)).startsWith("Degraded: n2 unreachable"),
    );
    await eventually("the time is in the URL", () => page.url().includes(`t=${ELECTED_AT}`));
    await page.getByRole("button", { name: "Back to live" }).click();
    await eventually("no time in the URL", () => !page.url().includes("t="));
});

test("time: Home, End and arrow keys move the slider, which has a text value", {}, async ({
    page,
    server,
}) => {
    await recording(page, server);
    const slider = page.getByTestId("slider");
    await slider.press("Home");
    assertEqual(await slider.inputValue(), "0", "Home");
    await slider.press("ArrowRight");
    assertEqual(await slider.inputValue(), "1", "the next event");
    const text = await slider.getAttribute("aria-valuetext");
    assert(/^event 2 of 1200, \d\d:\d\d:\d\d, .+/.test(text), text);
    await slider.press("End");
    assertEqual(await slider.inputValue(), "1199", "End");
});

test("time: keyboard shortcuts step, jump, play and change the speed", {}, async ({
    page,
    server,
}) => {
    await recording(page, server);
    const slider = page.getByTestId("slider");
    await slider.press("Home");
    await page.locator("main").focus();
    await page.keyboard.press("]");
    assertEqual(await slider.inputValue(), "1", "]");
    await page.keyboard.press("[");
    assertEqual(await slider.inputValue(), "0", "[");
    await page.keyboard.press("}");
    await eventually("the purge", async () =>
        (await slider.getAttribute("aria-valuetext")).includes("Purged shop.example/img/"),
    );
    const at = Number(await slider.inputValue());
    await page.keyboard.press(".");
    assertEqual(await page.getByLabel("Playback speed").inputValue(), "2", "faster");
    await page.keyboard.press(" ");
    await eventually("it plays", async () => Number(await slider.inputValue()) > at);
    await page.keyboard.press(" ");
    await page.waitForSelector('[data-testid="past"] >> text=Paused');
});

test("time: a leader change is visible within one frame", {}, async ({ page, server }) => {
    await recording(page, server);
    await page.getByTestId("slider").fill(String(ELECTED - 1));
    const thick = page.locator('[data-outline="thick"]');
    await eventually(
        "before the election",
        async () =>
            (await page.locator('[data-node="3"][data-role="candidate"]').count()) +
                (await thick.count()) >
            0,
    );
    await page.locator("main").focus();
    const frames = await page.evaluate(async () => {
        dispatchEvent(new KeyboardEvent("keydown", { key: "]" }));
        await new Promise((next) => requestAnimationFrame(next));
        const node = document.querySelector('[data-outline="thick"]')?.closest("[data-node]");
        return node?.getAttribute("data-node");
    });
    assertEqual(frames, "3", "the outline marks the leader");
});

test("time: clicking an important event or a list row seeks to it", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server);
    await page.getByRole("button", { name: /n1 became leader/ }).click();
    await page.waitForSelector('[data-testid="past"] >> text=/Paused at .* Every page shows/');
    await page.keyboard.press("l");
    await page.getByRole("navigation").getByRole("link", { name: "Events" }).click();
    await page.getByRole("button", { name: "Debug journal" }).click();
    await page.locator(".event-row").nth(5).press("Enter");
    await page.waitForSelector(".event-row.current");
});

test("time: new events do not scroll the event list", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server, "/events?show=journal");
    await page.waitForSelector("text=/of 1,201/");
    const list = page.locator(".event-list");
    await list.evaluate((element) => element.scrollTo({ top: 3_000 }));
    let seen = [];
    await eventually("the rows there are rendered", async () => {
        seen = await visibleSeqs(page);
        return seen.length > 0;
    });
    server.play(moreLines(server, 60));
    await page.waitForSelector("text=60 new");
    assertEqual(await visibleSeqs(page), seen, "the same rows");
    await page.getByRole("button", { name: "60 new" }).click();
    await page.waitForSelector("text=60 new", { state: "detached" });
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
