// Checks a page with axe-core in both themes.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { assert, assertEqual } from "./harness.mjs";

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

async function violations(page, within) {
    const found = await page.evaluate(async (selector) => {
        // Reporting only violations, and not preloading assets, reduces the time to a quarter.
        const options = { resultTypes: ["violations"], preload: false };
        return (await globalThis.axe.run(selector, options)).violations;
    }, within);
    return found.map(({ id, nodes }) => {
        const where = nodes.map((node) => node.target).join(" | ");
        return `${id}: ${where.slice(0, 300)}`;
    });
}

function background(page) {
    return page.evaluate(() => getComputedStyle(document.body).backgroundColor);
}

/** Asserts that axe reports no violations in `within`, in the light and the dark theme. */
export async function inBothThemes(page, what, within = "html") {
    if (!(await page.evaluate(() => globalThis.axe !== undefined))) await page.evaluate(AXE);
    const backgrounds = [];
    for (const colorScheme of ["dark", "light"]) {
        await page.emulateMedia({ colorScheme });
        backgrounds.push(await background(page));
        assertEqual(await violations(page, within), [], `${what}, ${colorScheme}`);
    }
    assert(backgrounds[0] !== backgrounds[1], `${what}: the themes differ`);
}
