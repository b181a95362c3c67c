// Tests what a real browser does on a site with `prefetch: links`.

import { expect } from "@playwright/test";
import { awaitRules, open, release, test } from "./support/linkedSite.mjs";

const PREFETCHED = "navigational-prefetch";
const PRIVATE = { "cache-control": "no-store" };

// The tests share one node.
test.describe.configure({ mode: "default" });

const link = (path) => `<a href="${path}">Next</a>`;
const rulesFor = (path) => JSON.stringify({ prefetch: [{ where: { href_matches: path } }] });
const inline = (rules) => `<script type="speculationrules">${rules}</script>`;

/** Opens a page and presses its link until the prefetch has the given status. */
async function press(page, path, status, ruleSets = 1) {
    const statuses = await open(page, path, ruleSets);
    await page.mouse.down();
    await expect.poll(() => statuses).toContain(status);
}

for (const protocol of ["http/1.1", "h2", "h3"]) {
    test.describe(protocol, () => {
        test.use({ protocol });

        test("a press fetches a page only if it is cached", async ({ page, site }) => {
            const next = site.add("Welcome");
            const start = site.add(link(next), { etag: '"1"' });

            await press(page, start, "Failure");
            expect(site.purposes(next)).toEqual([]);
            expect(await release(page, next)).toMatchObject({ nextHopProtocol: protocol });
            await expect(page.locator("body")).toHaveText("Welcome");

            // This time, the first page is a 304 response.
            await press(page, start, "Ready");
            expect(await release(page, next)).toMatchObject({ deliveryType: PREFETCHED });
            expect(site.purposes(next)).toEqual(["visit"]);
        });
    });
}

test("a strict content security policy and a base URL do no harm", async ({
    page,
    site,
    baseURL,
}) => {
    const errors = [];
    page.on("console", (message) => errors.push(message.text()));
    const next = site.add("Welcome");
    await page.goto(next);
    const html = `<base href="https://example.invalid/">${link(baseURL + next)}`;

    await press(page, site.add(html, { "content-security-policy": "default-src 'none'" }), "Ready");

    expect(await release(page, next)).toMatchObject({ deliveryType: PREFETCHED });
    expect(errors.filter((text) => /policy/i.test(text))).toEqual([]);
});

test("only a click signs a visitor out", async ({ page, site }) => {
    const logout = site.add("Goodbye", PRIVATE, "/off/");
    const html = `<script>document.cookie = "session=1"</script>${link(logout)}`;

    await press(page, site.add(html), "Failure");
    expect(site.purposes(logout)).toEqual([]);

    await release(page, logout);
    expect(site.purposes(logout)).toEqual(["visit"]);
});

async function installWorker(page, site, request) {
    const script = `onfetch = (event) => event.respondWith(fetch(${request}))`;
    await page.evaluate(
        async (url) => {
            await navigator.serviceWorker.register(url);
            await navigator.serviceWorker.ready;
        },
        site.add(script, { "content-type": "text/javascript" }),
    );
}

test("a service worker that passes a press on keeps its tag", async ({ page, site }) => {
    const logout = site.add("Goodbye", PRIVATE);
    const statuses = await open(page, site.add(link(logout)));
    await installWorker(page, site, "event.request");

    await page.mouse.down();
    await expect.poll(() => statuses).toContain("Failure");

    expect(await release(page, logout)).toMatchObject({ responseStatus: 200 });
    expect(site.purposes(logout)).toEqual(["visit"]);
});

test("a service worker that would drop the tag gets no rules", async ({ page, site }) => {
    await page.goto(site.add("Home"));
    await installWorker(page, site, "event.request.url");

    const response = await page.goto(site.add("Welcome"));

    expect(response.headers()).not.toHaveProperty("speculation-rules");
});

test("a prefetched page prefetches its own links", async ({ page, site }) => {
    const next = site.add(link("/uncached"));
    await page.request.get(next);
    await press(page, site.add(link(next)), "Ready");
    await release(page, next);

    await awaitRules(page, 1);
});

test("the application's header works as usual", async ({ page, site }) => {
    const next = site.add("Welcome", PRIVATE);
    const rules = site.add(rulesFor(next), { "content-type": "application/speculationrules+json" });

    await press(page, site.add(link(next), { "speculation-rules": `"${rules}"` }), "Ready");

    expect(site.purposes(next)).toEqual(["prefetch"]);
});

test("the application's inline rules work as usual", async ({ page, site }) => {
    const next = site.add("Welcome", PRIVATE);

    await press(page, site.add(link(next) + inline(rulesFor(next))), "Ready", 2);

    expect(site.purposes(next)).toEqual(["prefetch"]);
});

test("a link that the inline rules leave out is not prefetched", async ({ page, site }) => {
    const next = site.add("Welcome");
    await page.goto(next);

    const statuses = await open(page, site.add(link(next) + inline(rulesFor("/other"))), 2);
    await page.mouse.down();

    expect((await release(page, next)).deliveryType).not.toBe(PREFETCHED);
    expect(statuses).toEqual([]);
});
