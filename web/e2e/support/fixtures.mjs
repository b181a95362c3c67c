import { test as base, expect } from "@playwright/test";
import { Cluster } from "./cluster.mjs";
import { NodeClient } from "./node.mjs";
import { SITE } from "./origin.mjs";
import { Relay } from "./relay.mjs";

export { expect };

const SESSION = "neurocache-session";

/** Marks a test in which a route or the relay makes up some of the node's responses or events. */
export const ALTERED = { tag: "@altered" };

/** Marks a test that shows a recording instead of the node's own events. */
export const RECORDED = { tag: "@recorded" };

/** The options for `test.use` that let the traffic and the message dots move. */
export const ANIMATED = { contextOptions: { reducedMotion: "no-preference" } };

/** A test whose page is signed in to the first node of a real cluster. */
export const test = base.extend({
    /** The size of a dedicated cluster for this test, or 0 to use the shared cluster. */
    ownNodes: [0, { option: true }],
    /** The host names of the dedicated cluster's sites, separated by spaces. */
    sites: [SITE, { option: true }],
    /**
     * Holds a function `of` that returns further arguments for the dedicated cluster's nodes, and
     * optionally the `launcher` that runs them.
     */
    nodeArguments: [{ of: () => [] }, { option: true }],
    /** The scope of the page's session. */
    scope: ["admin", { option: true }],

    cluster: async ({ ownNodes, sites, nodeArguments }, use, testInfo) => {
        if (ownNodes === 0) {
            const shared = JSON.parse(process.env.E2E_SHARED_NODES);
            const nodes = shared.map((each) => new NodeClient(each));
            await use({ nodes });
            await attachLogsOfFailure(nodes, testInfo);
            return;
        }
        const cluster = new Cluster();
        try {
            await cluster.start(
                ownNodes,
                sites.split(" ").filter(Boolean),
                nodeArguments.of,
                nodeArguments.launcher,
            );
            await use(cluster);
            await attachLogsOfFailure(cluster.nodes, testInfo);
        } finally {
            await cluster.stop();
        }
    },

    node: ({ cluster }, use) => use(cluster.nodes[0]),

    baseURL: ({ node }, use) => use(node.url),

    storageState: async ({ baseURL, node, scope }, use) => {
        const token = scope === "admin" ? node.token : await node.createToken(scope);
        const { status, headers } = await fetch(`${baseURL}/admin/session`, {
            method: "POST",
            headers: { authorization: `Bearer ${token}` },
        });
        expect(status, "the status of signing in").toBe(204);
        const [, name, value] = /^(.+?)=([^;]*)/.exec(headers.get("set-cookie"));
        const localStorage = [{ name: SESSION, value: headers.get(SESSION) }];
        await use({
            cookies: [{ name, value, domain: "127.0.0.1", path: "/" }],
            origins: [{ origin: baseURL, localStorage }],
        });
    },

    /**
     * Fails every test whose page throws, logs an error, violates its content security policy or
     * sends a request to another host. A test that provokes errors calls this with their pattern.
     */
    allowErrors: [
        async ({ page }, use) => {
            const errors = [];
            const allowed = [];
            page.on("pageerror", (error) => errors.push(String(error)));
            page.on("console", (message) => {
                if (message.type() !== "error") return;
                errors.push(`${message.text()} at ${message.location().url}`);
            });
            page.on("request", (request) => {
                const isOwn = new URL(request.url()).origin === new URL(page.url()).origin;
                if (isOwn || request.isNavigationRequest()) return;
                errors.push(`A request went to ${request.url()}`);
            });
            await page.addInitScript(() => {
                document.addEventListener("securitypolicyviolation", (event) => {
                    console.error(`${event.blockedURI} violates ${event.violatedDirective}`);
                });
            });
            await use((pattern) => allowed.push(pattern));
            const unexpected = errors.filter((error) => !allowed.some((each) => each.test(error)));
            expect(unexpected, "errors of the page").toEqual([]);
        },
        { auto: true },
    ],
});

/** A test whose page reaches its node through a relay, which controls the event stream. */
export const relayedTest = test.extend({
    relay: async ({ node }, use) => {
        const relay = new Relay(node.url);
        await relay.start();
        await use(relay);
        relay.stop();
    },

    baseURL: ({ relay }, use) => use(relay.url),
});

async function attachLogsOfFailure(nodes, testInfo) {
    if (testInfo.status === testInfo.expectedStatus) return;
    for (const node of nodes) await testInfo.attach(`node-${node.id}`, { path: node.logFile });
}
