import { fileURLToPath } from "node:url";
import { preview } from "vite";

/**
 * Serves the built dashboard, and sends it the events of a recording as if they happened now. The
 * dashboard's own playback would not do for the README, because it shows a banner and no top paths.
 */
export class Playback {
    #responses;
    #server;
    #stream;

    /** `journal` has the events so far, and `responses` has what the node answered to polls. */
    constructor(journal, responses) {
        this.journal = [...journal];
        this.#responses = responses;
    }

    async listen() {
        const configurePreviewServer = ({ middlewares }) => {
            middlewares.use((request, response, next) => {
                if (request.url.startsWith("/ui/")) next();
                else this.#respond(new URL(request.url, "http://localhost"), response);
            });
        };
        this.#server = await preview({
            root: fileURLToPath(new URL("../..", import.meta.url)),
            preview: { host: "127.0.0.1", port: 0 },
            plugins: [{ name: "playback", configurePreviewServer }],
        });
        this.url = `http://127.0.0.1:${this.#server.httpServer.address().port}`;
    }

    #respond({ pathname, search, searchParams }, response) {
        if (pathname === "/wire") {
            const after = Number(searchParams.get("after"));
            this.#stream = response.writeHead(200, { "content-type": "text/event-stream" });
            this.#send(this.journal.filter(({ seq }) => seq > after));
            return;
        }
        const now = this.journal.at(-1).t;
        const latest = this.#responses.findLast(
            ({ t, url }) => t <= now && url === pathname + search,
        );
        if (latest === undefined) response.writeHead(404).end();
        else response.end(JSON.stringify(latest.body));
    }

    play(events) {
        this.journal.push(...events);
        this.#send(events);
    }

    #send(events) {
        this.#stream.write(`event: batch\ndata: ${JSON.stringify(events)}\n\n`);
    }

    async close() {
        await this.#server?.close();
    }
}
