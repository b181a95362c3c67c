import { isObject, jsonOrNull, parseLines, type WireEvent } from "./wire";

/** The result of a request to the node. Errors are returned instead of thrown. */
export type Outcome<T> =
    { ok: true; value: T } | { ok: false; status: number; code: string; message: string };

/** The status that is reported when no response was received. */
export const NO_RESPONSE = 0;

const NO_REPLY = "No reply arrived from the node.";

/** Browsers give no reason for a missing response, only words such as "Failed to fetch". */
export const UNREACHABLE: Outcome<never> = {
    ok: false,
    status: NO_RESPONSE,
    code: "Unreachable",
    message: NO_REPLY,
};

/** Returns the message for a write whose reply was lost. */
export function lostReply(doubt: string): string {
    return `${NO_REPLY} ${doubt}. It is safe to try again.`;
}

/** The statuses that the node explains in plain text. A proxy may send them with a page of HTML. */
const EXPLAINED = [400, 403, 413, 503];

/**
 * The name of both the header and the localStorage item that hold the session key. It must match
 * the name in sign-in.js.
 */
const SESSION = "neurocache-session";

/**
 * The status that the node returns once a site has taken over the dashboard's host name. Reloading
 * the page lets the node redirect the browser to a different host name.
 */
const SHARED_HOST = 421;

/**
 * Sends a request to the node with the session key in a header. Unlike a cookie, the key is never
 * sent to any other server.
 */
export async function request(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = new Headers(init.headers);
    const key = localStorage.getItem(SESSION);
    if (key !== null) headers.set(SESSION, key);
    const response = await fetch(path, { ...init, headers, credentials: "same-origin" });
    const next = response.headers.get(SESSION);
    if (next !== null && path === "/admin/session") localStorage.setItem(SESSION, next);
    if (response.status === SHARED_HOST) reloadAfterDialog();
    return response;
}

function reload(): void {
    window.location.reload();
}

/** Lets the user read the result of the change that has taken the host name away. */
function reloadAfterDialog(): void {
    const dialog = document.querySelector("dialog[open]");
    if (dialog === null) reload();
    else dialog.addEventListener("close", reload);
}

export async function call(path: string, init: RequestInit = {}): Promise<Outcome<unknown>> {
    try {
        const response = await request(path, init);
        const text = await response.text();
        if (response.ok) return { ok: true, value: jsonOrNull(text) };
        const body = jsonOrNull(text);
        const { status } = response;
        if (EXPLAINED.includes(status) && body === null && /^[^<]/.test(text)) {
            const code = status === 400 ? "InvalidRequest" : `HTTP ${status}`;
            return { ok: false, status, code, message: text.trim() };
        }
        return failure(status, body);
    } catch {
        return UNREACHABLE;
    }
}

function failure(status: number, body: unknown): Outcome<never> {
    const error = isObject(body) && isObject(body.error) ? body.error : {};
    const code = typeof error.code === "string" ? error.code : `HTTP ${status}`;
    const message = typeof error.message === "string" ? error.message : defaultMessage(status);
    return { ok: false, status, code, message };
}

function defaultMessage(status: number): string {
    if (status === 401) return "Sign in with a token first.";
    if (status === 403) return "This session is not allowed to do that.";
    if (status === 404) return "The requested resource was not found on this node.";
    if (status === 424) return "The node cannot reach a leader. Try again in a moment.";
    if (status === 503) return "The node is temporarily unavailable. Try again in a moment.";
    return `The node responded with status ${status}.`;
}

export function post(path: string, body: unknown): Promise<Outcome<unknown>> {
    return call(path, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(body),
    });
}

/**
 * Sends a Raft client request to the leader through this node. The leader's errors arrive with HTTP
 * status 200, so they are detected from the response body.
 */
export async function toLeader(body: Readonly<Record<string, unknown>>): Promise<Outcome<unknown>> {
    const outcome = await post("/admin/raft?to=leader", { id: 1, ...body });
    const isError = outcome.ok && isObject(outcome.value) && isObject(outcome.value.error);
    return isError ? failure(200, outcome.value) : outcome;
}

/** Exchanges a token for a session. The token is sent only over HTTPS or to localhost. */
export async function signIn(token: string): Promise<Outcome<unknown>> {
    if (!window.isSecureContext) {
        const message =
            "Open this page over HTTPS to sign in. A token sent over plain HTTP could be intercepted.";
        return { ok: false, status: NO_RESPONSE, code: "Insecure", message };
    }
    return call("/admin/session", {
        method: "POST",
        headers: { authorization: `Bearer ${token}` },
    });
}

/**
 * Starts a new session if the URL contains a one-time code, and removes the code from the address
 * bar. If the code is no longer valid, the browser keeps its existing session.
 */
export async function signInByLink(): Promise<void> {
    const code = /^#code=([\w-]+)$/.exec(window.location.hash)?.[1];
    if (code === undefined) return;
    window.history.replaceState(null, "", window.location.pathname + window.location.search);
    if ((await signIn(code)).ok) window.location.reload();
}

export function hasSession(): boolean {
    return localStorage.getItem(SESSION) !== null;
}

/**
 * Ends the session on all nodes. This browser is signed out even if the request fails, because the
 * session key is always deleted.
 */
export async function signOut(): Promise<void> {
    await call("/admin/session", { method: "DELETE" });
    localStorage.removeItem(SESSION);
    window.location.reload();
}

/** Fetches entries from the node's long-term event archive. */
export function archive(query: string): Promise<Outcome<unknown>> {
    return call(`/admin/events?${query}`);
}

/** Fetches the traffic history between two timestamps, with data points at least `stepMs` apart. */
export function trafficHistory(
    from: number,
    to: number,
    stepMs: number,
): Promise<Outcome<unknown>> {
    const [first, last] = [from, to].map((t) => Math.max(0, Math.round(t)));
    return call(`/metrics/history?from=${first}&to=${last}&step=${Math.ceil(stepMs / 1000)}`);
}

/**
 * The amount of recent events to load, in bytes. This is a third of the download budget for a page
 * load.
 */
export const JOURNAL_BYTES = 100_000;

/**
 * Fetches the most recent events from the node's journal, starting with a snapshot of the cluster
 * state. Without a limit on `bytes`, it fetches the whole journal.
 */
export async function history(bytes?: number): Promise<Outcome<WireEvent[]>> {
    try {
        const response = await request(
            `/wire/history${bytes === undefined ? "" : `?bytes=${bytes}`}`,
        );
        if (!response.ok) return failure(response.status, null);
        return { ok: true, value: parseLines(await response.text()).events };
    } catch {
        return UNREACHABLE;
    }
}
