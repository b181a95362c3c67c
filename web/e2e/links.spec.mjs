import { ANIMATED, expect, test } from "./support/fixtures.mjs";
import { button } from "./support/page.mjs";
import { SCREENS } from "./support/screens.mjs";

test.use(ANIMATED);

for (const { name, path, content } of SCREENS) {
    test(`the screen "${name}" loads directly`, async ({ page }) => {
        await page.goto(path);
        await expect(page.locator(content).first()).toBeVisible();
        await expect(page.locator("h1")).toHaveCount(1);
    });
}

test("filters are in the URL, and Back removes them", async ({ page, node }) => {
    const types = page.locator(".event-row .type");
    const others = types.filter({ hasNotText: /append|commit|vote|election|leader|snap/ });
    await page.goto("/ui/events?show=journal");
    await expect(others.first()).toBeVisible();
    await button(page, "raft").click();
    await expect(page).toHaveURL(/type=raft/);
    await expect(types.first()).toBeVisible();
    await expect(others).toHaveCount(0);
    await page.goBack();
    await expect(page).not.toHaveURL(/type=/);

    await node.post("/admin/annotations", { text: "Deployed the needle" });
    await page.locator("[data-filter]").fill("needle");
    await expect(page.locator(".event-row").first()).toContainText("Deployed the needle");
    await expect(page.locator(".event-row", { hasNotText: "needle" })).toHaveCount(0);
    await expect(page).toHaveURL(/q=needle/);
});

test("the search and the theme are in the URL", async ({ page }) => {
    await page.goto("/ui/cache");
    await page.getByLabel("Search URLs").fill("/img/*.webp");
    await expect(page).toHaveURL(/q=%2Fimg/);
    await expect(page.locator(".urls tbody th")).toHaveText(Array(4).fill(/\.webp$/));
    await page.getByLabel("Search URLs").fill("/shoes");
    await expect(page.getByText("No stored object was found for “/shoes”.")).toBeVisible();
    await button(page, /Switch to light/).click();
    await expect(page).toHaveURL(/theme=light/);
    await expect(page.locator("html")).toHaveAttribute("data-theme", "light");
    await page.getByRole("link", { name: "Events" }).click();
    await expect(page).toHaveURL("/ui/events?theme=light");
});

test("the selected node is in the URL, and Esc clears it", async ({ page }) => {
    await page.goto("/ui/cluster");
    await page.locator('[data-node="3"]').click();
    await expect(page).toHaveURL(/node=n3/);
    await page.locator('[data-node="3"]').press("Escape");
    await expect(page).not.toHaveURL(/node=/);
});

test("an unknown path shows an error", async ({ page }) => {
    await page.goto("/ui/nowhere");
    await expect(page.locator("h1")).toHaveText("Page not found: /nowhere");
});
