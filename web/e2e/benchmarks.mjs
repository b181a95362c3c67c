// Time limits for a quiet machine: `npm run bench`.

import { assert, eventually, open, openFull, repeated, test } from "./harness.mjs";
import { SCREENS } from "./screens.mjs";

const ALONE = { fixture: "normal", isAlone: true };
const SEEKS = 60;
const SEEK_P95_MS = 100;
const FRAMES_PER_SECOND = 50;
const FRAME_MS = 4;
const FIRST_PAINT_MS = 1_500;

test("with 10,000 events a seek takes at most 100 ms", ALONE, async ({ page, server }) => {
    await openFull(page, server);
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
    assert(p95 <= SEEK_P95_MS, `p95 is ${p95} ms`);
});

test("at least 50 frames/s at 40 events/s", ALONE, async ({ page, server }) => {
    await openFull(page, server);
    const more = repeated(server, 200);
    const timer = setInterval(() => server.play(more.splice(0, 10)), 250);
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
    assert(frames >= FRAMES_PER_SECOND, `${frames} frames/s`);
});

test("first meaningful paint within 1.5 s", ALONE, async ({ page, server }) => {
    server.fold();
    await page.addInitScript(() => {
        new MutationObserver((_, observer) => {
            if (!document.body?.textContent.includes("% from cache")) return;
            requestAnimationFrame(() => {
                globalThis.paintedAt ??= performance.now();
            });
            observer.disconnect();
        }).observe(document, { subtree: true, childList: true });
    });
    await page.goto(`${server.url}/ui/`);
    const ms = await eventually("painted", () => page.evaluate(() => globalThis.paintedAt));
    console.log(`     first meaningful paint ${ms.toFixed(0)} ms`);
    assert(ms <= FIRST_PAINT_MS, `${ms} ms`);
});

for (const { name, path, first } of SCREENS) {
    test(`a link to ${name} loads within 5 s`, { ...ALONE, fixture: "short" }, async ({
        page,
        server,
    }) => {
        const begin = performance.now();
        await open(page, server, path);
        await page.waitForSelector(first);
        const ms = performance.now() - begin;
        assert(ms < 5_000, `${ms} ms`);
    });
}

test("a frame of the traffic takes at most 4 ms", {
    fixture: "outage",
    isAlone: true,
}, async ({ page, server }) => {
    await page.addInitScript(() => {
        globalThis.frames = [];
        const request = globalThis.requestAnimationFrame.bind(globalThis);
        globalThis.requestAnimationFrame = (draw) =>
            request((now) => {
                const begin = performance.now();
                draw(now);
                globalThis.frames.push(performance.now() - begin);
            });
    });
    await open(page, server);
    await page.waitForSelector(".hot li");
    const frames = await eventually("frames", async () => {
        const all = await page.evaluate(() => globalThis.frames);
        return all.length > 120 && all.slice(20);
    });
    const median = frames.sort((a, b) => a - b)[frames.length >> 1];
    console.log(`     median ${median.toFixed(1)} ms`);
    assert(median <= FRAME_MS, `median is ${median} ms`);
});
