// A minimal test runner. Each test gets a page and a fake node, and waits for conditions with a
// deadline instead of sleeping.

import { fixtures } from "../scripts/fixtures.mjs";
import { FixtureServer } from "./server.mjs";

/** Only a test that fails waits this long. */
const DEADLINE_MS = 30_000;

const tests = [];
const fixtureLines = new Map();

/** Returns the lines of a fixture, which are created only once. Do not modify them. */
export function linesOf(name) {
    if (!fixtureLines.has(name)) fixtureLines.set(name, fixtures[name]());
    return fixtureLines.get(name);
}

/**
 * Declares a test. Options:
 * - `fixture`: the journal of the node
 * - `context`: options of the browser context
 * - `mayLog`: console errors that the test provokes
 * - `isAlone`: run without parallel tests, for measurements
 * - `changesPage`: the page cannot be reused, because a reload does not undo the test's changes
 */
export function test(name, options, run) {
    tests.push({ name, options, run });
}

export function assert(condition, what) {
    if (!condition) throw new Error(what);
}

export function assertEqual(actual, wanted, what) {
    const [a, b] = [JSON.stringify(actual), JSON.stringify(wanted)];
    if (a !== b) throw new Error(`${what}: expected ${b}, got ${a}`);
}

/** Waits until `probe` returns a truthy value. The error after a timeout contains the last value. */
export async function eventually(what, probe, deadlineMs = DEADLINE_MS) {
    const end = performance.now() + deadlineMs;
    let last;
    while (performance.now() < end) {
        try {
            last = await probe();
        } catch (error) {
            last = error;
        }
        if (last && !(last instanceof Error)) return last;
        await new Promise((next) => setTimeout(next, 25));
    }
    throw new Error(
        `timed out after ${deadlineMs} ms: ${what} (last: ${String(last).slice(0, 300)})`,
    );
}

/** Opens a path below /ui. */
export async function open(page, server, path = "/") {
    await page.goto(`${server.url}/ui${path}`);
    return page;
}

/** Navigates within the page, without reloading it. */
export async function follow(page, path) {
    await page.evaluate((to) => {
        history.pushState(null, "", `/ui${to}`);
        dispatchEvent(new PopStateEvent("popstate"));
    }, path);
}

/** Stops the time of a page that is not open yet. Its timers then fire only when the test says so. */
export async function stopClock(page) {
    // The clock runs between the two calls, and cannot pause in its past.
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(Date.now());
}

/** Waits until canvases are drawn, which is a frame after their data or their font has arrived. */
export function drawn(page) {
    return page.evaluate(async () => {
        await document.fonts.ready;
        for (let i = 0; i < 3; i++) await new Promise((next) => requestAnimationFrame(next));
    });
}

/** Returns the number of events that the page has loaded. */
export async function loadedCount(page) {
    return Number(await page.getByTestId("slider").getAttribute("max")) + 1;
}

/** Opens a page on the fixture `normal` and waits for all its events. */
export async function openFull(page, server) {
    await open(page, server);
    await eventually("10,000 events", async () => (await loadedCount(page)) === 10_001);
}

/** Repeats the start of the fixture under new ids. */
export function repeated(server, count) {
    const { seq, t } = server.journal.at(-1);
    const from = linesOf("normal")[1].t;
    return linesOf("normal")
        .slice(1, count + 1)
        .map((line, i) => ({ ...line, seq: seq + 1 + i, t: t + (line.t - from) }));
}

export function textOf(page, selector) {
    return page.locator(selector).first().textContent();
}

/** Collects what must not happen in any test: errors, CSP violations, and requests to other hosts. */
function watch(page, server, mayLog) {
    const problems = [];
    page.on("request", (request) => {
        const url = request.url();
        if (!url.startsWith(server.url) && !/^(blob|about):/.test(url))
            problems.push(`off-origin ${url}`);
    });
    page.on("pageerror", (error) => {
        if (!mayLog.test(String(error))) problems.push(String(error));
    });
    page.on("console", (message) => {
        const isError = message.type() === "error" && !mayLog.test(message.text());
        if (isError) problems.push(message.text());
    });
    return async () => {
        const violations = await page.evaluate(() => globalThis.violations).catch(() => []);
        return [...problems, ...violations];
    };
}

