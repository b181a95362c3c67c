import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { expectAccessible } from "./support/axe.mjs";
import { ANIMATED, expect, RECORDED, test } from "./support/fixtures.mjs";
import {
    button,
    drawn,
    follow,
    openByLink,
    openFile,
    openWithJournal,
    pageWidth,
    saveWith,
    serveRecording,
} from "./support/page.mjs";

test.use(ANIMATED);

test("a recording shows its name, and has no actions and no stream", RECORDED, async ({ page }) => {
    const paths = [];
    page.on("request", (request) => paths.push(new URL(request.url()).pathname));
    await serveRecording(page, "short");
    await page.goto("/ui/cluster?rec=short.ndjson");
    await expect(page.getByTestId("past")).toContainText("short.ndjson");
    await expect(page.getByLabel("Nodes table")).toBeVisible();
    await expectAccessible(page);
    await expect(button(page, /Take snapshot|Remove/)).toHaveCount(0);
    expect(paths).not.toContain("/wire");
});

test("a file that is not a recording is rejected with a message", async ({ page }) => {
    await page.goto("/ui/overview");
    await button(page, "Show the timeline").click();
    await openFile(page, "x.txt", Buffer.from("hello"));
    await expect(page.getByText("This file is not a NeuroCache recording")).toBeVisible();
    await expectAccessible(page);
});

for (const width of [1280, 320]) {
    test(`a saved recording can be opened again at a width of ${width} px`, async ({ page }) => {
        await page.setViewportSize({ width, height: 800 });
        await openWithJournal(page, "/ui/overview");
        await expect(page.locator("h1")).toContainText("All origins are up.");
        await button(page, "Show the timeline").click();
        await openFile(page, "saved.ndjson", await saveWith(button(page, "Save")));
        await expect(page.getByRole("link", { name: "Close recording" })).toBeVisible();
        await expect(page.locator("h1")).toContainText("All origins are up.");
        expect(await pageWidth(page)).toBe(width);
    });
}

const DAY_MS = 86_400_000;
/** A recording of three real nodes, whose leader is killed. */
const BYTES = gunzipSync(
    readFileSync(new URL("../recordings/three-nodes.ndjson.gz", import.meta.url)),
);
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

async function seek(page, index) {
    await page.getByTestId("slider").fill(String(index));
    await expect(page.getByTestId("slider")).toHaveValue(String(index));
}

/** Captures everything visible at a moment: the HTML and the pixels of canvases. */
async function capture(page) {
    await drawn(page);
    return page.evaluate(() => {
        const main = document.querySelector("main").cloneNode(true);
        // The canvas for message dots is only an animation, and has no size until its first dot.
        main.querySelector(".graph canvas")?.remove();
        const past = document.querySelector('[data-testid="past"]').textContent;
        const pixels = [...document.querySelectorAll("main canvas:not(.graph canvas)")].map(
            (canvas) => canvas.toDataURL(),
        );
        // Remove generated React ids, and the time in links, which is updated with a delay.
        const html = main.innerHTML
            .replaceAll(/_r_\w+_|t=\d+(&amp;)?/g, "")
            .replaceAll("><", ">\n<")
            .replaceAll(/[?&](amp;)?"/g, '"');
        return { past, html, pixels };
    });
}

async function captureMoments(page) {
    await expect(page.getByTestId("past")).toContainText("three-nodes.ndjson");
    await expect(page.locator("[data-node]")).toHaveCount(3);
    const shown = [];
    for (const moment of MOMENTS) {
        await seek(page, moment);
        shown.push(await capture(page));
    }
    await seek(page, DOWN + 40);
    for (const [path, content] of [
        ["/ui/cluster?node=n2", ".node.selected"],
        ["/ui/overview", ".outcomes"],
        ["/ui/cache", "[data-origin]"],
        ["/ui/events?show=journal", ".event-row"],
    ]) {
        await follow(page, path);
        await expect(page.locator(content).first()).toBeVisible();
        shown.push(await capture(page));
    }
    return shown;
}

test(
    "a recorded failure looks the same a day later on another node",
    RECORDED,
    async ({ page, cluster, allowErrors }) => {
        allowErrors(/status of 401/);
        const openAndCapture = async () => {
            await expect(page.getByTestId("health")).toContainText("Healthy: 3 of 3 nodes");
            await button(page, "Show the timeline").click();
            await openFile(page, "three-nodes.ndjson", BYTES);
            return captureMoments(page);
        };
        await page.clock.install({ time: LINES.at(-1).t });
        await page.goto("/ui/cluster");
        const wanted = await openAndCapture();
        expect(wanted[1].html).toMatch(/data-node="1"[^>]*data-role="leader"/);
        expect(wanted[1].html).toMatch(/data-node="2"[^>]*data-role="unreachable"/);
        expect(wanted[5].pixels, "the canvases of the overview").not.toHaveLength(0);

        const other = cluster.nodes[2];
        await page.clock.setSystemTime(LINES.at(-1).t + DAY_MS);
        await page.goto("about:blank");
        await openByLink(page, other, "/ui/cluster");
        expect(await openAndCapture(), "opened as a file").toEqual(wanted);

        await serveRecording(page, "three-nodes", BYTES);
        await page.goto(`${other.url}/ui/cluster?rec=three-nodes.ndjson`);
        expect(await captureMoments(page), "opened by its URL").toEqual(wanted);
    },
);
