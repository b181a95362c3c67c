// These time limits hold only on a quiet machine, so no build checks them. Run `npm run bench`.

import { fixtures } from "../scripts/fixtures.mjs";
import { expect, relayedTest, test } from "./support/fixtures.mjs";
import { openFull, openWithJournal } from "./support/page.mjs";
import { SCREENS } from "./support/screens.mjs";

const SEEKS = 60;

relayedTest("with 10,000 events a seek takes at most 100 ms", async ({ page, relay }) => {
    await openFull(page, relay);
    const times = await page.evaluate(async (count) => {
        const slider = document.querySelector('[data-testid="slider"]');
        const set = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, "value").set;
        const taken = [];
        for (let i = 0; i < count; i++) {
            const begin = performance.now();
            set.call(slider, String((i * 7919) % 10_000));
            slider.dispatchEvent(new Event("input", { bubbles: true }));
            await new Promise((next) => requestAnimationFrame(next));
            taken.push(performance.now() - begin);
        }
        return taken.sort((a, b) => a - b);
    }, SEEKS);
    const [p50, p95] = [times[SEEKS / 2], times[Math.floor(SEEKS * 0.95)]];
    console.log(`     seek p50 ${p50.toFixed(0)} ms, p95 ${p95.toFixed(0)} ms`);
    expect(p95).toBeLessThanOrEqual(100);
});

relayedTest("the page draws at least 50 frames/s at 40 events/s", async ({ page, relay }) => {
    await openFull(page, relay);
    const more = fixtures.normal().slice(1);
    const offset =
        Date.parse(await page.locator("time.clock").getAttribute("datetime")) - more[0].t;
    const later = (event) => ({ ...event, t: event.t + offset });
    const timer = setInterval(() => relay.play(more.splice(0, 10).map(later)), 250);
    const frames = await page.evaluate(
        () =>
            new Promise((done) => {
                let count = 0;
                const begin = performance.now();
                const tick = (now) => {
                    count++;
                    if (now - begin < 4_000) requestAnimationFrame(tick);
                    else done((count * 1000) / (now - begin));
                };
                requestAnimationFrame(tick);
            }),
    );
    clearInterval(timer);
    console.log(`     ${frames.toFixed(0)} frames/s`);
    expect(frames).toBeGreaterThanOrEqual(50);
});

test("the first meaningful paint comes within 1.5 s", async ({ page }) => {
    await page.addInitScript(() => {
        new MutationObserver((_, observer) => {
            if (!document.body?.textContent.includes("came from the cache")) return;
            requestAnimationFrame(() => {
                globalThis.paintedAt ??= performance.now();
            });
            observer.disconnect();
        }).observe(document, { subtree: true, childList: true });
    });
    await page.goto("/ui/overview");
    const paintedAt = () => page.evaluate(() => globalThis.paintedAt);
    await expect.poll(paintedAt).toBeDefined();
    const ms = await paintedAt();
    console.log(`     first meaningful paint ${ms.toFixed(0)} ms`);
    expect(ms).toBeLessThanOrEqual(1_500);
});

for (const { name, path, content } of SCREENS) {
    test(`a link to "${name}" loads within 5 s`, async ({ page }) => {
        const begin = performance.now();
        await page.goto(path);
        await expect(page.locator(content).first()).toBeVisible();
        expect(performance.now() - begin).toBeLessThan(5_000);
    });
}

relayedTest("a frame of the traffic in an outage takes at most 4 ms", async ({ page, relay }) => {
    await openWithJournal(page, "/ui/overview");
    const outage = fixtures.outage();
    const offset = Date.now() - outage[0].t;
    relay.play(outage.map((event) => ({ ...event, t: event.t + offset })));
    await expect(page.locator("h1")).toContainText("failing since");
    const times = await page.evaluate(
        () =>
            new Promise((done) => {
                const taken = [];
                const request = requestAnimationFrame;
                globalThis.requestAnimationFrame = (draw) =>
                    request((now) => {
                        const begin = performance.now();
                        draw(now);
                        if (taken.push(performance.now() - begin) === 120) done(taken.slice(20));
                    });
            }),
    );
    const median = times.sort((a, b) => a - b)[times.length / 2];
    console.log(`     median ${median.toFixed(1)} ms`);
    expect(median).toBeLessThanOrEqual(4);
});