const NOTHING = /^$/;
const VIEWPORT = { width: 1280, height: 800 };

async function newPage(browser, options) {
    const context = await browser.newContext({ viewport: VIEWPORT, ...options.context });
    await context.addInitScript(() => {
        globalThis.violations = [];
        document.addEventListener("securitypolicyviolation", (event) => {
            globalThis.violations.push(`${event.violatedDirective} ${event.blockedURI}`);
        });
    });
    const page = await context.newPage();
    page.setDefaultTimeout(DEADLINE_MS);
    return page;
}

/**
 * Runs tests sequentially. Creating a page and compiling the scripts for a new origin takes half of
 * the time of a test. Therefore pages of passed tests are reused for tests with the same context.
 */
class Worker {
    constructor(browser) {
        this.browser = browser;
        this.server = new FixtureServer();
        this.idle = new Map();
    }

    async run(tests) {
        await this.server.listen();
        let failed = 0;
        for (let next = tests.next(); !next.done; next = tests.next()) {
            if (!(await this.runAndReport(next.value))) failed++;
        }
        for (const page of this.idle.values()) await page.context().close();
        await this.server.close();
        return failed;
    }

    async runAndReport(each) {
        const from = performance.now();
        try {
            await this.runOne(each);
            console.log(`  ok ${each.name} (${Math.round(performance.now() - from)} ms)`);
            return true;
        } catch (error) {
            console.log(`FAIL ${each.name}\n     ${error.stack ?? error}`);
            return false;
        }
    }

    async runOne({ options, run }) {
        const { server } = this;
        server.begin(options.fixture === undefined ? [] : linesOf(options.fixture));
        const page = await this.take(options);
        try {
            const problems = watch(page, server, options.mayLog ?? NOTHING);
            await run({ page, server });
            assertEqual(await problems(), [], "no other errors");
            await this.release(page, options);
        } catch (error) {
            await page.context().close();
            throw error;
        }
    }

    async take(options) {
        const key = keyOf(options);
        const idle = this.idle.get(key);
        this.idle.delete(key);
        return idle ?? newPage(this.browser, options);
    }

    async release(page, options) {
        const key = keyOf(options);
        if (key === null) {
            await page.context().close();
            return;
        }
        await page.goto("about:blank");
        page.removeAllListeners();
        await page.setViewportSize(options.context?.viewport ?? VIEWPORT);
        await page.emulateMedia({ colorScheme: null });
        await page.context().clearCookies();
        this.idle.set(key, page);
    }
}

/** Returns a key for interchangeable pages; null if the page cannot be reused. */
function keyOf({ context = {}, isAlone, changesPage }) {
    return isAlone || changesPage ? null : JSON.stringify(context);
}

/** Number of parallel workers. More would not help on two cores. */
const WORKERS = 2;

/** Runs tests on several workers, each of which takes the next test when it is idle. */
async function runWorkers(browser, chosen, workers) {
    const left = chosen.values();
    const counts = Array.from({ length: workers }, () => new Worker(browser).run(left));
    return (await Promise.all(counts)).reduce((sum, failed) => sum + failed, 0);
}

export async function runAll(browser, only) {
    const begin = performance.now();
    const chosen = tests.filter(({ name }) => name.includes(only));
    const together = chosen.filter(({ options }) => !options.isAlone);
    const alone = chosen.filter(({ options }) => options.isAlone);
    const failed =
        (await runWorkers(browser, together, WORKERS)) + (await runWorkers(browser, alone, 1));
    const seconds = ((performance.now() - begin) / 1000).toFixed(1);
    console.log(`${failed === 0 ? "all passed" : `${failed} failed`} in ${seconds} s`);
    return failed;
}
