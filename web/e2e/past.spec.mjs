// A node cannot produce a week of history on demand, so these tests stub the page's requests for
// historical data. Live data comes from real nodes.

import { expectAccessible } from "./support/axe.mjs";
import { ALTERED, expect, test } from "./support/fixtures.mjs";
import { button } from "./support/page.mjs";

const ORIGIN = "http://app.example.com:9000";
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const NOW = Math.floor(Date.now() / MINUTE) * MINUTE;
const WEEK = Array.from({ length: 168 * 60 }, (_, i) => NOW - 168 * HOUR + i * MINUTE);

function entry(id, kind, since, text) {
    const defaults = { open: false, severity: "", note: "", count: 0, errors: 0, nodes: [1] };
    return { ...defaults, id, kind, since, until: since, text };
}

const OUTAGE = {
    ...entry(`origin-failing:${ORIGIN}`, "incident", NOW - 9 * HOUR, "An origin does not respond"),
    until: NOW - 9 * HOUR + 10 * MINUTE,
    severity: "error",
    count: 9000,
    errors: 9000,
    nodes: [1, 2, 3],
};

const ARCHIVE = [
    ...WEEK.slice(-200, -20).map((t) => entry(`purge:${t}`, "purge", t, `Purged tag t${t}`)),
    OUTAGE,
    entry("deploy:1", "deploy", OUTAGE.since - 2 * MINUTE, "Deployed <img src=x onerror=1>"),
    entry("leader:4", "leader", NOW - 100 * HOUR, "n1 became leader"),
];

function queryOf(request) {
    return Object.fromEntries(new URL(request.url()).searchParams);
}

/** Serves these entries, and a week of 30 requests/s, half of which fail during the outage. */
async function servePast(page, archive = ARCHIVE) {
    await page.route(/\/metrics\/history/, (route) => {
        const { from, to } = queryOf(route.request());
        const times = WEEK.filter((t) => t + MINUTE > Number(from) && t <= Number(to));
        const errors = (t) => (t >= OUTAGE.since && t < OUTAGE.until ? 300 : 0);
        const nodes = [1, 2, 3].map((node) => ({
            node,
            points: times.map((t) => [t / 1000, 600 - errors(t), errors(t)]),
            origins: [{ origin: ORIGIN, points: times.map((t) => [t / 1000, 300, errors(t)]) }],
        }));
        const columns = ["outcomes.hit", "outcomes.error"];
        return route.fulfill({ json: { step: 60, columns, nodes } });
    });
    await page.route(/\/admin\/past/, (route) => {
        const incidents = archive
            .filter(({ kind }) => kind === "incident")
            .map((each) => ({ ...each, node: 1, message: each.text, hint: "", series: [] }));
        return route.fulfill({ json: { incidents, downtimes: [] } });
    });
    await page.route(/\/admin\/events/, (route) => {
        const { kinds, from = 0, to = NOW, limit = 100 } = queryOf(route.request());
        const found = archive
            .filter(({ kind }) => !kinds || kinds.includes(kind))
            .filter(({ since, until }) => since <= Number(to) && until >= Number(from))
            .sort((a, b) => b.since - a.since);
        const events = found.slice(0, Number(limit));
        return route.fulfill({ json: { events, more: found.length > events.length } });
    });
}

test("the events lead to the picture of last night", ALTERED, async ({ page }) => {
    const deployment = page.getByRole("main").getByText("Deployed <img");
    await servePast(page);
    await page.goto("/ui/events");
    await button(page, "Load older").click();
    await expect(deployment).toBeVisible();
    await expect(page.locator("main img")).toHaveCount(0);
    await button(page, "Incidents").click();
    await expect(deployment).toBeHidden();
    await expectAccessible(page);
    await button(page, /for 10 min, visitors got 9,000 errors/).click();
    await expect(page.locator("h1")).toContainText("30 req/s, 50 % from cache.");
    await expect(page.locator("h1")).toContainText("Origin app.example.com:9000 failing since");
    await button(page, "Back to live").click();
    await expect(page.getByTestId("past")).toBeHidden();
});

test("the slider reaches back seven days", ALTERED, async ({ page }) => {
    await servePast(page);
    await page.goto("/ui/overview");
    await button(page, "Show the timeline").click();
    await page.getByLabel("Timeline range").selectOption("7 d");
    await expect(page.locator(".time-mark.down", { hasText: OUTAGE.text })).toBeAttached();
    const { width } = await page.locator(".track").boundingBox();
    await page.locator(".track").click({ position: { x: width / 10, y: 20 } });
    await expect(page.locator("h1")).toContainText("30 req/s, 100 % from cache.");
    await expect(page.getByTestId("past")).toContainText("6 d ago");
});

test("the time range is in the URL, and the chart reaches back", ALTERED, async ({ page }) => {
    await servePast(page, [entry("deploy:7", "deploy", NOW - 3 * HOUR, "Deployed 7")]);
    await page.goto("/ui/overview");
    await page.getByLabel("Time range").selectOption("6h");
    await expect(page).toHaveURL(/w=6h/);
    await expect(
        page.locator(".flag", { hasText: "Deployed 7" }).locator(".deploy"),
    ).toBeAttached();
    const line = page.locator(".layer-top").first();
    await expect.poll(() => line.evaluate((path) => path.getBBox().width)).toBeGreaterThan(500);
});

test("the cluster of the past has a term, but no log indexes", ALTERED, async ({ page }) => {
    await servePast(page);
    await page.goto(`/ui/cluster?t=${OUTAGE.since}`);
    const row = page.getByLabel("Nodes table").getByRole("row", { name: "n1" });
    await expect(row.locator("td:nth-of-type(-n+5)")).toHaveText(["leader", "4", "—", "—", "—"]);
    await expect(page.locator('[data-node="1"]')).not.toContainText("· 0");
});

test("a link to a time without history says so", async ({ page }) => {
    await page.goto(`/ui/overview?t=${NOW - 200 * HOUR}`);
    await expect(page.getByTestId("past")).toContainText(
        "n1 has no history for that time. The history is kept for 7 days.",
    );
    await expect(page.getByLabel("Problems")).toContainText("No data is available for this time.");
});

test("a page load limits each request for the past", ALTERED, async ({ page }) => {
    const requests = [];
    page.on("request", (request) => requests.push(request));
    await servePast(page);
    await page.goto("/ui/overview?w=7d");
    await expect(page.locator(".flag.bad", { hasText: OUTAGE.text })).toBeAttached();
    for (const [path, sizeOf, most] of [
        ["/wire/history", ({ bytes }) => Number(bytes), 100_000],
        ["/metrics/history", ({ from, to, step }) => (to - from) / 1000 / step, 200],
        ["/admin/events", ({ limit }) => Number(limit), 40],
    ]) {
        const sent = () => requests.filter((request) => request.url().includes(path));
        await expect.poll(() => sent().length, path).toBeGreaterThan(0);
        for (const request of sent()) {
            expect(sizeOf(queryOf(request)), request.url()).toBeLessThanOrEqual(most);
        }
    }
});

test("a later event does not hide the flag of an outage", ALTERED, async ({ page }) => {
    const later = entry("deploy:2", "deploy", OUTAGE.since + MINUTE, "Deployed 2");
    const earlier = entry("deploy:1", "deploy", NOW - 100 * HOUR, "Deployed 1");
    await servePast(page, [OUTAGE, later, earlier]);
    await page.goto("/ui/overview?w=7d");
    await expect(page.locator(".flag", { hasText: "Deployed 1" })).toBeAttached();
    await expect(page.locator(".flag.bad", { hasText: OUTAGE.text })).toBeAttached();
});
