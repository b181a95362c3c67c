import { assert, assertEqual, eventually, open, test, textOf } from "./harness.mjs";

test("explain: a URL is entered and explained", { fixture: "short" }, async ({ page, server }) => {
    await open(page, server, "/explain");
    await page.getByLabel("Why is this URL cached, or not?").fill("https://shop.example/cart");
    await page.keyboard.press("Enter");
    await page.waitForSelector(".chain");
    assert(page.url().includes("url=https%3A%2F%2Fshop.example%2Fcart"), "the URL is in the link");
    assertEqual(await textOf(page, ".verdict h2"), "Not stored");
    assertEqual(await textOf(page, ".chain .decides strong"), "Set-Cookie");
    assertEqual(await textOf(page, ".headers .decides dt"), "set-cookie");
    assertEqual(
        await textOf(page, ".line code"),
        '- { path: "/cart", set-cookie: strip, pass-cookies: none }',
    );
    assert(
        (await textOf(page, "[data-testid=forecast] strong")).startsWith("Not refreshed"),
        "the decision",
    );
    assertEqual(await page.locator(".requests .error").count(), 2, "the legend and one request");
});

test("explain: URLs of other pages lead there", { fixture: "short" }, async ({ page, server }) => {
    await open(page, server, "/cache");
    await page.locator(".urls tbody a").first().click();
    await page.waitForSelector(".chain");
    assert(page.url().includes("/ui/explain?url="), page.url());
});

test("explain: says what is wrong with a URL", {
    fixture: "short",
    mayLog: /400/,
}, async ({ page, server }) => {
    await open(page, server, "/explain?url=word");
    await eventually("the node's message", async () =>
        (await textOf(page, "main")).includes("enter a URL such as"),
    );
});
