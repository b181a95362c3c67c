// A fake node. It serves the built page with the headers of a real node, and /wire, /wire/history,
// /metrics.json, /health and /admin from a recording.

import { createReadStream, existsSync, readFileSync, statSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { fixtures, recordingOf } from "../scripts/fixtures.mjs";
import { answerAdmin, json } from "./serverAdmin.mjs";
import { snapshotAfter } from "./serverSnapshot.mjs";
import { REQUESTS, traffic } from "./serverTraffic.mjs";

const DIST = fileURLToPath(new URL("../dist/", import.meta.url));

const RECORDINGS = new URL("../recordings/", import.meta.url);

/** Returns a recording of real nodes, which is also served at /ui/recordings/<name>.ndjson. */
export function readRecording(name) {
    return gunzipSync(readFileSync(new URL(`${name}.ndjson.gz`, RECORDINGS)));
}

export const SECURITY_HEADERS = {
    "content-security-policy":
        "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; object-src 'none'",
    "x-content-type-options": "nosniff",
    "referrer-policy": "no-referrer",
};

/** Files with a hash in their name never change. */
const IMMUTABLE = "public, max-age=31536000, immutable";

const TYPES = {
    ".html": "text/html; charset=utf-8",
    ".js": "text/javascript",
    ".css": "text/css",
    ".svg": "image/svg+xml",
    ".woff2": "font/woff2",
    ".ndjson": "application/x-ndjson",
};

export class FixtureServer {
    /** @param lines the initial journal, which `play` extends */
    constructor(lines = []) {
        this.readers = new Set();
        this.sockets = new Set();
        this.begin(lines);
        this.server = createServer((request, response) => this.handle(request, response));
        this.server.on("connection", (socket) => {
            this.sockets.add(socket);
            socket.on("close", () => this.sockets.delete(socket));
        });
    }

    /** Resets the server to a new node at the same address. */
    begin(lines) {
        this.dropReaders();
        this.journal = [...lines];
        this.folded = undefined;
        this.isAuthorized = true;
        this.key = null;
        this.isOffline = false;
        this.canWrite = true;
        this.isBroken = false;
        /** Never responds to purge estimates. */
        this.isSilent = false;
        /** Reconnection delay sent to readers. */
        this.retryMs = 200;
        /** Changes applied to the next snapshots, such as `{ version }`. */
        this.snapshotChange = {};
        this.calls = [];
        /** Returns the response of /admin/traffic. */
        this.traffic = (query, now) => traffic(REQUESTS, query, now);
        /** The response of /metrics/history. */
        this.past = { step: 10, columns: ["outcomes.hit"], nodes: [] };
        /** The entries of /admin/events, besides those in the journal. */
        this.archive = [];
        /** The URLs of the requests for the past. */
        this.reads = [];
    }

    async listen(port = 0) {
        await new Promise((done) => this.server.listen(port, "127.0.0.1", done));
        this.url = `http://127.0.0.1:${this.server.address().port}`;
        return this.url;
    }

    async close() {
        for (const socket of this.sockets) socket.destroy();
        await new Promise((done) => this.server.close(done));
    }

    /** Appends events to the journal and sends them to every reader. */
    play(lines) {
        this.journal.push(...lines);
        for (const reader of this.readers) sendBatches(reader, lines);
    }

    /** Sends an event to every reader without adding it to the journal. */
    send(event, id, data) {
        for (const reader of this.readers) send(reader, event, id, data);
    }

    dropReaders() {
        for (const reader of this.readers) reader.socket?.destroy();
        this.readers.clear();
    }

    handle(request, response) {
        const url = new URL(request.url, "http://localhost");
        if (this.isOffline) {
            request.socket.destroy();
            return;
        }
        for (const [name, value] of Object.entries(SECURITY_HEADERS))
            response.setHeader(name, value);
        if (url.pathname === "/ui" || url.pathname.startsWith("/ui/")) page(url.pathname, response);
        else if (url.pathname === "/admin/session") this.session(request, response);
        else if (
            !this.isAuthorized ||
            (this.key && request.headers["neurocache-session"] !== this.key)
        )
            json(response, 401, {
                error: { code: "Unauthorized", message: "A token is required." },
            });
        else if (url.pathname === "/wire") this.wire(request, url, response);
        else if (/^\/(wire\/history|metrics\/history|admin\/events)$/.test(url.pathname))
            this.history(url, response);
        else if (url.pathname === "/health") json(response, 200, { ok: true });
        else if (url.pathname === "/metrics.json")
            json(response, 200, lastOf(this.journal, "stats")?.stats ?? {});
        else answerAdmin(this, request, url, response);
    }

    session(request, response) {
        if (request.method === "DELETE") {
            this.isAuthorized = false;
            response.writeHead(204).end();
            return;
        }
        if (request.headers.authorization !== "Bearer right-token") {
            json(response, 401, {
                error: { code: "Unauthorized", message: "Invalid token." },
            });
            return;
        }
        this.isAuthorized = true;
        this.key = "key-of-the-session";
        response.writeHead(204, {
            "neurocache-session": this.key,
            "set-cookie": "neurocache-session=1; HttpOnly; SameSite=Strict",
        });
        response.end();
    }

    wire(request, url, response) {
        response.writeHead(200, {
            "content-type": "text/event-stream",
            "cache-control": "no-store",
        });
        response.write(`retry: ${this.retryMs}\n\n`);
        const after = Number(
            request.headers["last-event-id"] ?? url.searchParams.get("after") ?? Number.NaN,
        );
        this.calls.push({ wire: Number.isNaN(after) ? null : after });
        if (Number.isNaN(after)) this.sendSnapshot(response);
        else this.resume(response, after);
        this.readers.add(response);
        response.on("close", () => this.readers.delete(response));
    }

    resume(response, after) {
        const newest = this.journal.at(-1)?.seq ?? 0;
        const oldest = this.journal[0]?.seq ?? 0;
        if (after > newest || after < oldest - 1) {
            send(response, "reset", null, { reason: after > newest ? "future" : "expired" });
            this.sendSnapshot(response);
            return;
        }
        sendBatches(
            response,
            this.journal.filter((line) => line.seq > after),
        );
    }

    /** Sends the current state of the cluster. */
    sendSnapshot(response) {
        if (this.journal[0]?.type !== "snapshot") return;
        const { seq: _seq, type: _type, ...data } = this.fold();
        send(response, "snapshot", data.newest, { ...data, ...this.snapshotChange });
    }

    /** Computes the current state. Cached, because 10,000 lines take as long as starting the page. */
    fold() {
        if (this.folded?.size !== this.journal.length) {
            this.folded = { size: this.journal.length, snapshot: snapshotAfter(this.journal) };
        }
        return this.folded.snapshot;
    }

    history(url, response) {
        this.reads.push(url);
        const get = (name, other) => url.searchParams.get(name) || other;
        const [from, to] = [Number(get("from", 0)), Number(get("to", Number.MAX_SAFE_INTEGER))];
        if (url.pathname === "/wire/history") {
            response.writeHead(200, { "content-type": "application/x-ndjson" });
            response.end(
                this.journal
                    .slice(-10_000)
                    .map((line) => JSON.stringify(line))
                    .join("\n"),
            );
        } else if (url.pathname === "/metrics/history") {
            const cut = (each) => ({
                ...each,
                points: each.points.filter(
                    ([t]) => (t + this.past.step) * 1000 > from && t * 1000 <= to,
                ),
                origins: each.origins?.map(cut),
            });
            json(response, 200, { ...this.past, nodes: this.past.nodes.map(cut) });
        } else {
            const found = [
                ...this.archive,
                ...this.journal.filter(({ type }) => type === "archived"),
            ]
                .filter(
                    ({ kind, since, until }) =>
                        get("kinds", kind).includes(kind) && since <= to && until >= from,
                )
                .sort((a, b) => b.since - a.since);
            const limit = Number(get("limit", 100));
            json(response, 200, { events: found.slice(0, limit), more: found.length > limit });
        }
    }
}

function send(response, event, id, data) {
    const idLine = id === null ? "" : `id: ${id}\n`;
    response.write(`event: ${event}\n${idLine}data: ${JSON.stringify(data)}\n\n`);
}

function sendBatches(response, lines) {
    for (let i = 0; i < lines.length; i += 500) {
        const batch = lines.slice(i, i + 500);
        send(response, "batch", batch.at(-1).seq, batch);
    }
}

function lastOf(lines, type) {
    return lines.findLast((line) => line.type === type);
}

/** Serves a file, or the page for any other path below /ui. */
function page(path, response) {
    const below = normalize(path.replace(/^\/ui\/?/, "")).replace(/^(\.\.[/\\])+/, "");
    const fixture = /^fixtures\/(\w+)\.ndjson$/.exec(below)?.[1];
    if (fixture !== undefined && fixtures[fixture] !== undefined) {
        response.writeHead(200, { "content-type": TYPES[".ndjson"] });
        response.end(recordingOf(fixtures[fixture]()));
        return;
    }
    const recording = /^recordings\/([\w-]+)\.ndjson$/.exec(below)?.[1];
    if (recording !== undefined) {
        response.writeHead(200, { "content-type": TYPES[".ndjson"] });
        response.end(readRecording(recording));
        return;
    }
    const file = join(DIST, below);
    const isFile = existsSync(file) && statSync(file).isFile();
    const found = isFile ? file : join(DIST, "index.html");
    response.writeHead(200, {
        "content-type": TYPES[extname(found)] ?? "application/octet-stream",
        "cache-control": isFile && below.startsWith("assets/") ? IMMUTABLE : "no-cache",
    });
    createReadStream(found).pipe(response);
}

/** For manual use: `node e2e/server.mjs normal 8099`. */
if (process.argv[1] === fileURLToPath(import.meta.url)) {
    const server = new FixtureServer(fixtures[process.argv[2] ?? "normal"]());
    console.log(`${await server.listen(Number(process.argv[3] ?? 0))}/ui/`);
}
