import { statSync } from "node:fs";
import { join } from "node:path";
import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { siteCard } from "./support/forms.mjs";
import { SITE } from "./support/origin.mjs";
import { button, openByLink, pageWidth } from "./support/page.mjs";

const DOCS = "docs.example.com";

// A node lists its first few hundred requests exactly, and later only a random sample.
test.use({ ownNodes: 1, sites: `${SITE} ${DOCS}` });

function rowsOf(page, list) {
    return page.getByRole("region", { name: list, exact: true }).locator("tbody a:first-child");
}

test("the cached pages come first, and a scraper is three clicks away", async ({ page, node }) => {
    await node.visit("/start", { host: DOCS });
    await node.visit("/", { times: 21 });
    await node.visit("/search", {
        times: 17,
        client: "203.0.113.7",
        agent: "PriceBot/2.1",
    });
    await node.visit("/cart", { times: 5 });
    await node.visit("/wp-login.php", {
        times: 2,
        client: "192.0.2.66",
        agent: "",
    });

    await page.goto("/ui/sites");
    await page.getByRole("link", { name: SITE, exact: true }).click();
    await expect(page.locator("h1")).toContainText(SITE);
    await expect(page.getByTestId("pages")).toContainText("20 of 26 page views");
    await expect(page.getByTestId("pages")).toContainText("Pages such as a cart");
    await expect(page.getByTestId("saved")).toHaveText(
        /^In the last hour, the cache served 20\.0 KiB and saved the origin 20 requests, or about .+ of work\.$/,
    );
    await expect(page.getByTitle("All response bodies")).toHaveText(/^Sent \d+(\.\d)? KiB$/);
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

test("the overview shows one percentage, that of people's page views", async ({ page, node }) => {
    await node.visit("/", { times: 21 });
    await node.visit("/cart", { times: 4 });
    await node.visit("/", { times: 30, agent: "PriceBot/2.1" });

    await page.goto("/ui/overview");
    await expect(page.locator("h1")).toContainText("80 % of page views came from the cache.");
    await expect(page.getByLabel("Came from the cache")).toContainText("20 of 25");
    await expect(page.getByLabel("Top paths")).toContainText("/cart");
    expect((await page.getByRole("main").textContent()).match(/%/g)).toHaveLength(1);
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

/** Locates a site's hit ratio, requests, origin requests and waiting time. */
function figures(page, site) {
    return siteCard(page, site).locator("figcaption b");
}

async function purgeWholeSite(page, site) {
    await button(siteCard(page, site), "Purge…").click();
    await expectAccessible(page, "dialog[open]");
    await button(page, "Continue").click();
    await button(page, "Purge").click();
}

async function isHit(node, host) {
    return /; hit/.test((await node.visit("/page", { host })).headers["cache-status"]);
}

test("the dashboard opens on the sites, whose past survives a crash", async ({
    page,
    cluster,
    node,
    allowErrors,
}) => {
    allowErrors(/status of 401/);
    await node.visit("/page", { times: 10 });
    await node.visit("/search", { times: 2, host: DOCS });
    // A save that is in progress may predate the requests, but the save after it cannot.
    const savedAt = () =>
        statSync(join(node.dataDir, "site-history"), { throwIfNoEntry: false })?.mtimeMs;
    for (let saves = 0; saves < 2; saves++) {
        const before = savedAt();
        await node.visit("/search", { host: DOCS });
        await expect.poll(savedAt).not.toBe(before);
    }
    await cluster.kill(node.id);
    await cluster.restart(node.id);

    await openByLink(page, node, "/ui/");
    const expected = ["90 %", "10", "1", /\d m?s$/];
    await expect(figures(page, SITE)).toHaveText(expected);
    await expect(figures(page, DOCS).first()).toHaveText("0 %");
    await expectAccessible(page);
    await button(page, "30 d").click();
    const chart = siteCard(page, SITE).getByRole("img", {
        name: /^Requests over time/,
    });
    await expect(chart).toContainText("in 12 h");
    await expect(figures(page, SITE)).toHaveText(expected);
    for (let i = 0; i < 3; i++) await chart.press("ArrowLeft");
    await expect(figures(page, SITE)).toHaveText(["—", "0", "0", "—"]);
    await page.setViewportSize({ width: 320, height: 700 });
    await expect.poll(() => pageWidth(page)).toBe(320);
});

test("purging a site leaves the other sites cached", async ({ page, node }) => {
    for (const host of [SITE, DOCS]) await node.visit("/page", { host });
    await page.goto("/ui/sites");
    await purgeWholeSite(page, DOCS);
    await expect(page.getByRole("dialog")).toContainText("Confirmed.");
    expect([await isHit(node, SITE), await isHit(node, DOCS)]).toEqual([true, false]);
});

test.describe("with a wildcard host", () => {
    test.use({ sites: "*.example.com" });

    test("purging the site removes its pages but no uploaded objects", async ({ page, node }) => {
        await node.visit("/page");
        await node.request("/cache/logo", { method: "PUT", body: "x" });
        await page.goto("/ui/sites");
        await purgeWholeSite(page, "*.example.com");
        await expect(page.getByRole("dialog")).toContainText("Confirmed.");
        expect(await isHit(node, SITE)).toBe(false);
        await node.request("/cache/logo");
    });
});

test.describe("in a cluster", () => {
    test.use({ ownNodes: 3, sites: SITE });

    test("counts add up, and a purge is pending until a lost node returns", async ({
        page,
        cluster,
        node,
    }) => {
        for (const each of cluster.nodes) {
            await expect.poll(async () => (await each.json("/health")).checks.raft).toBe("ok");
            await each.visit("/page", { times: 3 });
            await each.visit("/search");
        }
        await page.goto("/ui/sites");
        await expect(figures(page, SITE).nth(1)).toHaveText("12");
        await expect(figures(page, SITE).nth(2)).toHaveText(String(cluster.origin.requests));
        await expect(page.getByTestId("pages")).toContainText("of 12 page views");

        const lost = (await node.leader()) === 3 ? 2 : 3;
        await cluster.kill(lost);
        await expect(page.getByText(`These numbers exclude n${lost}`).first()).toBeVisible();
        await expect(page.getByLabel("Problems")).toContainText(`n${lost}`);
        await expectAccessible(page);
        await purgeWholeSite(page, SITE);
        await expect(page.getByRole("dialog")).toContainText(new RegExp(`Pending: .* n${lost}`));
        await cluster.restart(lost);
        await expect(page.getByRole("dialog")).toContainText("Confirmed.");
    });
});
