// Tests the dashboard of real nodes, which must be running.
//
//     NEURO_EDGES="http://127.0.0.1:8080,http://127.0.0.1:8081,…"   in the order of ids from 1
//     NEURO_TOKEN=TOKEN             has the scope admin on all nodes
//     NEURO_KILL_LEADER="command"   kills the leader, whose id is in NEURO_LEADER
//     NEURO_PIDS="101,102,103"      process ids in order of node ids, as an alternative to the command
//     NEURO_SHOTS=DIRECTORY         takes a screenshot after each step

import { execSync } from "node:child_process";
import { createServer } from "node:http";
import { join } from "node:path";
import { browserOrExit, launch } from "./browser.mjs";
import { assert, assertEqual, eventually, textOf } from "./harness.mjs";

const HEALTH = '[data-testid="health"]';

const edges = (process.env.NEURO_EDGES ?? "").split(",").filter(Boolean);
if (edges.length === 0 || !process.env.NEURO_TOKEN) {
    console.log("NEURO_EDGES and NEURO_TOKEN must be set");
    process.exit(2);
}
const credentials = { authorization: `Bearer ${process.env.NEURO_TOKEN}` };

/** Opens a page of the dashboard with a one-time code, as the link of `neuroctl ui` does. */
async function openSignedIn(page, edge, path) {
    const reply = await fetch(`${edge}/admin/link`, { method: "POST", headers: credentials });
    const { hash } = new URL((await reply.json()).path, edge);
    await page.goto("about:blank");
    // The page reloads itself once it has its session.
    const signedIn = page
        .waitForResponse((each) => each.request().method() === "POST" && each.status() === 204)
        .then(() => page.waitForEvent("load"));
    await page.goto(`${edge}${path}${hash}`, { waitUntil: "commit" });
    await signedIn;
    assert(!page.url().includes("code="), "the code has left the address bar");
}

/** Returns the id of the leader, as reported by the nodes. */
async function leaderId() {
    for (const edge of edges) {
        const response = await fetch(`${edge}/metrics.json`).catch(() => null);
        const leader = response?.ok ? (await response.json()).raft.leader : null;
        if (leader !== null) return leader;
    }
    return null;
}

function killLeader(id) {
    const command = process.env.NEURO_KILL_LEADER;
    const pid = (process.env.NEURO_PIDS ?? "").split(",")[id - 1];
    if (command) execSync(command, { stdio: "inherit", env: { ...process.env, NEURO_LEADER: id } });
    else process.kill(Number(pid), "SIGKILL");
}

async function shot(page, name) {
    const folder = process.env.NEURO_SHOTS;
    if (folder) await page.screenshot({ path: join(folder, `${name}.png`) });
}

async function watchKill(page, leader) {
    const before = await page.getByTestId("slider").inputValue();
    killLeader(leader);
    const begin = performance.now();
    const named = await eventually("the page shows another leader", async () => {
        const shown = page.locator('[data-outline="thick"] >> xpath=..');
        const id = await shown.getAttribute("data-node");
        return Number(id) === leader ? null : id;
    });
    console.log(
        `ok: n${named} is shown as leader after ${Math.round(performance.now() - begin)} ms`,
    );
    await eventually("the health line", async () =>
        (await textOf(page, HEALTH)).includes(`n${leader} unreachable`),
    );
    await shot(page, "new-leader");
    return before;
}

/** Keys with special URL characters: port, query and percent-encoding. */
const AWKWARD_KEYS = ["shop.example:8443/a%20b.js?v=1&w=%2F", "caf%C3%A9/100%25?q"];

/** Purges an object in the dashboard, and checks that the edge no longer serves it. */
async function purge(page, edge, key) {
    const object = `${edge}/cache/${key}`;
    const put = await fetch(object, { method: "PUT", body: "x" });
    assertEqual(put.status, 201, `${key} is stored`);
    await openSignedIn(page, edge, `/ui/cache/key/${encodeURIComponent(key)}`);
    await page.getByRole("button", { name: "Purge…" }).click();
    await page.locator("dialog").getByRole("button", { name: "Purge", exact: true }).click();
    await page.waitForSelector("text=Done.");
    assertEqual((await fetch(object)).status, 404, `${key} is purged`);
    console.log(`ok: ${key} is purged`);
}

/** Starts an origin whose pages are never stored, and makes it the origin of all nodes. */
async function startOrigin() {
    const server = createServer((_, response) => {
        response.setHeader("cache-control", "no-store");
        response.end("hello");
    });
    await new Promise((done) => server.listen(0, "127.0.0.1", done));
    const origin = `http://127.0.0.1:${server.address().port}`;
    const applied = await fetch(`${edges[0]}/admin/config`, {
        method: "PUT",
        headers: { ...credentials, "if-match": '"0"' },
        body: `listen: []\nsites: { "*": "${origin}" }\n`,
    });
    assert(applied.ok, `the origin is configured: ${applied.status} ${await applied.text()}`);
    return server;
}

