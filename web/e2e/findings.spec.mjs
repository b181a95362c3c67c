import { execFileSync } from "node:child_process";
import { expectAccessible } from "./support/axe.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";
import { button, drawn, stopClock } from "./support/page.mjs";

const SCRAPER = { client: "203.0.113.7", agent: "<img src=x onerror=alert(1)>" };
const FINDING = `% of origin requests for ${SITE} come from ${SCRAPER.client}`;

test.use({ ownNodes: 1, sites: "" });

// The dashboard can apply changes only if the node does not take its configuration from a file.
test.beforeEach(async ({ cluster, node, sites }) => {
    if (sites === "") await node.applyConfig(cluster.origin.configFor([SITE]), 0);
});

/** Lets a scraper send requests until the node reports it. */
async function scrape(node) {
    await node.visit("/", { times: 5 });
    await node.visit("/search", { ...SCRAPER, times: 250 });
    await expect.poll(async () => (await node.json("/admin/findings")).findings).toHaveLength(1);
    await node.awaitReportedHit();
}

test("the overview names a scraper, blocks it and undoes that", async ({ page, node }) => {
    const dialog = page.getByRole("dialog");
    const original = await node.config();
    await scrape(node);
    await page.goto("/ui/overview");
    await expect(page.locator(".findings h3")).toContainText(FINDING);
    await expect(page.locator(".findings p"), "markup is text").toContainText(SCRAPER.agent);
    await expect(page.getByRole("main")).not.toContainText("Nothing needs your attention");

    await button(page, "Block").click();
    await expect(dialog.locator("ins")).toContainText([SCRAPER.client]);
    await expect(dialog).toContainText("gets 403");
    expect(await node.config(), "a preview changes nothing").toBe(original);
    await button(page, "Apply").click();
    await expect(dialog).toContainText("Applied. All nodes use version 2.");
    expect((await node.visit("/", SCRAPER)).statusCode).toBe(403);
    await expectAccessible(page, "dialog[open]");

    await button(page, "Undo").click();
    await expect(dialog).toContainText("Undone. All nodes use version 3.");
    expect(await node.config()).toBe(original);
    await button(page, "Close").click();
    await expect(page.locator(".findings h3")).toContainText(FINDING);
    await expectAccessible(page, ".findings");
    await button(page, "Hide").click();
    await expect(button(page, "Show 1 hidden finding")).toBeVisible();
    await expect(page.getByRole("main")).not.toContainText("Nothing needs your attention");
});

