// Measures the time from a click to the next page's response, with and without `prefetch: links`.
// Run `npm run bench -- prefetch` on a quiet machine.

import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "@playwright/test";
import { open, release, test } from "./support/linkedSite.mjs";

const ROUND_TRIP_MS = 100;
const CLICKS = 11;

test.use({
    /** Puts a TCP relay that delays all data between the browser and the node. */
    baseURL: async ({ cluster }, use) => {
        const { hostname: host, port } = new URL(cluster.nodes[0].url);
        const relay = createServer({ noDelay: true }, (browser) => {
            const node = connect({ host, port, noDelay: true });
            delay(browser, node);
            delay(node, browser);
        });
        await once(relay.listen(0, host), "listening");
        await use(`https://${host}:${relay.address().port}`);
        relay.close();
    },
});

function delay(from, to) {
    from.on("data", (data) => setTimeout(() => to.write(data), ROUND_TRIP_MS / 2));
    from.on("error", () => to.destroy());
    from.on("close", () => to.destroy());
}

async function click(page, site, { isCached, pressMs, isOn }) {
    const next = site.add("Welcome");
    if (isCached) await page.goto(next);
    const html = `<a href="${next}" onpointerdown="sessionStorage.down = Date.now()"
        onclick="sessionStorage.up = Date.now()">Next</a>`;
    await open(page, site.add(html, {}, isOn ? "/" : "/off/"), isOn ? 1 : 0);
    await Promise.all([page.mouse.down(), sleep(pressMs)]);
    const { responseStart, domInteractive } = await release(page, next);
    expect(site.purposes(next), "the requests at the origin").toEqual(["visit"]);
    const pressed = await page.evaluate(() => sessionStorage.up - sessionStorage.down);
    return { pressed, responseStart, domInteractive };
}

function medians(clicks) {
    const median = (name) => clicks.map((each) => each[name]).sort((a, b) => a - b)[CLICKS >> 1];
    return Object.fromEntries(
        Object.keys(clicks[0]).map((name) => [name, Math.round(median(name))]),
    );
}

for (const isCached of [true, false]) {
    for (const pressMs of [0, 80, 120]) {
        const name = `a press of ${pressMs} ms on ${isCached ? "a cached" : "an uncached"} page`;
        test(name, async ({ page, site }) => {
            const [off, links] = [[], []];
            for (let i = 0; i < CLICKS; i++) {
                off.push(await click(page, site, { isCached, pressMs, isOn: false }));
                links.push(await click(page, site, { isCached, pressMs, isOn: true }));
            }
            console.table({ off: medians(off), links: medians(links) });
        });
    }
}
