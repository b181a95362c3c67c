// Prints the compressed size of the built dashboard.

import { readdirSync, readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";

const KINDS = { ".js": "JavaScript", ".css": "CSS", ".woff2": "fonts" };
const ASSETS = new URL("../dist/assets/", import.meta.url);

const sizes = Object.entries(KINDS).map(([extension, kind]) => {
    const bytes = readdirSync(ASSETS)
        .filter((name) => name.endsWith(extension))
        .reduce((sum, name) => sum + gzipSync(readFileSync(new URL(name, ASSETS))).length, 0);
    return `${(bytes / 1000).toFixed(1)} kB of ${kind}`;
});
console.log(`Dashboard size with gzip: ${sizes.join(", ")}`);
