/**
 * Records an outage that a real cluster survives, for the animation in the README:
 *
 *     node scripts/outage.mjs recordings/outage.ndjson.gz [../docs/images/sites.png]
 *
 * Three nodes serve a shop with three origins. One origin is killed for 20 seconds, and meanwhile the
 * leader; a purge has to go through. Takes four minutes. The ports 7000 to 7002, 8080 to 8082 and
 * 9001 to 9003 must be free.
 *
 * With a second argument, the script also saves a picture of the Sites page before the outage. That
 * needs a browser, and five more minutes of traffic to fill the charts.
 */
import { fork, spawn } from "node:child_process";
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { chromium, expect } from "@playwright/test";
import { findChromium } from "../e2e/support/chromium.mjs";
import { drawn } from "../e2e/support/page.mjs";
import { HOST, Visitors } from "./outage/visitors.mjs";

const NEUROD = fileURLToPath(new URL("../../bin/neurod", import.meta.url));
const ORIGIN = fileURLToPath(new URL("outage/origin.mjs", import.meta.url));
const IDS = [1, 2, 3];
const ORIGINS = { app: 9001, media: 9002, api: 9003 };
const REQUESTS_PER_SECOND = 120;
/** Nodes that have just started are slow, and would report each other as unreachable. */
const FIRST_REQUESTS_PER_SECOND = 5;
const START_MS = 180_000;
/** Until the nodes have what visitors request. */
const WARM_UP_MS = 30_000;
/** The shortest period that the Sites page can show. */
const SITES_PERIOD_MINUTES = 5;
const SITES_SIZE = { width: 1200, height: 900 };
/** What the overview requests besides the events, spelled as it does. */
const POLLED = [
    "/admin/traffic?window=24h&by=requests&limit=1",
    "/admin/traffic?window=5m&by=requests&limit=6",
    "/admin/traffic?window=5m&by=errors&limit=6",
    "/admin/findings?site=",
];

const FILES = {
    "nodes.yaml": `nodes:
${IDS.map((id) => `  - { id: ${id}, raft: "127.0.0.1:${6999 + id}", edge: "127.0.0.1:${portOf(id)}" }`).join("\n")}
`,
    "origins.yaml": `trusted-proxies: ["127.0.0.1"]
listen: []
sites:
  ${HOST}:
    origin: http://app:${ORIGINS.app}
    routes:
      - { path: [cart, checkout], cache: off }
      - { path: "img/**", origin: "http://media:${ORIGINS.media}" }
      - { path: "api/**", origin: "http://api:${ORIGINS.api}" }
`,
    hosts: `127.0.0.1 localhost ${Object.keys(ORIGINS).join(" ")}\n`,
};

const [out, sitesPicture] = process.argv.slice(2);
if (out === undefined) {
    console.error("usage: node scripts/outage.mjs OUT.ndjson.gz [SITES.png]");
    process.exit(2);
}

const folder = mkdtempSync(join(tmpdir(), "neurocache-outage-"));
const nodes = new Map();
const origins = new Map();
const visitors = new Visitors(IDS.map(portOf));

function portOf(id) {
    return 8079 + id;
}

function edgeOf(id) {
    return `http://127.0.0.1:${portOf(id)}`;
}

function credentialsOf(id) {
    const token = readFileSync(join(folder, `node-${id}`, "token"), "utf8").trim();
    return { authorization: `Bearer ${token}` };
}

async function startOrigin(name) {
    const origin = fork(ORIGIN, [name, String(ORIGINS[name])]);
    origins.set(name, origin);
    await new Promise((ready, failed) => {
        origin.once("message", ready);
        origin.once("exit", () => failed(new Error(`the origin ${name} did not start`)));
    });
}

function startNode(id) {
    const log = openSync(join(folder, `node-${id}.log`), "a");
    const options = {
        "--id": String(id),
        "--config": join(folder, "nodes.yaml"),
        "--origins": join(folder, "origins.yaml"),
        "--data-dir": join(folder, `node-${id}`),
        "--slab-size": "64m",
    };
    const env = {
        ...process.env,
        XDG_STATE_HOME: folder,
        // The optimizing compilers of three nodes would take the processor from their visitors.
        NEURO_JAVA_OPTS: `-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=${join(folder, "hosts")}`,
    };
    nodes.set(
        id,
        spawn(NEUROD, Object.entries(options).flat(), { stdio: ["ignore", log, log], env }),
    );
}

function awaitHealthy(id) {
    return expect(async () => {
        expect((await fetch(`${edgeOf(id)}/health`)).status, `the health of node ${id}`).toBe(200);
    }).toPass({ timeout: START_MS });
}

async function leader(id) {
    return (await (await fetch(`${edgeOf(id)}/metrics.json`)).json()).raft.leader;
}

