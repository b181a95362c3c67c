// These tests compare the dashboard's figures with what real nodes and their visitors went through.

import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expectAccessible } from "./support/axe.mjs";
import { ALTERED, expect, test } from "./support/fixtures.mjs";
import { Origin, SITE } from "./support/origin.mjs";
import { button, openByLink } from "./support/page.mjs";

const DAY_MS = 86_400_000;
const QUIET = "quiet.example.com";

function card(page, origin) {
    return page.getByLabel("Problems").locator("article", { hasText: origin.address });
}

async function addSite({ cluster, node }, host, origin, setting = "") {
    const site = `  "${host}":\n    origin: ${origin}\n    ${setting}\n`;
    writeFileSync(cluster.originsFile, cluster.origin.configFor([SITE]) + site);
    await node.post("/admin/reload");
}

/** Returns the seconds since a time for which a node's own history has the traffic of node `id`. */
async function secondsOf(node, id, from) {
    const { nodes } = await node.json(`/metrics/history?local=true&step=1&from=${from}`);
    return nodes.find((each) => each.node === id)?.points.map(([second]) => second) ?? [];
}

/** Returns the current time, once the node has recorded a later second of node `id`. */
async function recorded(node, id = node.id) {
    const now = Date.now();
    await expect
        .poll(async () => Math.max(...(await secondsOf(node, id, now))) * 1000)
        .toBeGreaterThan(now);
    return now;
}

/** Waits until a node's event stream has carried node `id`'s count of an origin's errors. */
async function reported(node, id, origin, errors) {
    const latest = async () => {
        const lines = (await (await node.request("/wire/history")).text()).trim().split("\n");
        return lines
            .map((line) => JSON.parse(line))
            .findLast((event) => event.type === "stats" && event.node === id)
            ?.stats.problems.find(({ subject }) => subject.endsWith(origin.address))?.errors;
    };
    await expect.poll(latest).toBe(errors);
}

/** Returns the time of the latest counts that the archive has for an origin's outage. */
async function archivedUntil(node, origin) {
    const { incidents } = await node.json("/admin/past");
    return incidents.find(({ id }) => id.endsWith(origin.address)).series.at(-1).t;
}

/** Returns the first moment since the second of a crash for which a node has no history. */
async function inGap(node, killedAt) {
    const seconds = await secondsOf(node, node.id, killedAt - 1_000);
    let second = Math.floor(killedAt / 1000);
    while (seconds.includes(second)) second++;
    return second * 1000 + 1;
}

/** Opens a path in a new page, as the recipient of a link does. */
async function openAfresh(page, node, path) {
    await page.goto("about:blank");
    await openByLink(page, node, "/ui/overview");
    await page.goto(new URL(path, page.url()).href);
}

/** Writes the history of a night into the data directory of the stopped first node. */
async function recordLastNight({ folder, nodes, origin }, midnight) {
    const path = (name) => fileURLToPath(new URL(name, import.meta.url));
    const { JAVA_HOME } = process.env;
    const run = (tool, ...words) =>
        promisify(execFile)(JAVA_HOME ? join(JAVA_HOME, "bin", tool) : tool, [
            "-cp",
            `${folder}:${path("../../target/neurocache/lib/*")}`,
            ...words,
        ]);
    await run("javac", "-proc:none", "-d", folder, path("support/LastNight.java"));
    const main = "io.neurocache.neurod.monitoring.metrics.LastNight";
    await run("java", main, nodes[0].dataDir, String(midnight), `http://${origin.address}`);
}

/** Returns the sum of a prediction metric over these nodes. */
async function sumOf(nodes, name) {
    const all = await Promise.all(nodes.map((node) => node.json("/metrics.json")));
    return all.reduce((sum, { predict }) => sum + predict[name], 0);
}

/** Expects the Prediction page to show the warm pages of these nodes. */
async function expectWarmPages(page, nodes) {
    await expect(async () => {
        const [warm, all] = [await sumOf(nodes, "pages_warm"), await sumOf(nodes, "pages")];
        const shown = await page.getByTestId("warm-pages").textContent();
        expect(shown).toMatch(new RegExp(`^${warm} of ${all} pages? warm`));
    }).toPass();
}

