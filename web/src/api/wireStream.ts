import { request } from "./http";
import { EventStreamParser, type ServerSent } from "./sse";
import { isObject, jsonOrNull, parseLine, type WireEvent } from "./wire";

/** The state of the connection to /wire, the node's event stream. */
export type Connection =
    | { phase: "connecting" }
    | { phase: "open" }
    | { phase: "reconnecting" | "offline"; retryAt: number }
    | { phase: "unauthorized" }
    | { phase: "closed" };

export interface WireListener {
    onEvents(events: WireEvent[]): void;
    /**
     * Called when the node cannot resume the stream at the requested event. The node then sends a
     * snapshot of the cluster state.
     */
    onReset(reason: string): void;
    onConnection(connection: Connection): void;
}

/** The number of consecutive failures after which the connection is reported as offline. */
const OFFLINE_AFTER = 5;
const MAX_DELAY_MS = 15_000;
/**
 * The read timeout. The server sends a keep-alive comment every 15 seconds, so the connection is
 * closed after three are missed.
 */
const SILENCE_MS = 45_000;

class StreamError extends Error {
    constructor(
        readonly status: number,
        readonly retryAfterMs: number | null,
    ) {
        super(status === 503 ? "the node has too many open event streams" : `HTTP ${status}`);
    }
}

/**
 * Reads the node's event stream until stopped, and reconnects automatically if the connection
 * breaks. The `after` callback returns the ID of the last event received, or null to request a new
 * stream, which starts with a snapshot.
 */
export class WireStream {
    private abort: AbortController | null = null;
    private timer: ReturnType<typeof setTimeout> | undefined;
    private failures = 0;
    private retryMs = 1_000;

    constructor(
        private readonly listener: WireListener,
        private readonly after: () => number | null,
        private readonly base = "",
    ) {}

    start(): void {
        this.stop();
        this.failures = 0;
        this.listener.onConnection({ phase: "connecting" });
        void this.connect();
    }

    /** Closes the connection without notifying the listener. */
    stop(): void {
        clearTimeout(this.timer);
        this.abort?.abort();
        this.abort = null;
    }

    close(): void {
        this.stop();
        this.listener.onConnection({ phase: "closed" });
    }

    private async connect(): Promise<void> {
        const abort = new AbortController();
        this.abort = abort;
        let waitMs: number | null = null;
        try {
            await this.read(abort);
        } catch (error) {
            if (error instanceof StreamError && [401, 403].includes(error.status)) {
                if (this.abort === abort) this.listener.onConnection({ phase: "unauthorized" });
                return;
            }
            if (error instanceof StreamError) waitMs = error.retryAfterMs;
        }
        // Ignore the outcome if the stream was stopped or restarted in the meantime.
        if (this.abort === abort) this.scheduleRetry(waitMs);
    }

    private async read(abort: AbortController): Promise<void> {
        const after = this.after();
        const query = after === null ? "" : `&after=${after}`;
        const response = await request(`${this.base}/wire?batch=1${query}`, {
            headers: { accept: "text/event-stream" },
            signal: abort.signal,
        });
        if (this.abort !== abort) return;
        if (!response.ok || response.body === null) {
            const seconds = Number(response.headers.get("retry-after"));
            throw new StreamError(response.status, seconds > 0 ? seconds * 1_000 : null);
        }
        this.listener.onConnection({ phase: "open" });
        await this.readEvents(response.body, abort);
    }

    private async readEvents(
        body: ReadableStream<Uint8Array>,
        abort: AbortController,
    ): Promise<void> {
        const parser = new EventStreamParser(
            (event) => this.dispatch(event),
            (ms) => {
                this.retryMs = ms;
            },
        );
        const decoder = new TextDecoder();
        const reader = body.getReader();
        let watchdog = setTimeout(() => abort.abort(), SILENCE_MS);
        try {
            for (;;) {
                const { done, value } = await reader.read();
                if (done || this.abort !== abort) return;
                clearTimeout(watchdog);
                watchdog = setTimeout(() => abort.abort(), SILENCE_MS);
                parser.push(decoder.decode(value, { stream: true }));
            }
        } finally {
            clearTimeout(watchdog);
        }
    }

    private dispatch(sent: ServerSent): void {
        this.failures = 0;
        const data = jsonOrNull(sent.data);
        if (sent.event === "reset") {
            const reason = isObject(data) && typeof data.reason === "string" ? data.reason : "";
            this.listener.onReset(reason);
            return;
        }
        const lines: unknown[] =
            sent.event === "batch" && Array.isArray(data)
                ? data
                : [isObject(data) ? { ...data, type: sent.event, seq: Number(sent.id) } : null];
        const events = lines.map(parseLine).filter((event) => event !== null);
        if (events.length > 0) this.listener.onEvents(events);
    }

    private scheduleRetry(waitMs: number | null): void {
        this.failures++;
        // Start with a short backoff, because the node may just be restarting. The jitter keeps
        // open dashboards from all reconnecting at the same time.
        const backoff = this.retryMs * 2 ** (this.failures - 1) * (0.3 + 0.4 * Math.random());
        const delay = waitMs ?? Math.min(backoff, MAX_DELAY_MS);
        const retryAt = Date.now() + delay;
        const phase = this.failures < OFFLINE_AFTER ? "reconnecting" : "offline";
        this.listener.onConnection({ phase, retryAt });
        this.timer = setTimeout(() => void this.connect(), delay);
    }
}
