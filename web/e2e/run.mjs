// Runs the tests that `node --import` has declared against the built page.

import { existsSync } from "node:fs";
import { browserOrExit, launch } from "./browser.mjs";
import { runAll } from "./harness.mjs";

if (!existsSync(new URL("../dist/index.html", import.meta.url))) {
    console.log("dist/ is missing: run npm run build");
    process.exit(1);
}
const browser = await launch(browserOrExit());
const failed = await runAll(browser, process.argv[2] ?? "");
await browser.close();
process.exit(failed === 0 ? 0 : 1);
