import { expect, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";

test.describe("on a node of its own", () => {
    test.use({ ownNodes: 1 });

    test("a URL is entered and explained", async ({ page, cluster, node }) => {
        await node.visit("/cart", { times: 3 });
        cluster.origin.isFailing = true;
        await node.visit("/cart");
        cluster.origin.isFailing = false;
        await node.visit("/cart", { times: 3 });

        await page.goto("/ui/explain");
        await page.getByLabel("Is this URL cached, and why?").fill(`https://${SITE}/cart`);
        await page.keyboard.press("Enter");
        await expect(page).toHaveURL(`/ui/explain?url=https%3A%2F%2F${SITE}%2Fcart`);
        await expect(page.locator(".verdict h2")).toHaveText("Not stored");
        await expect(page.getByLabel("Is this URL cached, and why?")).toBeFocused();
        await expect(page.locator(".chain .decides strong")).toHaveText("Set-Cookie");
        await expect(page.locator(".headers .decides dt")).toHaveText("set-cookie");
        await expect(page.getByRole("main")).toContainText("This is correct for a cart");
        await expect(page.getByRole("main")).not.toContainText("preset=generic");
        await expect(page.getByRole("main")).not.toContainText("set-cookie: strip");
        await expect(page.getByTestId("forecast")).toContainText("Not refreshed");
        await expect(page.locator(".requests .error"), "the legend and one request").toHaveCount(2);
    });
});

test("URLs on other pages lead to their explanation", async ({ page }) => {
    await page.goto("/ui/cache");
    await page.getByRole("link", { name: `https://${SITE}/app.js` }).click();
    await expect(page.locator(".chain")).toBeVisible();
    await expect(page).toHaveURL(/\/ui\/explain\?url=/);
    await expect(page.getByRole("main")).toBeFocused();
});

test("the page says what is wrong with a URL", async ({ page, allowErrors }) => {
    allowErrors(/status of 400/);
    await page.goto("/ui/explain?url=/cache/");
    await expect(page.getByRole("main")).toContainText("enter a URL such as");
});
