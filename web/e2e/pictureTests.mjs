// Layout tests without reference images, because fonts differ between machines. Boxes must not
// overlap, and the same moment must always render the same pixels.

import { assert, assertEqual, drawn, eventually, open, test } from "./harness.mjs";
import { moreLines } from "./lines.mjs";
import { SCREENS } from "./screens.mjs";

function circles(page) {
    return page.evaluate(() =>
        [...document.querySelectorAll("[data-node]")].map((node) => {
            const box = node.querySelector("circle:nth-of-type(3)").getBoundingClientRect();
            return {
                x: Math.round(box.x + box.width / 2),
                y: Math.round(box.y + box.height / 2),
                size: box.width,
            };
        }),
    );
}

test("picture: nine nodes do not overlap, and keep their positions after a reload", {}, async ({
    page,
    server,
}) => {
    await open(page, server, "/cluster?rec=fixtures/nine.ndjson");
    await page.waitForSelector('[data-node="9"]');
    const first = await circles(page);
    first.forEach((a, i) => {
        for (const b of first.slice(i + 1)) {
            assert(Math.hypot(a.x - b.x, a.y - b.y) > (a.size + b.size) / 2, "no overlap");
        }
    });
    await page.reload();
    await page.waitForSelector('[data-node="9"]');
    assertEqual(await circles(page), first, "same positions");
});

test("picture: the main facts are visible without scrolling", { fixture: "short" }, async ({
    page,
    server,
}) => {
    await open(page, server);
    await page.waitForSelector(".hot li");
    for (const selector of [
        '[data-testid="headline"]',
        ".stage canvas",
        ".outcomes",
        ".problems",
        ".hot",
        ".timeline",
    ]) {
        const box = await page.locator(selector).first().boundingBox();
        assert(box.y + box.height <= 800, `${selector} is visible`);
    }
});

test("picture: the themes have different backgrounds", { fixture: "short" }, async ({
    page,
    server,
}) => {
    const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    await open(page, server, "/?theme=light");
    const light = await background();
    await open(page, server, "/?theme=dark");
    await page.waitForSelector(".hot li");
    assert(light !== (await background()), "light and dark");
});

/** Lets the page's clock advance by frames, so that a slow machine draws the same animation. */
function useFrameClock() {
    const FRAME_MS = 100;
    const request = requestAnimationFrame;
    let now = 0;
    let lastFrame;
    performance.now = () => now;
    globalThis.requestAnimationFrame = (callback) =>
        request((frame) => {
            if (frame !== lastFrame) now += FRAME_MS;
            lastFrame = frame;
            callback(now);
        });
}

test("picture: above 300 message dots, edges are highlighted", {
    fixture: "short",
    changesPage: true,
}, async ({ page, server }) => {
    await page.addInitScript(useFrameClock);
    // Count dots (drawn as shapes) and highlights (drawn as lines) in each frame.
    await page.addInitScript(() => {
        globalThis.painted = { dots: 0, mostDots: 0, highlights: 0, frames: 0 };
        const proto = CanvasRenderingContext2D.prototype;
        const { clearRect, fill, stroke } = proto;
        const isGraph = (context) => context.canvas.closest(".graph") !== null;
        proto.clearRect = function (...box) {
            if (isGraph(this)) {
                const { painted } = globalThis;
                painted.mostDots = Math.max(painted.mostDots, painted.dots);
                painted.dots = 0;
                painted.frames++;
            }
            clearRect.apply(this, box);
        };
        proto.fill = function (...shape) {
            if (isGraph(this)) globalThis.painted.dots++;
            fill.apply(this, shape);
        };
        proto.stroke = function (...shape) {
            if (isGraph(this)) globalThis.painted[shape.length === 0 ? "highlights" : "dots"]++;
            stroke.apply(this, shape);
        };
    });
    const painted = () => page.evaluate(() => globalThis.painted);
    await open(page, server, "/cluster");
    await page.waitForSelector("text=Healthy");
    const busy = (count) => moreLines(server, count).map((line) => ({ ...line, n: 3, entries: 1 }));

    server.play(busy(20));
    await eventually("dots are shown", async () => (await painted()).mostDots > 30);
    assertEqual((await painted()).highlights, 0, "no highlights below the limit");

    server.play(busy(400));
    await eventually("edges are highlighted", async () => (await painted()).highlights > 5);
    await eventually("the animation stops", async () => {
        const { frames } = await painted();
        await page.evaluate(async () => {
            for (let i = 0; i < 3; i++) await new Promise((next) => requestAnimationFrame(next));
        });
        return frames === (await painted()).frames;
    });
    const { mostDots } = await painted();
    assert(mostDots > 200 && mostDots <= 300, `${mostDots} dots at once`);
});

/** Returns the share of pixels that differ between two screenshots, computed on a separate page. */
function difference(comparer, one, other) {
    return comparer.evaluate(
        async (pictures) => {
            const [a, b] = await Promise.all(
                pictures.map(async (picture) => {
                    const bytes = Uint8Array.from(atob(picture), (c) => c.charCodeAt(0));
                    const bitmap = await createImageBitmap(
                        new Blob([bytes], { type: "image/png" }),
                    );
                    const canvas = new OffscreenCanvas(bitmap.width, bitmap.height);
                    const context = canvas.getContext("2d");
                    context.drawImage(bitmap, 0, 0);
                    return context.getImageData(0, 0, bitmap.width, bitmap.height);
                }),
            );
            if (a.width !== b.width || a.height !== b.height) return 1;
            const [left, right] = [new Uint32Array(a.data.buffer), new Uint32Array(b.data.buffer)];
            return left.filter((pixel, i) => pixel !== right[i]).length / left.length;
        },
        [one.toString("base64"), other.toString("base64")],
    );
}

const TOLERANCE = 0.001;

test("picture: a recorded moment always renders the same pixels, in both themes", {}, async ({
    page,
    server,
}) => {
    // Use a separate window, because background tabs render only once per second.
    const comparer = await page.context().browser().newPage();
    const take = async (path, first, theme) => {
        const mark = path.includes("?") ? "&" : "?";
        await open(page, server, `${path}${mark}rec=fixtures/short.ndjson&theme=${theme}`);
        await page.waitForSelector(first);
        await page.waitForSelector('[data-testid="past"]');
        await drawn(page);
        return page.screenshot({ animations: "disabled" });
    };
    for (const { name, path, first } of SCREENS.filter((screen) => !screen.isLiveOnly)) {
        const light = await take(path, first, "light");
        const dark = await take(path, first, "dark");
        assert((await difference(comparer, light, dark)) > 0.5, `${name}: themes differ`);
        for (const [theme, before] of [
            ["light", light],
            ["dark", dark],
        ]) {
            const share = await difference(comparer, before, await take(path, first, theme));
            assert(share <= TOLERANCE, `${name}, ${theme}: ${share} of the pixels differ`);
        }
    }
    await comparer.close();
});
