import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { expect } from "@playwright/test";
import { background } from "./page.mjs";

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Expects that axe-core finds no violations within a selector, in the dark and the light theme. */
export async function expectAccessible(page, within = "html") {
    if (await page.evaluate(() => globalThis.axe === undefined)) await page.evaluate(AXE);
    const backgrounds = [];
    for (const colorScheme of ["dark", "light"]) {
        await page.emulateMedia({ colorScheme });
        backgrounds.push(await background(page));
        const found = await page.evaluate(violationsIn, within);
        expect(found, `violations in the ${colorScheme} theme of ${page.url()}`).toEqual([]);
    }
    expect(backgrounds[0], "the background of the dark theme").not.toBe(backgrounds[1]);
}

async function violationsIn(selector) {
    // Reporting only violations, and not preloading assets, reduces the time to a quarter.
    const options = { resultTypes: ["violations"], preload: false };
    const { violations } = await globalThis.axe.run(selector, options);
    return violations.flatMap(({ id, nodes }) =>
        nodes.map(({ target, failureSummary }) => `${id} at ${target}: ${failureSummary}`),
    );
}
