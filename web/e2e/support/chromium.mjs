import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** The headless shell comes first, because it takes half the CPU time of the whole browser. */
const NAMES = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

/** Returns the path of the system's Chromium, so that Playwright does not have to download one. */
export function findChromium() {
    const folders = (process.env.PATH ?? "").split(delimiter);
    const candidates = NAMES.flatMap((name) => folders.map((folder) => join(folder, name)));
    const found = process.env.CHROMIUM || candidates.find((file) => existsSync(file));
    if (!found) throw new Error(`Install one of ${NAMES.join(", ")}, or set CHROMIUM.`);
    return found;
}
