import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** The headless shell comes first, because it takes half the CPU time of the whole browser. */
const NAMES = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

/** Returns the path of a program on the PATH, or undefined if it is not installed. */
export function findProgram(name) {
    const folders = (process.env.PATH ?? "").split(delimiter);
    return folders.map((folder) => join(folder, name)).find((file) => existsSync(file));
}

/** Returns the path of the system's Chromium, so that Playwright does not have to download one. */
export function findChromium() {
    const found = process.env.CHROMIUM || NAMES.map(findProgram).find(Boolean);
    if (!found) throw new Error(`Install one of ${NAMES.join(", ")}, or set CHROMIUM.`);
    return found;
}
