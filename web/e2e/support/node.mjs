import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { get } from "node:http";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect } from "@playwright/test";
import { SITE } from "./origin.mjs";

const BROWSER = "Mozilla/5.0 Firefox/140.0";

const NEUROCTL = fileURLToPath(new URL("../../../bin/neuroctl", import.meta.url));

/** A client of one running node, with which a test acts as its operator or as a visitor. */
export class NodeClient {
    constructor({ id, url, dataDir }) {
        this.id = id;
        this.url = url;
        this.dataDir = dataDir;
    }

    get token() {
        return readFileSync(join(this.dataDir, "token"), "utf8").trim();
    }

    get logFile() {
        return `${this.dataDir}.log`;
    }

    /** Sends a request with the node's own token, and throws unless it succeeds. */
    async request(path, init = {}) {
        const headers = { authorization: `Bearer ${this.token}`, ...init.headers };
        const response = await fetch(this.url + path, { ...init, headers });
        if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
        return response;
    }

    async json(path) {
        return (await this.request(path)).json();
    }

    post(path, body) {
        const headers = { "content-type": "application/json" };
        return this.request(path, { method: "POST", headers, body: JSON.stringify(body) });
    }

    async leader() {
        return (await this.json("/metrics.json")).raft.leader;
    }

    async config() {
        return (await this.request("/admin/config")).text();
    }

    /** Replaces the given version of the cluster-wide configuration. */
    applyConfig(body, replaced) {
        const headers = { "if-match": `"${replaced}"` };
        return this.request("/admin/config", { method: "PUT", headers, body });
    }

    /** Returns the events of the journal. The first one is a snapshot. */
    async journal(query = "") {
        const lines = await (await this.request(`/wire/history?${query}`)).text();
        return lines
            .trim()
            .split("\n")
            .map((line) => JSON.parse(line));
    }

    /**
     * Waits until the node's events report a hit. Until then /ui/ may show the getting-started
     * screen. A node that nobody watches reports only every ten seconds. The timeout is explicit,
     * because Playwright's global setup ignores the configured one and would wait only five.
     */
    async awaitReportedHit() {
        const reports = () => this.journal(`types=stats&node=${this.id}`);
        const hits = async () => (await reports()).at(-1).stats?.outcomes.hit ?? 0;
        await expect.poll(hits, { timeout: 60_000 }).toBeGreaterThan(0);
    }

    async createToken(scope, ...options) {
        const env = { ...process.env, NEURO_DATA_DIR: this.dataDir };
        const words = ["token", "create", "--scope", scope, ...options];
        const { stdout } = await promisify(execFile)(NEUROCTL, words, { env });
        return stdout.split("\n")[0];
    }

    /** Runs a command as the dashboard shows it, in a shell on the node's machine. */
    async run(command) {
        const PATH = `${dirname(NEUROCTL)}:${process.env.PATH}`;
        const env = { ...process.env, PATH, NEURO_DATA_DIR: this.dataDir };
        return (await promisify(execFile)("sh", ["-c", command], { env })).stdout;
    }

    /** Requests a page of a site, and returns the last response. `fetch` cannot choose the host. */
    async visit(
        path,
        { times = 1, host = SITE, client = "198.51.100.4", agent = BROWSER, more } = {},
    ) {
        const headers = {
            host,
            accept: "text/html",
            "x-forwarded-proto": "https",
            "x-forwarded-for": client,
            ...more,
        };
        if (agent !== "") headers["user-agent"] = agent;
        let response;
        for (let i = 0; i < times; i++) {
            [response] = await once(get(this.url, { path, headers }), "response");
            await text(response);
        }
        return response;
    }
}
