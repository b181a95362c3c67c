import { once } from "node:events";
import { createServer, request as forward } from "node:http";

/**
 * The network between the browser and a real node. A test can break the event stream, hold it back,
 * or add events that a node does not produce on demand. `page.route` cannot do that, because it
 * only delivers complete responses.
 */
export class Relay {
    #server = createServer((request, response) => this.#forward(request, response));
    #streams = new Set();
    #isHolding = false;

    /** While this is set, every request fails. */
    isOffline = false;
    /** The id of the last event that was sent to the browser. */
    lastId = 0;
    /** The last snapshot that the node has sent. */
    snapshot = null;

    constructor(target) {
        this.target = target;
    }

    async start() {
        this.#server.keepAliveTimeout = 0;
        await once(this.#server.listen(0, "127.0.0.1"), "listening");
        this.url = `http://127.0.0.1:${this.#server.address().port}`;
    }

    stop() {
        this.#server.close();
        this.#server.closeAllConnections();
    }

    #forward(request, response) {
        if (this.isOffline) {
            response.destroy();
            return;
        }
        const { method, url: path, headers } = request;
        const isStream = path.startsWith("/wire?");
        if (isStream) delete headers["accept-encoding"];
        const outgoing = forward(this.target, { method, path, headers }, (reply) => {
            response.writeHead(reply.statusCode, reply.headers);
            if (isStream) this.#forwardEvents(reply, response);
            else reply.pipe(response);
        });
        outgoing.on("error", (error) => response.destroy(error));
        response.on("close", () => {
            this.#streams.delete(response);
            if (!response.writableEnded) outgoing.destroy();
        });
        request.pipe(outgoing);
    }

    /** Forwards only whole messages, so that a test can insert its own between them. */
    #forwardEvents(reply, response) {
        this.#streams.add(response);
        let rest = "";
        reply.setEncoding("utf8").on("data", (chunk) => {
            const messages = (rest + chunk).split("\n\n");
            rest = messages.pop();
            if (!this.#streams.has(response)) return;
            if (this.#isHolding) {
                // Keep a stream alive once it has begun, or the page would give up on it during a
                // slow test.
                if (this.lastId > 0) response.write(": keep-alive\n\n");
                return;
            }
            for (const message of messages) {
                const lines = message.split("\n").map((line) => line.split(/: (.*)/s, 2));
                const { event, id, data } = Object.fromEntries(lines);
                if (id !== undefined) this.lastId = Number(id);
                if (event === "snapshot") this.snapshot = JSON.parse(data);
                response.write(`${message}\n\n`);
            }
        });
    }

    /** Breaks the open streams. The next one gets the node's events again. */
    cut() {
        for (const stream of this.#streams) stream.destroy();
        this.#streams.clear();
        this.#isHolding = false;
    }

    /** Keeps the streams open, but drops the node's events from now on. */
    hold() {
        this.#isHolding = true;
    }

    /** Sends a message in place of the node's events, whose ids it would otherwise clash with. */
    send(event, id, data) {
        this.hold();
        this.lastId = id;
        for (const stream of this.#streams) {
            stream.write(`event: ${event}\nid: ${id}\ndata: ${JSON.stringify(data)}\n\n`);
        }
    }

    /** Sends events, assigning them the next consecutive IDs. */
    play(events) {
        const batch = events.map((event, i) => ({ ...event, seq: this.lastId + 1 + i }));
        this.send("batch", this.lastId + batch.length, batch);
    }
}

/** Returns events that each stand for three messages from node 1 to one of its followers. */
export function appends(count) {
    const append = { type: "append", node: 1, from: 1, n: 3, entries: 1, bytes: 0, match: 1 };
    return Array.from({ length: count }, (_, i) => ({ ...append, t: Date.now(), to: 2 + (i % 2) }));
}