test.describe("on one node", () => {
    test.use({ ownNodes: 1, timezoneId: "UTC" });

    test(
        "an outage has its own figures, now and in a link to its moment",
        ALTERED,
        async ({ page, cluster, node, allowErrors }) => {
            allowErrors(/status of 401/);
            const quiet = new Origin();
            await quiet.start();
            await addSite({ cluster, node }, QUIET, `http://${quiet.address}`);
            await node.visit("/", { times: 3 });
            await recorded(node);
            quiet.stop();
            cluster.origin.stop();
            await node.visit("/search", { times: 19 });
            await node.visit("/search", { host: QUIET });

            await test.step("a page that has none of the outage's events knows its effect", async () => {
                await reported(node, node.id, cluster.origin, 19);
                await reported(node, node.id, quiet, 1);
                await page.route(/\/wire\/history/, (route) => route.fulfill({ body: "" }));
                await page.goto("/ui/overview");
                await expect(card(page, cluster.origin)).toContainText("Visitors got 19 errors");
                await expect(card(page, quiet)).toContainText("Visitors got 1 error.");
                await expect(card(page, quiet).getByRole("link")).toHaveAttribute(
                    "href",
                    /quiet\.example/,
                );
                await page.unrouteAll();
                await page.goto(`/ui/sites?site=${QUIET}`);
                await expect(card(page, quiet)).toBeVisible();
                await expect(page.getByRole("heading", { level: 1 })).toHaveText(QUIET);
                await expect(card(page, cluster.origin)).toHaveCount(0);
            });

            const moment = Date.now();
            await expect.poll(() => archivedUntil(node, cluster.origin)).toBeGreaterThan(moment);
            await node.visit("/search", { times: 142 });
            await page.goto("/ui/overview");
            await expect(card(page, cluster.origin)).toContainText("Visitors got 161 errors");
            await page.goto(`/ui/overview?t=${moment}`);
            await expect(card(page, cluster.origin)).toContainText("Visitors got 19 errors");
            const figure = /Origin .* failed fetch(es)?\./.exec(
                await page.locator("h1").textContent(),
            )[0];

            await test.step("the link shows the same when only the history is left", async () => {
                await page.goto("about:blank");
                await recorded(node);
                await cluster.kill(1, "SIGTERM");
                await cluster.restart(1);
                await openAfresh(page, node, `/ui/overview?t=${moment}`);
                await expect(page.getByTestId("past")).toContainText("History is available");
                await expect(page.locator("h1")).toContainText(figure);
                await expect(card(page, cluster.origin)).toContainText("Visitors got 19 errors");
            });

            await test.step("a gap in the history names its cause", async () => {
                await page.goto("about:blank");
                await cluster.kill(1);
                const killedAt = Date.now();
                await cluster.restart(1);
                await openAfresh(page, node, `/ui/overview?t=${await inGap(node, killedAt)}`);
                await expect(page.getByTestId("past")).toContainText("It crashed or was killed");
                await expect(page.getByLabel("Problems")).toContainText("No data is available");
                await expectAccessible(page);
            });
        },
    );

    test("an outage across last midnight can be found, shared and left", async ({
        page,
        cluster,
        node,
        allowErrors,
    }) => {
        allowErrors(/status of 401/);
        const midnight = Math.floor((Date.now() - 7 * 3_600_000) / DAY_MS) * DAY_MS;
        await cluster.kill(1);
        await recordLastNight(cluster, midnight);
        await cluster.restart(1);
        const shown = page.locator("time.clock");

        await openAfresh(page, node, "/ui/events");
        await page.locator("[data-filter]").fill("9,000 errors");
        await button(page, /23:55:00.*It fails/).click();
        // A row leads to the middle of its incident, which is half a second after midnight.
        await expect(page.locator("h1")).toContainText("30 req/s, 50 % from cache.");
        await expect(page.locator("h1")).toContainText(
            "failing since 23:55, 4,507 failed fetches.",
        );
        await expect(page.getByTestId("past")).toContainText("in steps of 1 min");
        await page.goBack();
        await expect(page.getByRole("heading", { level: 1 })).toHaveText("Events");
        await expect(page.getByTestId("connection")).toHaveText("Live");

        await page.goto(`/ui/overview?t=${midnight - 120_000}`);
        await expect(page.getByTestId("past")).toContainText(/Paused at 23:58:00 on \d+ \w+/);
        await expect(page.getByLabel("Problems")).toContainText("Visitors got 2,700 errors");
        await button(page, "Next important event").click();
        await expect(shown).toHaveText(/^00:05:0/);
        await expect(page.getByLabel("Problems")).toContainText("The last problem ended at 00:05");
        await button(page, "Previous important event").click();
        await expect(shown).toHaveText(/^23:55:0/);
        await button(page, "Previous important event").click();
        await expect(page.getByText("There is no earlier important event.")).toBeVisible();
    });

    test("a folder's figures agree, and the events list every purge", async ({
        page,
        cluster,
        node,
    }) => {
        const folder = join(cluster.folder, "www");
        mkdirSync(folder);
        writeFileSync(join(folder, "index.html"), "Hello");
        await addSite({ cluster, node }, QUIET, folder);
        await node.visit("/", { host: QUIET, times: 4 });
        await page.goto(`/ui/sites?site=${QUIET}`);
        await expect(page.getByTestId("pages")).toContainText(/100\s%/);
        await expect(page.locator("figcaption b").first()).toHaveText(/100\s%/);

        await page.goto("/ui/cache");
        await expect(page.locator(`[data-origin="${cluster.origin.address}"]`)).toContainText(
            "no recent requests",
        );

        for (let i = 0; i < 9; i++) await node.post("/purge", { tags: [`release-${i}`] });
        await page.goto("/ui/events");
        const rows = page.locator(".archive li");
        await page.locator("[data-filter]").fill("release-");
        await expect(rows).toHaveCount(9);
        await page.locator("[data-filter]").fill("term 1");
        await expect(rows).toHaveText([/n1 became leader/]);
    });
});

