import { inBothThemes } from "./axe.mjs";
import { assert, assertEqual, eventually, open, test, textOf } from "./harness.mjs";

const ORIGIN = "http://10.0.0.21:9000";
const HOUR = 3_600;

/** Gives the node a week of 30 requests/s, and an outage of ten minutes nine hours ago. */
function lastNight(server) {
    const now = Math.floor(server.journal.at(-1).t / 60_000) * 60;
    const [from, to] = [now - 9 * HOUR, now - 9 * HOUR + 600];
    const times = Array.from({ length: 168 * 60 }, (_, i) => now - 168 * HOUR + 60 * i);
    const isOut = (t) => t >= from && t < to;
    server.past = {
        step: 60,
        columns: ["outcomes.hit", "outcomes.error"],
        nodes: [1, 2, 3].map((node) => ({
            node,
            points: times.map((t) => (isOut(t) ? [t, 300, 300] : [t, 600, 0])),
            origins: [{ origin: ORIGIN, points: times.map((t) => [t, 300, isOut(t) ? 300 : 0]) }],
        })),
    };
    const entry = (id, kind, since, text) => ({
        ...{ id, kind, since: since * 1000, until: since * 1000, open: false, severity: "" },
        ...{ text, note: "", count: 0, errors: 0, nodes: [1] },
    });
    const text = "Origin 10.0.0.21:9000 does not respond: connection refused.";
    server.archive = [
        ...times.slice(-200, -20).map((t) => entry(`purge:${t}`, "purge", t, `Purged tag t${t}`)),
        {
            ...entry(`origin-failing:${ORIGIN}`, "incident", from, text),
            ...{ until: to * 1000, severity: "error", count: 9000, errors: 9000, nodes: [1, 2, 3] },
        },
        entry("deploy:1", "deploy", from - 120, "Deployed <img src=x onerror=1>"),
        entry("leader:4", "leader", now - 100 * HOUR, "n1 became leader"),
    ];
    return { from: from * 1000, now: now * 1000 };
}

test("past: the events lead to the picture of last night", { fixture: "short" }, async ({
    page,
    server,
}) => {
    lastNight(server);
    await open(page, server, "/events");
    await page.getByRole("button", { name: "Load older" }).click();
    await page.waitForSelector("text=Deployed <img");
    assertEqual(await page.locator("main img").count(), 0, "no image element");
    await page.getByRole("button", { name: "Incidents" }).click();
    await page.waitForSelector("text=Deployed <img", { state: "detached" });
    await inBothThemes(page, "the archive");
    await page.getByRole("button", { name: /for 10 min, visitors got 9,000 errors/ }).click();
    await page.waitForSelector("h1 >> text=30 req/s, 50 % from cache.");
    await page.waitForSelector("h1 >> text=Origin 10.0.0.21:9000 failing since");
    await page.getByRole("button", { name: "Back to live" }).click();
    await page.waitForSelector('[data-testid="past"]', { state: "detached" });
});

test("past: the slider reaches back seven days", { fixture: "short" }, async ({ page, server }) => {
    lastNight(server);
    await open(page, server);
    await page.getByRole("button", { name: "Show the timeline" }).click();
    await page.getByLabel("Range of the timeline").selectOption("7 d");
    await page.waitForSelector(".time-mark.down", { state: "attached" });
    const { width } = await page.locator(".track").boundingBox();
    await page.locator(".track").click({ position: { x: width / 10, y: 20 } });
    await page.waitForSelector("h1 >> text=30 req/s, 100 % from cache.");
    assert((await textOf(page, '[data-testid="past"]')).includes("6 d ago"), "six days ago");
});

test("past: the cluster has no log indexes", { fixture: "short" }, async ({ page, server }) => {
    const { from } = lastNight(server);
    await open(page, server, `/cluster?t=${from}`);
    const cells = page.locator('[aria-label="Members table"] tbody tr:first-child td');
    await eventually("term 4, and dashes", async () =>
        /^leader,4,\D,\D,\D,/.test(String(await cells.allTextContents())),
    );
    assert(!(await textOf(page, '[data-node="1"]')).includes("· 0"), "nor has the graph");
});

test("past: a link to a time without history says so", { fixture: "short" }, async ({
    page,
    server,
}) => {
    const { now } = lastNight(server);
    await open(page, server, `/?t=${now - 200 * HOUR * 1000}`);
    await page.waitForSelector('[data-testid="past"] >> text=n1 has no history of that moment');
});

test("past: a page load limits each request for the past", { fixture: "short" }, async ({
    page,
    server,
}) => {
    lastNight(server);
    await open(page, server, "/?w=7d");
    await page.waitForSelector(".flag.bad", { state: "attached" });
    const paths = () => new Set(server.reads.map(({ pathname }) => pathname));
    await eventually("journal, history and archive", () => paths().size === 3);
    for (const { href, pathname, searchParams } of server.reads) {
        const get = (name) => Number(searchParams.get(name) ?? Number.NaN);
        const isLimited = {
            "/wire/history": get("bytes") <= 100_000,
            "/metrics/history": (get("to") - get("from")) / 1000 / get("step") <= 200,
            "/admin/events": get("limit") <= 40,
        };
        assert(isLimited[pathname], href);
    }
});

test("past: a later event does not hide the flag of an outage", { fixture: "short" }, async ({
    page,
    server,
}) => {
    const { from } = lastNight(server);
    const later = { id: "deploy:2", since: from + 60_000, until: from + 60_000 };
    server.archive = [...server.archive.slice(-3), { ...server.archive.at(-2), ...later }];
    await open(page, server, "/?w=7d");
    await page.waitForSelector(".flag.bad rect", { state: "attached" });
});
