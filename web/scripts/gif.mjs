/**
 * Creates the animation in the README, and a still image, from the recording of an outage
 * (scripts/outage.mjs):
 *
 *     node scripts/gif.mjs recordings/outage.ndjson.gz ../docs/images/dashboard.gif ../docs/images/dashboard.png
 *
 * The dashboard receives the events as if they happened now. The script controls the page's clock,
 * so the result does not depend on the speed of the machine. Needs a browser, ffmpeg and gifsicle.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { chromium, expect } from "@playwright/test";
import { findChromium } from "../e2e/support/chromium.mjs";
import { loadedCount } from "../e2e/support/page.mjs";
import { Playback } from "./gif/playback.mjs";

const FRAMES_PER_SECOND = 10;
const FRAME_MS = 1000 / FRAMES_PER_SECOND;
/** The images are 800 pixels wide. */
const SIZE = { width: 1000, height: 1030 };
const SCALE = 0.8;
const CAPTION_HEIGHT = 46;
const MAX_BYTES = 3 << 20;
/**
 * The clock runs until the page is loaded, and then skips the rest of this time. The dashboard
 * reconnects after 45 seconds without an event, so a longer time would put a warning in the film.
 */
const LOADING_MS = 30_000;

const [recording, gif, still] = process.argv.slice(2);
if (still === undefined) {
    console.error("usage: node scripts/gif.mjs RECORDING.ndjson.gz OUT.gif OUT.png");
    process.exit(2);
}
const [header, ...events] = gunzipSync(readFileSync(recording))
    .toString()
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));

/** Returns the time of the first event that matches, from a time on. */
function timeOf(what, matches, from = 0) {
    const event = events.find((each) => each.t >= from && matches(each));
    if (event === undefined) throw new Error(`the recording has no moment "${what}"`);
    return event.t;
}

/** Returns the number of events before the first one that is later. Clocks differ between nodes. */
function countUntil(time) {
    const next = events.findIndex((event) => event.t > time);
    return next < 0 ? events.length : next;
}

/** What to show: until which recorded time, in how many seconds, and with which words. */
function scenes() {
    const isOfOrigin = ({ type, id }) => type === "alert" && id.startsWith("origin-failing");
    const failed = timeOf("an origin fails", isOfOrigin);
    const down = timeOf("a node is down", ({ type }) => type === "node-down", failed);
    const purged = timeOf("a purge", ({ type }) => type === "purge", down);
    const up = timeOf("the node is up", ({ type }) => type === "node-up", purged);
    return {
        begin: failed - 5_000,
        outage: [
            [failed - 1_500, 1.2, "Three nodes serve a demo shop to simulated visitors"],
            [down - 1_500, 2.6, "An origin is killed. Its pages still come from the cache"],
            [purged - 500, 2, "The leader is killed, too. The other nodes take over"],
            [purged + 4_000, 1.6, "Purges still work on the remaining nodes"],
        ],
        recovery: [
            [Math.max(up + 10_000, events.at(-1).t), 2.2, "Both restart, and everything recovers"],
        ],
        past: purged + 1_000,
    };
}

class Film {
    #played;
    #time;
    #frames = 0;

    constructor(page, server, folder, time) {
        this.page = page;
        this.server = server;
        this.folder = folder;
        this.#time = time;
        this.#played = server.journal.length;
    }

    async caption(text) {
        await this.page.evaluate(
            ([content, height]) => {
                const id = "caption";
                const caption =
                    document.getElementById(id) ??
                    document.body.appendChild(document.createElement("div"));
                caption.id = id;
                caption.textContent = content;
                Object.assign(caption.style, {
                    position: "fixed",
                    inset: "0 0 auto",
                    height: `${height}px`,
                    display: content === "" ? "none" : "grid",
                    placeContent: "center",
                    background: "#1f6feb",
                    color: "#fff",
                    font: "600 21px/1 Geist, system-ui, sans-serif",
                    zIndex: "9",
                });
                document.body.style.paddingTop = content === "" ? "0" : `${height}px`;
            },
            [text, CAPTION_HEIGHT],
        );
    }