/** Watches the Sites page until its charts are full, and saves a picture of it. */
async function captureSites(path) {
    const browser = await chromium.launch({ executablePath: findChromium() });
    try {
        const page = await browser.newPage({
            viewport: SITES_SIZE,
            colorScheme: "dark",
            timezoneId: "UTC",
        });
        const link = await fetch(`${edgeOf(1)}/admin/link`, {
            method: "POST",
            headers: credentialsOf(1),
        });
        const { hash } = new URL((await link.json()).path, edgeOf(1));
        page.setDefaultTimeout(START_MS);
        await page.goto(`${edgeOf(1)}/ui/sites?site=${HOST}&last=${SITES_PERIOD_MINUTES}m${hash}`);
        await sleep(WARM_UP_MS + SITES_PERIOD_MINUTES * 60_000);
        await page.getByTestId("pages").waitFor();
        // The notice about slow nodes is below the edge of the picture.
        await page.getByText("These numbers exclude").waitFor({ state: "detached" });
        await drawn(page);
        await page.screenshot({ path });
    } finally {
        await browser.close();
    }
}

/** Follows the events of a node. The first one is a snapshot of the cluster. */
class Recorder {
    #stop = new AbortController();
    #text = "";
    #failure = null;
    #responses = [];
    #timer = setInterval(
        () =>
            this.#poll().catch((error) => {
                this.#failure = error;
            }),
        4_000,
    ).unref();

    constructor(id) {
        this.id = id;
        this.done = this.#read().catch((error) => {
            if (!this.#stop.signal.aborted) this.#failure = error;
        });
    }

    async #read() {
        const response = await fetch(`${edgeOf(this.id)}/wire`, {
            headers: credentialsOf(this.id),
            signal: this.#stop.signal,
        });
        const decoder = new TextDecoder();
        for await (const bytes of response.body)
            this.#text += decoder.decode(bytes, { stream: true });
        throw new Error("the stream of events has ended");
    }

    async #poll() {
        for (const url of POLLED) {
            const response = await fetch(edgeOf(this.id) + url, {
                headers: credentialsOf(this.id),
            });
            this.#responses.push({ t: Date.now(), url, body: await response.json() });
        }
    }

    /** Returns the recording (docs/reference/monitoring.md#events). */
    async end() {
        clearInterval(this.#timer);
        this.#stop.abort();
        await this.done;
        if (this.#failure !== null) throw this.#failure;
        const messages = this.#text.split("\n\n").slice(0, -1);
        const events = messages.flatMap((message) => {
            const { event, id, data } = Object.fromEntries(
                message.split("\n").map((line) => line.split(/: (.*)/s, 2)),
            );
            return id === undefined ? [] : [{ seq: Number(id), type: event, ...JSON.parse(data) }];
        });
        const header = {
            neurocache: "recording",
            v: 1,
            node: this.id,
            version: events[0].version,
            from: events[0].seq,
            to: events.at(-1).seq,
            responses: this.#responses,
        };
        return [header, ...events].map((line) => `${JSON.stringify(line)}\n`).join("");
    }
}

async function purge(id) {
    const before = performance.now();
    const response = await fetch(`${edgeOf(id)}/purge`, {
        method: "POST",
        body: JSON.stringify({ tags: ["images"] }),
    });
    expect(response.status, "the purge is pending for the killed node").toBe(202);
    return Math.round(performance.now() - before);
}

async function play() {
    await Promise.all(Object.keys(ORIGINS).map(startOrigin));
    for (const id of IDS) startNode(id);
    for (const id of IDS) await awaitHealthy(id);
    visitors.begin(FIRST_REQUESTS_PER_SECOND);
    await sleep(WARM_UP_MS);
    visitors.begin(REQUESTS_PER_SECOND);
    if (sitesPicture === undefined) await sleep(WARM_UP_MS);
    else await captureSites(sitesPicture);

    const killed = await leader(1);
    const recorder = new Recorder(IDS.find((id) => id !== killed));
    const begin = Date.now();
    const second = async (at, what) => {
        await sleep(begin + at * 1000 - Date.now());
        console.log(`${visitors.report()}\n${at} s: ${what}`);
    };
    await second(64, "the origin app is killed");
    origins.get("app").kill("SIGKILL");
    await second(72, `the leader n${killed} is killed`);
    nodes.get(killed).kill("SIGKILL");
    await second(77, "all images are purged");
    console.log(`accepted after ${await purge(recorder.id)} ms`);
    await second(84, "the origin is started again");
    await startOrigin("app");
    await second(86, `n${killed} is started again`);
    startNode(killed);
    await awaitHealthy(killed);
    await second(Math.max(114, Math.round((Date.now() - begin) / 1000) + 15), "the end");
    return recorder.end();
}

try {
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
    const recording = await play();
    writeFileSync(out, gzipSync(recording, { level: 9 }));
    console.log(`${recording.split("\n").length - 2} events in ${out}`);
} finally {
    visitors.end();
    for (const each of [...nodes.values(), ...origins.values()]) each.kill("SIGKILL");
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
}
