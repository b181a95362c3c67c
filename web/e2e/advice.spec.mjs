import { expect, test } from "./support/fixtures.mjs";
import { applyAndClose } from "./support/forms.mjs";
import { SITE } from "./support/origin.mjs";
import { button, capture, follow } from "./support/page.mjs";

const GUEST = { more: { "accept-language": "en" } };

test.use({ ownNodes: 1, sites: "" });

async function cacheStatus(node, path, options) {
    return (await node.visit(path, { ...GUEST, ...options })).headers["cache-status"];
}

test("advice is as narrow as its cause, brings hits, and then goes away", async ({
    page,
    cluster: { origin },
    node,
}) => {
    const line = page.locator(".answer .line code");
    const explain = (path) => follow(page, `/ui/explain?url=https://${SITE}${path}`);
    const expectSolved = async (path) => {
        await expect.poll(() => cacheStatus(node, path)).toContain("; hit");
        await node.visit(path, { ...GUEST, times: 6 });
        await expect(page.locator(".verdict h2")).toHaveText("Served from cache");
        await expect(line).toHaveCount(0);
    };
    Object.assign(origin.pages, {
        "/stock": [200, { "cache-control": "private, no-store" }],
        "/plain": [200, {}],
        "/news": [200, { "cache-control": "max-age=600", "set-cookie": "lang=en" }],
    });
    await node.applyConfig(origin.configFor([SITE]), 0);
    await page.goto("/ui/explain");
    const meet = async (path) => {
        for (const each of ["/", "/a", "/b", "/c", "/stock", path]) {
            await node.visit(each, { ...GUEST, times: 3 });
        }
        await explain(path);
    };

    await test.step("a page without a lifetime", async () => {
        await meet("/plain");
        await expect(line).toContainText("--path=/plain");
        await expect(page.getByRole("main")).not.toContainText("preset=generic");
        await node.run(await line.textContent());
        await expectSolved("/plain");
    });

    await test.step("a header that the origin has to send", async () => {
        await meet("/search");
        await expect(line).toContainText("Cache-Control: ");
        const [name, value] = (await line.textContent()).split(": ");
        origin.pages["/search"] = [200, { "cache-control": "no-store", [name]: value }];
        await expectSolved("/search");
    });

    await test.step("a language cookie", async () => {
        await meet("/news");
        await expect(line).toContainText("key-cookies+=lang");
        await node.run(await line.textContent());
        await expectSolved("/news");
    });

    const before = origin.requests;
    expect(await cacheStatus(node, "/stock", { times: 4 })).not.toContain("; hit");
    expect(origin.requests - before, "requests for the private page").toBe(4);
});

test("the guide's command and buttons bring a wiki with sessions and queries to a hit", async ({
    page,
    cluster: { origin },
    node,
}) => {
    const obstacle = page.getByTestId("obstacle");
    const visit = async () => node.run(await page.locator(".now .command code").textContent());
    const apply = async (label) => {
        await button(obstacle, label).click();
        await applyAndClose(page);
        await expect(obstacle).toBeHidden();
    };
    const session = {
        "cache-control": "no-store",
        get "set-cookie"() {
            return `session=${crypto.randomUUID()}`;
        },
    };
    origin.pages["/"] = [302, { location: "/wiki.php?id=start" }];
    origin.pages["/wiki.php?id=start"] = [200, session];
    // No DNS server knows this host.
    const site = `wiki.example: { origin: "${origin.address}", http: serve }`;
    await node.applyConfig(`listen: [{ http: "127.0.0.1:0" }]\nsites: { ${site} }\n`, 0);
    await page.goto("/ui/");
    await expect(page.locator(".now h2")).toHaveText("Send a request");
    await capture(page, "request");

    await visit();
    await apply("Cache pages for guests");
    await visit();
    await expect(obstacle).toContainText("Pages have a query in their URL");
    await capture(page, "query");
    await apply("Cache pages with this query");
    expect(await node.config()).toMatch(/\/wiki\.php.*prefetch-query/s);
    await visit();
    await visit();
    expect(await visit()).toContain("; hit");
    await expect(page.locator("h1")).toContainText("That was a hit.");
});
