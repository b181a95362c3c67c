// Visitors of a demo shop, who come through a load balancer in front of the nodes.

import { Agent, get } from "node:http";

export const HOST = "shop.example.com";

const TICK_MS = 25;
const MAX_IN_PROGRESS = 200;
const TIMEOUT_MS = 10_000;
/** How long the load balancer avoids a node that did not answer. */
const AVOID_MS = 1_000;

const STYLES = ["aurora", "birch", "copper", "dune", "ember", "fjord"];
const THINGS = ["lamp", "chair", "vase", "rug", "mug"];

/** Picks one of a list. The first ones are far more popular. */
function popular(list) {
    return list[Math.floor(list.length * Math.random() ** 2.2)];
}

/** Returns the paths that one visitor requests. */
function visit() {
    const paths = ["/", "/img/hero-winter.avif"];
    for (let i = 0; i < 2; i++) {
        const product = `${popular(STYLES)}-${popular(THINGS)}`;
        paths.push(`/product/${product}`, `/img/${product}-1.avif`, `/img/${product}-2.avif`);
        paths.push(`/api/stock?sku=${product}`);
    }
    if (Math.random() < 0.4) paths.push(`/search?q=${popular(THINGS)}`);
    if (Math.random() < 0.25) paths.push("/cart");
    if (Math.random() < 0.1) paths.push("/checkout");
    return paths;
}

export class Visitors {
    #responses = 0;
    #errors = new Map();
    #agent = new Agent({ keepAlive: true });
    #edges;
    #next = 0;
    #visits = 0;
    #queue = [];
    #inProgress = 0;
    #timer;

    /** @param ports of the nodes, on this host */
    constructor(ports) {
        this.#edges = ports.map((port) => ({ port, avoidUntil: 0 }));
    }

    /** Starts the traffic, or changes its rate. */
    begin(requestsPerSecond) {
        let due = 0;
        clearInterval(this.#timer);
        this.#timer = setInterval(() => {
            for (due += (requestsPerSecond * TICK_MS) / 1000; due >= 1; due--) {
                if (this.#inProgress < MAX_IN_PROGRESS) this.#send();
            }
        }, TICK_MS);
    }

    end() {
        clearInterval(this.#timer);
        this.#agent.destroy();
    }

    /** Says what the visitors got since the last call. */
    report() {
        const errors = [...this.#errors].map(([path, count]) => `${count} for ${path}`);
        const text = `${this.#responses} responses; errors: ${errors.join(", ") || "none"}`;
        this.#responses = 0;
        this.#errors.clear();
        return text;
    }

    #send() {
        if (this.#queue.length === 0) {
            const visitor = `203.0.113.${this.#visits++ % 250}`;
            this.#queue = visit().map((path) => ({ path, visitor }));
        }
        this.#inProgress++;
        this.#request(this.#queue.shift(), this.#edges.length);
    }

    #edge() {
        const now = Date.now();
        const usable = this.#edges.filter(({ avoidUntil }) => avoidUntil <= now);
        const choices = usable.length === 0 ? this.#edges : usable;
        return choices[this.#next++ % choices.length];
    }

    #request(wanted, triesLeft) {
        const edge = this.#edge();
        const headers = {
            host: HOST,
            accept: /^\/(img|api)\//.test(wanted.path) ? "*/*" : "text/html",
            "accept-encoding": "gzip, br",
            "user-agent": "Mozilla/5.0",
            "x-forwarded-for": wanted.visitor,
            "x-forwarded-proto": "https",
        };
        const { port } = edge;
        const options = { host: "127.0.0.1", port, path: wanted.path, headers, agent: this.#agent };
        const request = get({ ...options, timeout: TIMEOUT_MS }, (response) => {
            // A broken response is incomplete when it closes.
            response.on("error", () => {});
            response.on("close", () =>
                this.#end(wanted.path, response.complete && response.statusCode < 500),
            );
            response.resume();
        });
        request.on("timeout", () => request.destroy(new Error("timeout")));
        request.on("error", () => {
            edge.avoidUntil = Date.now() + AVOID_MS;
            if (triesLeft > 1) this.#request(wanted, triesLeft - 1);
            else this.#end(wanted.path, false);
        });
    }

    #end(path, isServed) {
        this.#inProgress--;
        this.#responses++;
        if (!isServed) this.#errors.set(path, (this.#errors.get(path) ?? 0) + 1);
    }
}
