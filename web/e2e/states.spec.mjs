import { expectAccessible } from "./support/axe.mjs";
import { ALTERED, ANIMATED, expect, relayedTest, test } from "./support/fixtures.mjs";
import { SITE } from "./support/origin.mjs";
import {
    button,
    follow,
    holdEvents,
    objectPath,
    openByLink,
    openWithJournal,
    stopClock,
} from "./support/page.mjs";

test.use(ANIMATED);

relayedTest("loading shows dashes first, then what is awaited", async ({ page, relay }) => {
    relay.hold();
    await stopClock(page);
    await page.goto("/ui/overview");
    await expect(page.locator("h1")).toContainText("— % of page views came from the cache.");
    await expect(page.getByText("Waiting")).toHaveCount(0);
    await page.clock.runFor(2_000);
    await expect(page.locator("h1")).toContainText("Waiting for the node to respond.");
    await page.clock.resume();
    await follow(page, "/ui/cluster");
    await expect(page.getByText("Connecting to the node").first()).toBeVisible();
    await expect(page.locator(".skeleton")).toHaveCount(0);
    await expectAccessible(page);
});

test("a healthy cluster is shown live", async ({ page }) => {
    await page.goto("/ui/overview");
    await expect(page.locator("h1")).toContainText("All origins are up.");
    await expect(page.getByTestId("connection")).toHaveText("Live");
    await expectAccessible(page);
});

test.describe("a new node", () => {
    test.use({ ownNodes: 1 });

    test("shows the first steps, dashes instead of NaN, and that it is alone", async ({ page }) => {
        await page.goto("/ui/");
        await expect(page.getByText("Get your first hit in three steps.")).toBeVisible();
        await expect(page.locator(".first-run .now a")).toHaveAttribute(
            "href",
            new RegExp(`^https?://${SITE}`),
        );
        await expectAccessible(page);
        await button(page, /Skip/).click();
        await expect(page.locator("figcaption b")).toHaveText(["—", "0", "0", "—"]);
        await expectAccessible(page);
        await page.getByRole("link", { name: "Overview" }).click();
        await expect(page.locator("h1")).toHaveText(/No page views yet.*reaches this node/);
        await expect(page.getByRole("main")).not.toContainText(/NaN|0\s%/);
        await expectAccessible(page);
        await page.getByRole("link", { name: "Cache", exact: true }).click();
        await expect(page.getByText("Objects appear here after their first hits.")).toBeVisible();
        await expectAccessible(page);
        await page.getByRole("link", { name: "Cluster", exact: true }).click();
        await expect(page.getByTestId("health")).toHaveText("Single node");
        await expectAccessible(page);
    });
});

test.describe("a node that serves every host", () => {
    // Such a node serves its dashboard on a separate host, which the sign-in link points to.
    test.use({ ownNodes: 1, sites: "*", storageState: { cookies: [], origins: [] } });

    test("names an origin that fails, with what visitors get", async ({
        page,
        cluster,
        node,
        allowErrors,
    }) => {
        allowErrors(/status of 401/);
        const { address } = cluster.origin;
        await node.visit("/", { times: 5 });
        await node.awaitReportedHit();
        await openByLink(page, node, "/ui/overview");
        await node.visit("/");
        await expect(page.locator("h1")).toContainText("All origins are up.");

        cluster.origin.stop();
        await node.visit("/cart", { times: 5 });
        await expect(page.locator("h1")).toContainText(`Origin ${address} failing since`);
        await expect(page.locator("h1")).toContainText(/\d+ failed fetch/);
        await expect(page.getByLabel("Problems")).toContainText(
            `${address} is not responding: connection refused`,
        );
        await expect(page.getByLabel("Failing paths")).toContainText("/cart");
        await expect(page.getByText("Explain a failing URL")).toHaveAttribute("href", /cart$/);
        await expectAccessible(page);
        await page.getByRole("link", { name: `Origin ${address}` }).press("Enter");
        await expect(page.locator("[data-origin]")).toContainText("connection refused since");
        await expectAccessible(page);
        await page.getByRole("navigation").getByRole("link", { name: "Events" }).click();
        await expect(page.locator(".archive")).toContainText(`Origin ${address}`);
    });
});

relayedTest("after an upgrade, the page asks for a reload", ALTERED, async ({ page, relay }) => {
    await openWithJournal(page, "/ui/overview");
    relay.send("snapshot", relay.lastId, { ...relay.snapshot, version: "99.0.0" });
    await expect(page.getByText("The node was upgraded. Reload the page.")).toBeVisible();
    await expectAccessible(page);
});

relayedTest("outdated data shows its age", ALTERED, async ({ page, relay }) => {
    await page.clock.install();
    await openWithJournal(page, "/ui/overview");
    await holdEvents(page, relay);
    await page.clock.setFixedTime(Date.now() + 30_000);
    await expect(page.locator("h1")).toContainText(/Last updated at \d\d:\d\d:\d\d/);
    await follow(page, "/ui/cluster");
    await expect(page.getByRole("main")).toContainText(/outdated: last data \d+\ss ago/);
    await expectAccessible(page);
});

relayedTest(
    "an error in one panel does not affect the others",
    ALTERED,
    async ({ page, relay, allowErrors }) => {
        allowErrors(/Cannot read properties of null/);
        await openWithJournal(page, "/ui/cluster");
        // A slab map without arrays passes validation and fails during rendering.
        const slab = { cells: 4, occ: null, cls: null };
        const nodes = relay.snapshot.nodes.map((node) => ({ ...node, slab }));
        relay.send("snapshot", relay.lastId, { ...relay.snapshot, nodes });
        await expect(page.getByText("Cannot display this panel.")).toBeVisible();
        await expect(page.getByLabel("Nodes table")).toBeVisible();
        await expectAccessible(page);
    },
);

test(
    "an error of the node is shown with details to copy",
    ALTERED,
    async ({ page, allowErrors }) => {
        allowErrors(/status of 500/);
        const json = { error: { code: "Internal", message: "The disk is full." } };
        await page.route(/\/admin\/object/, (route) => route.fulfill({ status: 500, json }));
        await page.goto(objectPath("a"));
        await expect(page.getByText("Cannot load the object.")).toBeVisible();
        await expect(
            page.getByText("The disk is full. The page will retry automatically."),
        ).toBeVisible();
        await expect(button(page, /Copy details/)).toBeVisible();
        await expectAccessible(page);
    },
);