/** Stops an origin while clients send requests. The overview must name it. */
async function watchOrigin(page) {
    // An open dashboard reloads itself once its host has an origin, which would cancel a navigation.
    await page.goto("about:blank");
    const server = await startOrigin();
    const name = `127.0.0.1:${server.address().port}`;
    const clients = setInterval(() => {
        for (const edge of edges) void fetch(`${edge}/page`).catch(() => null);
    }, 100);
    try {
        await openSignedIn(page, edges[0], "/ui/");
        await page.getByRole("button", { name: "Skip" }).click();
        await page.waitForSelector("h1 >> text=All origins answer.");
        server.close();
        server.closeAllConnections();
        const begin = performance.now();
        await eventually("the overview names the origin", async () =>
            (await textOf(page, "h1")).includes(`Origin ${name} failing since`),
        );
        console.log(`ok: ${name} is named after ${Math.round(performance.now() - begin)} ms`);
        await shot(page, "origin-down");
        await weighLoad(page);
        await page.getByRole("navigation").getByRole("link", { name: "Events" }).click();
        await page.waitForSelector(`.archive li >> text=Origin ${name}`);
        console.log("ok: the incident is in the archive");
    } finally {
        clearInterval(clients);
        server.close();
    }
}

/** Loads the page again, and adds up the data that it needs: the first snapshot and all responses. */
async function weighLoad(page) {
    await page.reload();
    await page.getByRole("button", { name: "Skip" }).click();
    await page.waitForSelector("h1 >> text=failing since");
    const bytes = await eventually("journal, history and archive are loaded", () =>
        page.evaluate(() => {
            const all = performance
                .getEntriesByType("resource")
                .filter(({ name }) => !name.includes("/ui/"));
            const paths = ["/wire/history", "/metrics/history", "/admin/events"];
            const isDone = paths.every((path) => all.some(({ name }) => name.includes(path)));
            return isDone && all.reduce((sum, each) => sum + each.transferSize, 0);
        }),
    );
    const history = `${edges[0]}/wire/history?types=snapshot`;
    const lines = (await (await fetch(history, { headers: credentials })).text()).split("\n");
    const total = bytes + Math.max(...lines.map((line) => line.length));
    assert(total <= 300_000, `a page load fetches ${total} bytes`);
    console.log(`ok: a page load fetches ${total} bytes`);
}

async function lookBack(page, position, leader) {
    await page.getByTestId("slider").fill(position);
    await page.waitForSelector('[data-testid="past"] >> text=Paused');
    const shown = await textOf(page, HEALTH);
    assert(shown.includes(`leader n${leader}`), `the earlier moment shows n${leader}: ${shown}`);
    console.log("ok: moving the slider back shows the earlier state");
    await shot(page, "moment-before");
}

async function run(page) {
    const first = await eventually("a leader", leaderId);
    for (const key of AWKWARD_KEYS) await purge(page, edges[first % edges.length], key);
    await watchOrigin(page);
    // A busy machine may have caused an election since.
    const leader = await eventually("a leader", leaderId);
    const edge = edges[leader % edges.length];
    await openSignedIn(page, edge, "/ui/cluster");
    await eventually(
        `${edges.length} nodes`,
        async () => (await page.locator("[data-node]").count()) === edges.length,
    );
    await eventually("the cluster is healthy", async () =>
        (await textOf(page, HEALTH)).startsWith("Healthy"),
    );
    const outline = page.locator('[data-outline="thick"] >> xpath=..');
    assertEqual(await outline.getAttribute("data-node"), String(leader), "the leader's outline");
    console.log(`ok: the page of ${edge} shows ${edges.length} nodes, leader n${leader}`);
    await shot(page, "healthy");
    if (!process.env.NEURO_KILL_LEADER && !process.env.NEURO_PIDS) return;
    // Wait for some history to go back to.
    await eventually(
        "some events",
        async () => Number(await page.getByTestId("slider").inputValue()) > 5,
    );
    const position = await watchKill(page, leader);
    await lookBack(page, position, leader);
}

const browser = await launch(browserOrExit());
const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
try {
    await run(page);
} catch (error) {
    console.error(
        `FAIL ${error.message}\n${await page
            .locator("body")
            .textContent()
            .catch(() => "")}`,
    );
    await shot(page, "failed");
    process.exitCode = 1;
} finally {
    await browser.close();
}