test("the overview offers a limit for a flooded origin, and then shows who waits", async ({
    page,
    node,
}) => {
    let sent = 0;
    const flood = setInterval(() => {
        const client = `10.0.${++sent >> 8}.${sent & 255}`;
        // The requests that are still waiting fail when the node stops.
        node.visit(`/history/${sent}`, { client, agent: "scraper/1.0" }).catch(() => {});
    }, 40);
    try {
        await page.goto("/ui/overview");
        const overloaded = page.locator(".problem", { hasText: "more requests than it can serve" });
        await overloaded.getByRole("button", { name: /^Limit to \d+ requests$/ }).click();
        await expect(page.getByRole("dialog").locator("ins")).toContainText(["max-requests"]);
        await button(page, "Apply").click();

        await expect(overloaded).toHaveCount(0);
        await expect(button(page, "Undo"), "the dialog outlasts its problem").toBeVisible();
        await expect(
            page.locator(".problem", { hasText: "has reached max-requests" }),
        ).toContainText(/mostly "scraper" \(.*\d+ waiting/);
    } finally {
        clearInterval(flood);
    }
});

for (const screen of ["overview", "sites"]) {
    test(`a button on the ${screen} page removes the largest obstacle`, async ({ page, node }) => {
        const obstacle = "The application does not mark its pages as cacheable";
        await node.visit("/site.css", { times: 2 });
        await node.visit("/search", { times: 5 });
        await node.awaitReportedHit();
        await page.goto(`/ui/${screen}`);
        await expect(page.getByRole("main")).toContainText(obstacle);

        await button(page, "Cache pages for guests").click();
        await expect(page.getByRole("dialog")).toContainText("neuroctl site set preset=generic");
        await expect(page.getByRole("dialog")).toContainText("overrides private and no-store");
        await button(page, "Apply").click();
        await expect(page.getByRole("dialog")).toContainText("Applied.");
        await button(page, "Close").click();

        await expect(page.getByRole("main")).not.toContainText(obstacle);
        const response = await node.visit("/search", { times: 3 });
        expect(response.headers["cache-status"]).toContain("; hit");
    });
}

test("the sites page shows the saved bytes, and offers to convert images", async ({
    page,
    cluster,
    node,
}) => {
    const saved = page.getByTestId("saved-bytes");
    cluster.origin.bodyBytes = 300 << 10;
    await node.visit("/site.css", { more: { "accept-encoding": "gzip" } });
    await node.visit("/photo.png", { more: { accept: "image/avif", "sec-fetch-dest": "image" } });
    await page.goto("/ui/sites");
    await expect(saved).toContainText(/Compression29\d\sKiB/);
    await expect(saved).toContainText(/lossy.*neuroctl site set images=on/);
    await expectAccessible(page, ".saved-bytes");

    await button(page, "Convert images").click();
    await button(page, "Apply").click();
    await expect(page.getByRole("dialog")).toContainText("Applied.");
    await button(page, "Close").click();
    await expect(saved).not.toContainText("lossy");
});

test("a fix does not overwrite a change made since its preview", async ({
    page,
    node,
    allowErrors,
}) => {
    allowErrors(/status of 412/);
    await scrape(node);
    await page.goto(`/ui/sites?site=${SITE}`);
    await expect(page.locator(".findings h3")).toContainText(FINDING);
    await button(page, "Block").click();
    await expect(button(page, "Apply")).toBeEnabled();
    const ofColleague = `${await node.config()}    ttl: 5m\n`;
    await node.applyConfig(ofColleague, 1);
    await button(page, "Apply").click();
    await expect(page.getByRole("dialog")).toContainText("Another version has been applied since");
    expect(await node.config()).toBe(ofColleague);
});

test("a lifetime and a new site are previewed, applied and undone", async ({ page, node }) => {
    const apply = async (version) => {
        await button(page, "Apply").click();
        await expect(page.getByRole("dialog")).toContainText(`All nodes use version ${version}.`);
        await button(page, "Close").click();
        return node.config();
    };
    await page.clock.install();
    await page.goto(`/ui/sites?site=${SITE}`);
    await button(page, "Change a lifetime").click();
    await page.getByLabel("Paths (leave empty").fill("/img/**");
    await page.getByLabel("Lifetime", { exact: true }).fill("1 h");
    await expectAccessible(page, "dialog[open]");
    await button(page, "Show the change").click();
    const first = await apply(2);
    expect(first).toMatch(/\/img\/\*\*.*min-ttl: "?1h/s);

    // From here on the page does not poll, as if the operator were faster than its next request.
    await expect(button(page, "Restore a version")).toBeVisible();
    await stopClock(page);
    await button(page, "Add a site").click();
    await page.getByLabel("Host name").fill("blog.example.com");
    await page.getByLabel("Origin server").fill("3000");
    await page.getByLabel("HTTPS").selectOption("own");
    await button(page, "Show the change").click();
    expect(await apply(3)).toMatch(/blog\.example\.com.*3000/s);

    await button(page, "Restore a version").click();
    await button(page, "Show the change").click();
    await expect(page.getByRole("dialog")).toContainText("Restore version 2");
    expect(await apply(4)).toBe(first);
});

test("the first configuration cannot be undone", async ({ page }) => {
    const history = page.waitForResponse("/admin/config/history");
    await page.goto("/ui/sites");
    expect((await (await history).json()).versions).toHaveLength(1);
    await expect(button(page, "Add a site")).toBeVisible();
    await drawn(page);
    await expect(button(page, "Restore a version")).toHaveCount(0);
});

test.describe("on a node with a local origins.yaml", () => {
    test.use({ sites: SITE });

    test("a fix is a patch", async ({ page, cluster, node }) => {
        await scrape(node);
        await page.goto(`/ui/sites?site=${SITE}`);
        await button(page, "Block").click();
        const download = page.waitForEvent("download");
        await button(page, "Download the patch").click();
        await expect(button(page, "Apply")).toBeHidden();
        execFileSync("patch", [cluster.originsFile, await (await download).path()]);
        await node.post("/admin/reload");
        await expectAccessible(page, "dialog[open]");
        expect((await node.visit("/", SCRAPER)).statusCode).toBe(403);
    });
});
