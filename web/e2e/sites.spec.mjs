import { expect, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";
import { button, pageWidth } from "./support/page.mjs";

// A node lists its first few hundred requests exactly, and later only a random sample.
test.use({ ownNodes: 1, sites: `${SITE} docs.example.com` });

function rowsOf(page, list) {
    return page.getByRole("region", { name: list, exact: true }).locator("tbody a:first-child");
}

test("the savings come first, and a scraper is three clicks away", async ({ page, node }) => {
    await node.visit("/start", { host: "docs.example.com" });
    await node.visit("/", { times: 21 });
    await node.visit("/search", { times: 17, client: "203.0.113.7", agent: "PriceBot/2.1" });
    await node.visit("/cart", { times: 5 });
    await node.visit("/wp-login.php", { times: 2, client: "192.0.2.66", agent: "" });

    await page.goto("/ui/sites");
    await page.getByRole("link", { name: SITE, exact: true }).click();
    await expect(page.locator("h1")).toContainText(SITE);
    await expect(page.getByTestId("saved")).toHaveText(
        /^The cache saved the origin 20 requests, 20(\.0)? KiB and about .+ of work in the last .+\.$/,
    );
    await expect(page.getByText("not trusted by browsers")).toBeVisible();
    await button(page, "To origin").click();
    await expect(page.getByRole("row", { name: "203.0.113.7" })).toContainText("68 %");
    await page.getByRole("link", { name: "203.0.113.7" }).click();
    await expect(rowsOf(page, "Paths")).toHaveText(["/search"]);
    await expect(rowsOf(page, "User agents")).toHaveText(["PriceBot/2.1"]);
    await page.getByRole("link", { name: /Remove the filter client/ }).click();
    await expect(rowsOf(page, "Paths")).toHaveText(["/search", "/cart", "/wp-login.php", "/"]);
    await page.getByRole("link", { name: "None" }).click();
    await expect(rowsOf(page, "Paths")).toHaveText(["/wp-login.php"]);
    await page.getByRole("link", { name: "Explain /wp-login.php" }).click();
    await expect(page.locator(".chain")).toBeVisible();
});

test("what visitors send is shown as text, and does not widen the page", async ({ page, node }) => {
    const path = `/"><img/src=x/onerror=1>&site=x${"W".repeat(100)}`;
    const agent = `javascript:"><img src=x onerror=1>&site=x#${"W".repeat(100)}`;
    await node.visit("/");
    await node.visit(path, { agent });
    await page.setViewportSize({ width: 320, height: 700 });
    await page.goto("/ui/sites?by=constructor&last=never");
    await page.getByRole("link", { name: agent }).click();
    await expect(rowsOf(page, "Paths")).toHaveText([path]);
    await expect(page.locator("main img")).toHaveCount(0);
    expect(await pageWidth(page)).toBe(320);
});
