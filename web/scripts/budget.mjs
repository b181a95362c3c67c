// Fails if the built page exceeds its size limits.

import { readdirSync, readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";

const LIMITS = { ".js": 150_000, ".css": 12_000, ".woff2": 55_000 };
const ASSETS = new URL("../dist/assets/", import.meta.url);

const sizes = { ".js": 0, ".css": 0, ".woff2": 0 };
for (const name of readdirSync(ASSETS)) {
    const end = Object.keys(LIMITS).find((each) => name.endsWith(each));
    if (end !== undefined) sizes[end] += gzipSync(readFileSync(new URL(name, ASSETS))).length;
}
for (const [end, limit] of Object.entries(LIMITS)) {
    if (sizes[end] <= limit) continue;
    console.error(
        `The ${end} files have ${sizes[end]} bytes with gzip, but the limit is ${limit}.`,
    );
    console.error("Repeat this check with: bin/build-web && npm --prefix web run budget");
    process.exitCode = 1;
}
const shares = Object.entries(LIMITS).map(([end, limit]) => `${end} ${sizes[end]} of ${limit}`);
console.log(`Dashboard bytes with gzip: ${shares.join(", ")}`);
