import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";
import { button, follow, objectPath, openByLink, pageWidth } from "./support/page.mjs";

const HOSTILE = "<img/src=x/onerror=1>";

test("the page is served with a strict content security policy", async ({ page }) => {
    const response = await page.goto("/ui/");
    expect(response.headers()["content-security-policy"]).toBe(
        "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; object-src 'none'",
    );
    expect(await response.text()).not.toMatch(/<script(?![^>]*src=)|style=|data:/);
});

test("a key with HTML is shown as text", async ({ page, node }) => {
    const key = `https://${SITE}/find?${HOSTILE}`;
    const images = page.locator("main img");
    await page.goto("/ui/events?show=journal&q=onerror");
    await node.visit(`/find?${HOSTILE}`, { times: 5 });
    await expect(page.locator(".event-row").first()).toContainText(HOSTILE);
    await expect(images).toHaveCount(0);

    await follow(page, "/ui/cache");
    await expect(page.getByRole("link", { name: key })).toBeVisible();
    await expect(images).toHaveCount(0);
    await page.getByRole("link", { name: key }).click();
    await expect(page.locator(".chain")).toBeVisible();
    await expect(images).toHaveCount(0);
    await page.goto(objectPath(key));
    await expect(page.locator("h1")).toHaveText(key);
});

test("a link cannot load a recording from another site", async ({ page }) => {
    await page.goto("/ui/?rec=https://example.com/x.ndjson");
    await expect(page.getByText("only be opened from this node or from a file")).toBeVisible();
});

test("a link signs in, and its code leaves the address bar", async ({
    page,
    node,
    allowErrors,
}) => {
    allowErrors(/status of 401/);
    await openByLink(page, node, "/ui/cluster");
    await expect(page).toHaveURL("/ui/cluster");
});

test("a page that has lost its session can sign in and out", async ({
    page,
    node,
    allowErrors,
}) => {
    allowErrors(/status of 401/);
    const dialog = page.getByRole("dialog");
    await page.goto("/ui/");
    await page.evaluate(() => localStorage.clear());
    await page.reload();
    await expect(page.getByText("Not signed in.")).toBeVisible();
    await expectAccessible(page);
    await button(page, "Sign in").click();
    await page.getByLabel("Token").fill("wrong");
    await button(dialog, "Sign in").click();
    await expect(dialog).toContainText("Invalid token.");
    await expectAccessible(page, "dialog[open]");
    await page.getByLabel("Token").fill(node.token);
    await button(dialog, "Sign in").click();
    await expect(page.locator("h1")).toHaveText(/Sites|example\.com/);

    await page.setViewportSize({ width: 360, height: 800 });
    await expect.poll(() => pageWidth(page), "the header fits a phone").toBe(360);
    await page.setViewportSize({ width: 1280, height: 800 });
    await button(page, "Sign out").click();
    await expect(page.locator("h1")).toHaveText("Sign in to NeuroCache");
});