    /** Sends what happened up to a recorded time. The page shows it in the next frame. */
    play(time) {
        const end = countUntil(time);
        this.server.play(events.slice(this.#played, end));
        this.#played = Math.max(this.#played, end);
        this.#time = time;
    }

    /** Waits until the page shows everything that was sent. */
    async settle() {
        await expect(async () => {
            await this.page.clock.runFor(FRAME_MS);
            expect(await loadedCount(this.page)).toBeGreaterThanOrEqual(this.#played);
        }).toPass({ timeout: LOADING_MS });
    }

    async frame() {
        // The wall clock follows the recording, while everything moves at its usual speed.
        await this.page.clock.setSystemTime(this.#time);
        await this.page.clock.runFor(FRAME_MS);
        const name = `f${String(this.#frames).padStart(4, "0")}.png`;
        await this.page.screenshot({ path: join(this.folder, name) });
        this.#frames += 1;
    }

    async show([until, seconds, caption]) {
        await this.caption(caption);
        const from = this.#time;
        const frames = seconds * FRAMES_PER_SECOND;
        for (let i = 1; i <= frames; i++) {
            this.play(from + ((until - from) * i) / frames);
            await this.frame();
        }
    }

    async hold(seconds) {
        for (let i = 0; i < seconds * FRAMES_PER_SECOND; i++) await this.frame();
    }

    /** Moves the slider smoothly from the end to an earlier time. */
    async dragTo(time, seconds) {
        const to = events.findLastIndex((event) => event.t <= time);
        const steps = seconds * FRAMES_PER_SECOND;
        for (let i = 1; i <= steps; i++) {
            const part = 0.5 - Math.cos((Math.PI * i) / steps) / 2;
            const position = Math.round(events.length - 1 + (to - events.length + 1) * part);
            await this.page.getByTestId("slider").fill(String(position));
            await this.frame();
        }
    }

    get frames() {
        return this.#frames;
    }
}

function encode(folder) {
    const palette =
        "split[a][b];[a]palettegen=stats_mode=full[p];[b][p]paletteuse=dither=none:diff_mode=rectangle";
    const raw = join(folder, "raw.gif");
    execFileSync("ffmpeg", [
        ...["-loglevel", "error", "-y", "-framerate", String(FRAMES_PER_SECOND)],
        // The page says "Not live" until the first events after its clock was set.
        ...["-start_number", "2"],
        ...["-i", join(folder, "f%04d.png"), "-vf", palette, raw],
    ]);
    execFileSync("gifsicle", ["-O3", "--lossy=60", raw, "-o", gif]);
}

const { begin, outage, recovery, past } = scenes();
const folder = mkdtempSync(join(tmpdir(), "neurocache-gif-"));
const browser = await chromium.launch({ executablePath: findChromium() });
const server = new Playback(events.slice(0, countUntil(begin)), header.responses);
try {
    await server.listen();
    const page = await browser.newPage({
        viewport: SIZE,
        deviceScaleFactor: SCALE,
        colorScheme: "dark",
        timezoneId: "UTC",
    });
    await page.clock.install({ time: begin - LOADING_MS });
    await page.goto(`${server.url}/ui/overview`);
    await page.waitForSelector(".hot li");
    await page.evaluate(() => document.fonts.ready);
    await page.clock.pauseAt(begin);
    const film = new Film(page, server, folder, begin);
    for (const scene of outage) await film.show(scene);
    await film.caption("");
    await film.settle();
    await page.screenshot({ path: still });
    for (const scene of recovery) await film.show(scene);
    await film.caption("Go back to any moment");
    await film.settle();
    await film.dragTo(past, 1.2);
    await film.hold(1.2);
    encode(folder);
    const size = statSync(gif).size;
    console.log(`${film.frames} frames, ${(size / 1024).toFixed(0)} KiB`);
    if (size > MAX_BYTES) throw new Error("the animation is larger than 3 MiB");
} finally {
    await browser.close();
    await server.close();
    rmSync(folder, { recursive: true });
}
