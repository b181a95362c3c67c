import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout } from "node:timers/promises";

export const SITE = "shop.example.com";

const SHARED = { "cache-control": "public, max-age=3600" };
const PRIVATE = { "cache-control": "no-store" };
const PAGES = {
    "/cart": [200, { "cache-control": "max-age=60", "set-cookie": "session=1" }],
    "/site.css": [200, { ...SHARED, "content-type": "text/css" }],
    "/photo.png": [200, { ...SHARED, "content-type": "image/png" }],
    "/tagged": [200, { ...SHARED, "cache-tag": "sale" }],
    "/search": [200, PRIVATE],
    "/wp-login.php": [404, PRIVATE],
};

/** The web server of a small shop. Every page is 1 KiB, and those not in PAGES are cacheable. */
export class Origin {
    #server = createServer((request, response) => {
        this.requests++;
        if (request.url.startsWith("/history")) {
            this.#render().then(() => response.writeHead(200, PRIVATE).end());
            return;
        }
        const [status, headers] = this.pages[request.url] ?? [200, SHARED];
        response.writeHead(this.isFailing ? 500 : status, {
            "content-type": "text/html",
            "content-length": this.bodyBytes,
            ...headers,
        });
        response.end(this.textFor(request).padEnd(this.bodyBytes, "x"));
    });

    #lastRender = Promise.resolve();

    /** Renders an expensive page. There is only one worker, which serves ten pages a second. */
    #render() {
        this.#lastRender = this.#lastRender.then(() => setTimeout(100));
        return this.#lastRender;
    }

    /** The status and the headers for each path. Tests can change them. */
    pages = { ...PAGES };

    isFailing = false;

    /** The length of every response body. */
    bodyBytes = 1024;

    /** Returns the text with which a page begins. Tests can replace this function. */
    textFor = () => "";

    /** The number of requests that have arrived. */
    requests = 0;

    async start() {
        // Keep idle connections open, so that a node's request cannot race with the origin closing
        // one.
        this.#server.keepAliveTimeout = 0;
        await once(this.#server.listen(0, "127.0.0.1"), "listening");
        this.address = `127.0.0.1:${this.#server.address().port}`;
    }

    stop() {
        this.#server.close();
        this.#server.closeAllConnections();
    }

    /** Returns an origins.yaml with these sites. The tests act as a proxy in front of the nodes. */
    configFor(hosts) {
        const sites = hosts.map((host) => `  "${host}":\n    origin: http://${this.address}\n`);
        return `trusted-proxies: ["127.0.0.1"]\nlisten: []\nsites:\n${sites.join("")}`;
    }
}
