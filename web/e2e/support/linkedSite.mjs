import { createHash, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { test as base, expect } from "@playwright/test";
import { findChromium } from "./chromium.mjs";
import { Cluster } from "./cluster.mjs";

/** A site with `prefetch: links` everywhere except under /off/. Tests add its pages. */
class LinkedSite {
    #responses = new Map();
    #server = createServer((request, response) => {
        this.requests.push(request);
        const { body, headers } = this.#responses.get(request.url) ?? {};
        response.writeHead(body ? 200 : 404, headers).end(body);
    });

    requests = [];

    async start() {
        this.#server.keepAliveTimeout = 0;
        await once(this.#server.listen(0, "127.0.0.1"), "listening");
    }

    stop() {
        this.#server.close();
        this.#server.closeAllConnections();
    }

    configFor([host]) {
        const origin = `http://127.0.0.1:${this.#server.address().port}`;
        const routes = [{ path: "/off/**", prefetch: "off" }];
        // A checked hit would add an origin request at a random moment.
        const site = { origin, routes, prefetch: "links", "check-hits": "off" };
        return JSON.stringify({ listen: [], sites: { [host]: site } });
    }

    /** Adds a response, which by default is a cacheable page, and returns its path. */
    add(body, headers = {}, directory = "/") {
        const path = directory + this.#responses.size;
        const defaults = {
            "content-type": "text/html",
            "cache-control": "max-age=0, s-maxage=3600",
        };
        this.#responses.set(path, { body, headers: { ...defaults, ...headers } });
        return path;
    }

    /** Returns the Sec-Purpose header of each request for a path, or "visit" if it had none. */
    purposes(path) {
        const requests = this.requests.filter(({ url }) => url === path);
        return requests.map(({ headers }) => headers["sec-purpose"] ?? "visit");
    }
}

/** A test whose page visits a linked site through a real node. */
export const test = base.extend({
    protocol: ["http/1.1", { option: true }],

    cluster: [
        // biome-ignore lint/correctness/noEmptyPattern: Playwright requires a destructuring pattern.
        async ({}, use) => {
            const cluster = new Cluster();
            cluster.origin = new LinkedSite();
            try {
                await cluster.start(1, ["*"]);
                await use(cluster);
            } finally {
                await cluster.stop();
            }
        },
        { scope: "worker" },
    ],

    site: ({ cluster }, use) => use(cluster.origin),

    baseURL: ({ cluster, protocol }, use) =>
        use(cluster.nodes[0].url.replace("http", protocol === "http/1.1" ? "http" : "https")),

    context: async ({ playwright, cluster, baseURL, protocol }, use) => {
        const pem = readFileSync(join(cluster.nodes[0].dataDir, "tls/cert.pem"));
        const key = new X509Certificate(pem).publicKey.export({ type: "spki", format: "der" });
        const hash = createHash("sha256").update(key).digest("base64");
        const args = [`--ignore-certificate-errors-spki-list=${hash}`];
        if (protocol === "h3") args.push(`--origin-to-force-quic-on=${new URL(baseURL).host}`);
        const options = { executablePath: findChromium(), args, baseURL };
        const context = await playwright.chromium.launchPersistentContext("", options);
        await use(context);
        await context.close();
    },
});

/** Opens a page and continues with `awaitRules`. */
export async function open(page, path, ruleSets = 1) {
    await page.goto(path);
    return awaitRules(page, ruleSets);
}

/**
 * Waits until the page has the given number of rule sets, and moves the mouse to its link. Returns
 * a list that collects the statuses of its prefetches.
 */
export async function awaitRules(page, ruleSets) {
    const session = await page.context().newCDPSession(page);
    const seen = { ruleSets: new Set(), statuses: [] };
    session.on("Preload.ruleSetUpdated", ({ ruleSet }) => seen.ruleSets.add(ruleSet.id));
    session.on("Preload.prefetchStatusUpdated", ({ status }) => seen.statuses.push(status));
    await session.send("Preload.enable");
    await expect.poll(() => seen.ruleSets.size).toBe(ruleSets);
    await page.hover("a");
    return seen.statuses;
}

/** Releases the mouse button, and returns the timing entry of the page that this opens. */
export async function release(page, path) {
    await page.mouse.up();
    await page.waitForURL(path);
    return page.evaluate(() => performance.getEntriesByType("navigation")[0].toJSON());
}
