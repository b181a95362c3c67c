// Finds an installed browser; nothing is downloaded.

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";

/** The headless shell comes first: it takes half the CPU time of the whole browser. */
const NAMES = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

function onPath(name) {
    const folders = (process.env.PATH ?? "").split(delimiter);
    return folders.map((folder) => join(folder, name)).find((file) => existsSync(file));
}

export function findBrowser() {
    return process.env.CHROMIUM ?? NAMES.map(onPath).find((file) => file !== undefined);
}

/** Returns the path of the browser. Without one, exits successfully, or with an error in CI. */
export function browserOrExit() {
    const found = findBrowser();
    if (found !== undefined) return found;
    const isRequired = process.env.CI === "true" || process.env.NEURO_REQUIRE_BROWSER === "1";
    console.log(
        `browser tests skipped: CHROMIUM is not set, and PATH has none of ${NAMES.join(", ")}`,
    );
    process.exit(isRequired ? 1 : 0);
}

export function launch(executablePath) {
    const isRoot = process.getuid?.() === 0;
    const args = ["--enable-precise-memory-info", "--js-flags=--expose-gc"];
    return chromium.launch({ executablePath, args: isRoot ? ["--no-sandbox", ...args] : args });
}
