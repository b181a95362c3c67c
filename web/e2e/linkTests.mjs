import { assert, assertEqual, eventually, open, test, textOf } from "./harness.mjs";
import { SCREENS } from "./screens.mjs";

for (const { name, path, first } of SCREENS) {
    test(`link: ${name} loads directly`, { fixture: "short" }, async ({ page, server }) => {
        await open(page, server, path);
        await page.waitForSelector(first);
        assertEqual(await page.locator("h1").count(), 1, "one h1");
    });
}

test("link: filters are in the URL, and Back removes them", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server, "/events?show=journal");
    await page.waitForSelector(".event-row");
    await page.getByRole("button", { name: "raft", exact: true }).click();
    await eventually("the filter is in the URL", () => page.url().includes("type=raft"));
    const types = await page.locator(".event-row .type").allInnerTexts();
    assert(
        types.every((type) => /append|commit|vote|election|leader|snap/.test(type)),
        `only Raft: ${types}`,
    );
    await page.goBack();
    await eventually("Back restores it", () => !page.url().includes("type="));
    await page.fill("[data-filter]", "became leader in");
    await eventually("text filters", async () => (await page.locator(".event-row").count()) === 2);
    assert(page.url().includes("q=became"), "the text is in the URL");
});

test("link: the search and the theme are in the URL", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server, "/cache");
    await page.getByLabel("Search URLs").fill("/img/*.webp");
    await eventually("the search is in the URL", () => page.url().includes("q=%2Fimg"));
    const found = await page.locator(".urls tbody th").allInnerTexts();
    assert(found.length > 3 && found.every((url) => url.endsWith(".webp")), `found ${found}`);
    await page.getByLabel("Search URLs").fill("/shoes");
    await page.waitForSelector("text=None of them matches “/shoes”.");
    await page.getByRole("button", { name: /Switch to light/ }).click();
    assert(page.url().includes("theme=light"), "theme=light");
    assertEqual(
        await page.evaluate(() => document.documentElement.dataset.theme),
        "light",
        "it is applied",
    );
    await page.getByRole("link", { name: "Events" }).click();
    assert(page.url().includes("theme=light"), "links keep the theme");
});

test("link: the time range is in the URL, and the chart reaches back", {
    fixture: "short",
}, async ({ page, server }) => {
    const now = Math.floor(server.journal.at(-1).t / 1000);
    const points = Array.from({ length: 2_000 }, (_, i) => [now - 10 * (2_000 - i), 3_000]);
    const entry = server.journal.find(({ type }) => type === "archived");
    const t = (now - 9_000) * 1000;
    server.archive = [{ ...entry, id: "deploy:7", kind: "deploy", since: t, until: t }];
    server.past = { step: 10, columns: ["outcomes.hit"], nodes: [{ node: 1, points }] };
    await open(page, server);
    await page.getByLabel("Time range").selectOption("6h");
    assert(page.url().includes("w=6h"), "w=6h");
    await page.waitForSelector(".flag .deploy", { state: "attached" });
    const width = () => page.evaluate(() => document.querySelector(".layer-top").getBBox().width);
    await eventually("five hours are drawn", async () => (await width()) > 500);
});

test("link: the selected node is in the URL, and Esc clears it", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server, "/cluster");
    await page.locator('[data-node="3"]').click();
    assert(page.url().includes("node=n3"), "node=n3");
    await page.locator('[data-node="3"]').press("Escape");
    assert(!page.url().includes("node="), "cleared");
});

test("link: an unknown path shows an error", { fixture: "short" }, async ({ page, server }) => {
    await open(page, server, "/nowhere");
    assert((await textOf(page, "h1")).includes("/nowhere"), "it names the path");
});
