import { assertEqual, eventually, open, test, textOf } from "./harness.mjs";
import { REQUESTS, traffic } from "./serverTraffic.mjs";

async function expectRows(page, list, wanted) {
    const rows = page.locator(`[aria-label="${list}"] tbody a:first-child`);
    await eventually(
        `${list} are ${wanted}`,
        async () => String(await rows.allTextContents()) === String(wanted),
    );
}

test("site: the savings come first, and a scraper is three clicks away", {
    fixture: "short",
}, async ({ page, server }) => {
    await open(page, server, "/sites");
    await page.getByRole("link", { name: "shop.example", exact: true }).click();
    await page.waitForSelector("h1 >> text=shop.example");
    assertEqual(
        await textOf(page, "[data-testid=saved]"),
        "The cache saved the origin 84,500 requests, 1.7 GiB and about 1 h 7 min of work in the last 57 min.",
    );
    await page.waitForSelector("dd >> text=expires in 61 days");
    await page.getByRole("button", { name: "To origin" }).click();
    await page.waitForSelector("tr:has-text('203.0.113.7') >> text=68 %");
    await page.getByRole("link", { name: "203.0.113.7" }).click();
    await expectRows(page, "Paths", ["/search"]);
    await expectRows(page, "User agents", ["PriceBot/2.1"]);
    await page.getByRole("link", { name: /Remove the filter client/ }).click();
    await expectRows(page, "Paths", ["/search", "/cart", "/", "/wp-login.php"]);
    await page.getByRole("link", { name: "None" }).click();
    await expectRows(page, "Paths", ["/wp-login.php"]);
    await page.getByRole("link", { name: "Explain /wp-login.php" }).click();
    await page.waitForSelector(".chain");
});

test("site: what visitors send is shown as text, and does not widen the page", {
    fixture: "short",
}, async ({ page, server }) => {
    const hostile = `"><img src=x onerror=1>&site=x#${"W".repeat(170)}`;
    const requests = [
        ...REQUESTS,
        { ...REQUESTS[0], url: `https://shop.example/${hostile}`, agent: `javascript:${hostile}` },
    ];
    server.traffic = (query, now) => traffic(requests, query, now);
    await page.setViewportSize({ width: 320, height: 700 });
    await open(page, server, "/sites?by=constructor&last=never");
    await page.getByRole("link", { name: `javascript:${hostile}` }).click();
    await expectRows(page, "Paths", [`/${hostile}`]);
    assertEqual(await page.locator("main img").count(), 0, "no image element");
    assertEqual(await page.evaluate(() => document.documentElement.scrollWidth), 320, "the width");
});
