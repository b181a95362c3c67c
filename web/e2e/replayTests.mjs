// A recording of three real nodes, whose leader is killed, must look the same at any time and on the
// page of any node.

import { assert, assertEqual, drawn, eventually, follow, linesOf, open, test } from "./harness.mjs";
import { readRecording } from "./server.mjs";

const DAY_MS = 86_400_000;
const BYTES = readRecording("three-nodes");
const LINES = BYTES.toString().trim().split("\n").slice(1).map(JSON.parse);

function indexOf(predicate) {
    const found = LINES.findIndex(predicate);
    if (found < 0) throw new Error("the recording has no such event");
    return found;
}

const DOWN = indexOf(({ type, id }) => type === "node-down" && id === 2);
const MOMENTS = [
    indexOf(({ type, id, term }) => type === "leader" && id === 1 && term === 2) - 4,
    DOWN + 1,
    DOWN + 40,
    LINES.length - 1,
];

async function openFile(page) {
    await page.getByRole("button", { name: "Show the timeline" }).click();
    await page.setInputFiles('[data-testid="file"]', {
        name: "three-nodes.ndjson",
        mimeType: "application/x-ndjson",
        buffer: BYTES,
    });
    await page.waitForSelector('[data-testid="past"] >> text=three-nodes.ndjson');
}

async function seek(page, index) {
    await page.getByTestId("slider").fill(String(index));
    await eventually(
        `event ${index + 1} is shown`,
        async () => Number(await page.getByTestId("slider").inputValue()) === index,
    );
}

/** Captures everything visible at a moment: the HTML and the pixels of canvases. */
async function capture(page) {
    await drawn(page);
    return page.evaluate(() => {
        const main = document.querySelector("main").cloneNode(true);
        const past = document.querySelector('[data-testid="past"]').textContent;
        const pixels = [...document.querySelectorAll("main canvas:not(.graph canvas)")].map(
            (canvas) => canvas.toDataURL(),
        );
        // Remove generated React ids, and the time in links, which is updated with a delay.
        const html = main.innerHTML
            .replaceAll(/_r_\w+_|t=\d+(&amp;)?/g, "")
            .replaceAll(/[?&](amp;)?"/g, '"');
        return { past: past.replace("recordings/", ""), html, pixels };
    });
}

async function captureMoments(page) {
    const shown = [];
    for (const moment of MOMENTS) {
        await seek(page, moment);
        shown.push(await capture(page));
    }
    await seek(page, DOWN + 40);
    for (const [path, first] of [
        ["/cluster?node=n2", ".node.selected"],
        ["/", ".outcomes"],
        ["/cache", "[data-origin]"],
        ["/events?show=journal", ".event-row"],
    ]) {
        await follow(page, path);
        await page.waitForSelector(first);
        shown.push(await capture(page));
    }
    return shown;
}

function compare(actual, wanted, what) {
    assertEqual(actual.length, wanted.length, what);
    actual.forEach((each, i) => {
        assertEqual(each.past, wanted[i].past, `${what}, ${i}: the banner`);
        const at = [...each.html].findIndex((letter, k) => letter !== wanted[i].html[k]);
        const [a, b] = [each.html, wanted[i].html].map((html) => html.slice(at - 150, at + 150));
        assert(each.html === wanted[i].html, `${what}, ${i}: ${a}\n     differs from ${b}`);
        assertEqual(each.pixels, wanted[i].pixels, `${what}, ${i}: canvas pixels`);
    });
}

test("replay: a recorded failure looks the same a day later on another node", {
    fixture: "short",
    changesPage: true,
}, async ({ page, server }) => {
    await page.clock.install({ time: LINES.at(-1).t });
    await open(page, server, "/cluster");
    await page.waitForSelector("text=Healthy: 3 of 3 nodes");
    await openFile(page);
    const wanted = await captureMoments(page);
    assert(/data-node="1"[^>]*data-role="leader"/.test(wanted[1].html), "n1 took over");
    assert(/data-node="2"[^>]*data-role="down"/.test(wanted[1].html), "n2 is down");
    assert(wanted[5].pixels.length > 0, "the traffic is drawn");

    server.begin(linesOf("nine"));
    await page.clock.setSystemTime(LINES.at(-1).t + DAY_MS);
    await open(page, server, "/cluster");
    await page.waitForSelector('[data-node="9"]');
    await openFile(page);
    compare(await captureMoments(page), wanted, "opened as a file");

    await open(page, server, "/cluster?rec=recordings/three-nodes.ndjson");
    await page.waitForSelector('[data-testid="past"]');
    compare(await captureMoments(page), wanted, "opened by URL");
});
