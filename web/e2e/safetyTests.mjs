import { assert, assertEqual, open, test } from "./harness.mjs";
import { SECURITY_HEADERS } from "./server.mjs";

const HOSTILE = "<img src=x onerror=1>";

// The harness checks after every test that there were no CSP violations and no requests to other hosts.
test("safety: the page is served with a strict CSP", { fixture: "short" }, async ({
    page,
    server,
}) => {
    const response = await page.goto(`${server.url}/ui/`);
    const policy = response.headers()["content-security-policy"];
    assertEqual(policy, SECURITY_HEADERS["content-security-policy"], "the policy");
    const html = await response.text();
    assert(!/<script(?![^>]*src=)|style=|data:/.test(html), "nothing inline");
});

test("safety: a key with HTML is shown as text", { fixture: "hostile" }, async ({
    page,
    server,
}) => {
    await open(page, server, "/cache");
    await page.waitForSelector(`tbody th >> text=${HOSTILE}`);
    assertEqual(await page.locator("main img").count(), 0, "no image element in the table");
    await page.getByRole("link", { name: HOSTILE }).click();
    await page.waitForSelector("h1 >> text=Why is this URL cached, or not?");
    assertEqual(await page.locator("main img").count(), 0, "no image element in the answer");
    await open(page, server, `/cache/key/${encodeURIComponent(HOSTILE)}`);
    await page.waitForSelector(`h1 >> text=${HOSTILE}`);
    await page.goto(`${server.url}/ui/events?show=journal&q=onerror`);
    await page.waitForSelector(".event-row");
    assertEqual(await page.locator("main img").count(), 0, "no image element in the list");
});

test("safety: a link cannot load a recording from another site", {
    fixture: "short",
}, async ({ page, server }) => {
    await open(page, server, "/?rec=https://evil.example/x.ndjson");
    await page.waitForSelector("text=only from this node or from a file");
});
