// One of the origins of a demo shop: `node origin.mjs app|media|api PORT`. It is killed, not stopped.

import { hash } from "node:crypto";
import { createServer } from "node:http";

/** What each origin sends for a path, and how long it takes. */
const ORIGINS = {
    app: (path) => ({
        type: "text/html; charset=utf-8",
        bytes: 14_000,
        ms: 45,
        cache: isPersonal(path) ? "no-store" : `max-age=${path === "/" ? 5 : 15}`,
    }),
    media: () => ({
        type: "image/avif",
        bytes: 30_000,
        ms: 9,
        cache: "max-age=86400",
        tag: "images",
    }),
    api: () => ({ type: "application/json", bytes: 300, ms: 18, cache: "max-age=20" }),
};

function isPersonal(path) {
    return path === "/cart" || path === "/checkout";
}

/** Fills the bodies with markup, so that compression saves a plausible share of a page. */
const FILLER = Array.from({ length: 100 }, (_, i) => {
    const id = hash("sha256", String(i));
    return `<li class="product"><a href="/product/${i}"><img loading="lazy" src="/img/${id}.avif"></a></li>\n`;
}).join("");

const [name, port] = process.argv.slice(2);

const server = createServer((request, response) => {
    const { type, bytes, ms, cache, tag } = ORIGINS[name](request.url);
    const headers = { "content-type": type, "content-length": bytes, "cache-control": cache };
    const respond = () => {
        response.writeHead(200, tag === undefined ? headers : { ...headers, "cache-tag": tag });
        response.end(Buffer.alloc(bytes, FILLER));
    };
    setTimeout(respond, ms * (0.6 + Math.random()));
});
server.listen(Number(port), "127.0.0.1", () => process.send?.("ready"));
// Nobody kills it if its parent has died.
process.on("disconnect", () => process.exit());