test.describe("in a cluster", () => {
    test.use({ ownNodes: 3 });

    test("a dead node is left out and named, and its peers remember its last seconds", async ({
        page,
        cluster,
        node,
        allowErrors,
    }) => {
        allowErrors(/status of 401/);
        const [victim] = cluster.nodes.slice(-1);
        await page.goto("/ui/predict");
        await victim.visit("/search", { times: 7 });
        await node.visit("/search", { times: 2 });
        await expect(page.getByTestId("received")).toHaveText(String(cluster.origin.requests));
        expect(await sumOf([victim], "received")).toBeGreaterThan(0);
        await addSite(
            { cluster, node },
            QUIET,
            `http://${cluster.origin.address}`,
            "prefetch: warm",
        );
        for (const each of cluster.nodes) {
            await expect
                .poll(async () => (await each.visit("/", { host: QUIET })).statusCode)
                .toBe(200);
        }
        // A page is kept warm once its owner has seen two visitors, and a purge has it ranked at once.
        for (let i = 0; i < 20; i++) {
            for (const each of cluster.nodes) {
                await each.visit(`/post-${i}`, { host: QUIET, client: `198.${each.id}.${i}.4` });
            }
        }
        await node.post("/purge", { tags: ["unused"] });
        await expect.poll(() => sumOf([victim], "pages_warm")).toBeGreaterThan(0);
        await expectWarmPages(page, cluster.nodes);

        cluster.origin.stop();
        await victim.visit("/search", { times: 30 });
        await reported(node, victim.id, cluster.origin, 30);
        const moment = await recorded(node, victim.id);
        await cluster.kill(victim.id);
        await expect(
            page.getByText("These numbers exclude n3, which did not respond."),
        ).toBeVisible();
        await expect(page.getByTestId("received")).toHaveText(
            String(await sumOf(cluster.nodes.slice(0, 2), "received")),
        );
        await expectWarmPages(page, cluster.nodes.slice(0, 2));

        await test.step("a moment that is still loading claims nothing", async () => {
            const { promise, resolve } = Promise.withResolvers();
            await page.route(/\/wire\/history/, (route) => promise.then(() => route.continue()));
            await page.goto(`/ui/overview?t=${moment}`);
            await expect(page.getByText("Loading the data from")).toBeVisible();
            await page.locator(".chart").first().click();
            await page.keyboard.press(" ");
            await expect(page.getByLabel("Problems")).toHaveText(/Problems\s*Loading…/);
            await expect(page.getByTestId("past")).toHaveCount(0);
            resolve();
            await expect(page.getByTestId("past")).toContainText(/Paused at .*, \d+\s(s|min) ago/);
            await expect(card(page, cluster.origin)).toContainText(
                /Seen by [n\d, ]*n3[n\d, ]*\. Visitors got 30 errors/,
            );
            await page.unrouteAll();
        });

        await cluster.restart(victim.id);
        await openAfresh(page, victim, `/ui/overview?t=${moment}`);
        await expect(page.getByTestId("past")).toContainText("History is available");
        await expect(page.locator("h1")).toContainText(
            `Origin ${cluster.origin.address} failing since`,
        );
    });
});
