import { expect } from "@playwright/test";
import { Cluster, STARTUP } from "./cluster.mjs";
import { SITE } from "./origin.mjs";

const POPULAR = ["/", "/app.js", "/img/a.webp", "/img/b.webp", "/img/c.webp", "/img/d.webp"];
const VISIT_EVERY_MS = 200;

/**
 * Starts the three nodes that most tests share, and visitors who keep requesting the shop's popular
 * pages. Playwright runs this once before all tests, and the returned function after them.
 */
export default async function startSharedCluster() {
    const cluster = new Cluster();
    try {
        await cluster.start(3, [SITE]);
        await fill(cluster.nodes);
    } catch (error) {
        await cluster.stop();
        throw error;
    }
    process.env.E2E_SHARED_NODES = JSON.stringify(cluster.nodes);

    let turn = 0;
    const failures = [];
    const visitors = setInterval(() => {
        const node = cluster.nodes[turn % cluster.nodes.length];
        node.visit(POPULAR[turn++ % POPULAR.length]).catch((error) => failures.push(error));
    }, VISIT_EVERY_MS);
    return async () => {
        clearInterval(visitors);
        const failuresWhileRunning = [...failures];
        await cluster.stop();
        expect(failuresWhileRunning, "failed requests of the visitors").toEqual([]);
    };
}

/** Requests pages until every screen has something to show. */
async function fill(nodes) {
    await expect(async () => {
        for (const node of nodes) {
            for (const path of POPULAR) await node.visit(path);
        }
        const { objects } = await nodes[0].json("/admin/top");
        expect(objects.filter(({ requests }) => requests > 0)).toHaveLength(POPULAR.length);
    }).toPass(STARTUP);
    await nodes[0].visit("/cart", { times: 3 });
    await nodes[0].awaitReportedHit();
}
