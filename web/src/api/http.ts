import { isObject, jsonOrNull, parseLines, type WireEvent } from "./wire";

/** The result of a request to the node. Errors are values, not exceptions. */
export type Outcome<T> =
    | { ok: true; value: T }
    | { ok: false; status: number; code: string; message: string };

/** The status if there was no response. */
const NO_RESPONSE = 0;

/** The field with the key of the session, and its name in the storage. Also in sign-in.js. */
const SESSION = "neurocache-session";

/** The node now serves a site under this host. It redirects the page to another one. */
const SHARED_HOST = 421;

/** Sends a request to the node, with the key of the session, which no other server gets. */
export async function request(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = new Headers(init.headers);
    const key = localStorage.getItem(SESSION);
    if (key !== null) headers.set(SESSION, key);
    const response = await fetch(path, { ...init, headers, credentials: "same-origin" });
    const next = response.headers.get(SESSION);
    if (next !== null && path === "/admin/session") localStorage.setItem(SESSION, next);
    if (response.status === SHARED_HOST) window.location.reload();
    return response;
}

export async function call(path: string, init: RequestInit = {}): Promise<Outcome<unknown>> {
    try {
        const response = await request(path, init);
        const text = await response.text();
        if (response.ok) return { ok: true, value: jsonOrNull(text) };
        // Some resources say in plain text what is wrong with a request.
        const body = jsonOrNull(text);
        if (response.status === 400 && body === null && text !== "") {
            return { ok: false, status: 400, code: "InvalidRequest", message: text.trim() };
        }
        return failure(response.status, body);
    } catch (error) {
        const message = error instanceof Error ? error.message : String(error);
        return { ok: false, status: NO_RESPONSE, code: "Unreachable", message };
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
    if (status === 404) return "The node found no such resource.";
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

/** Sends a request of the Raft port to the leader. Its errors are replies with the status 200. */
export async function toLeader(body: Readonly<Record<string, unknown>>): Promise<Outcome<unknown>> {
    const outcome = await post("/admin/raft?to=leader", { id: 1, ...body });
    const isError = outcome.ok && isObject(outcome.value) && isObject(outcome.value.error);
    return isError ? failure(200, outcome.value) : outcome;
}

/** Starts a session. The token is only sent over https, or to this machine. */
export async function signIn(token: string): Promise<Outcome<unknown>> {
    if (!window.isSecureContext) {
        const message = "Open this page with https. Others could read a token sent over http.";
        return { ok: false, status: NO_RESPONSE, code: "Insecure", message };
    }
    return call("/admin/session", {
        method: "POST",
        headers: { authorization: `Bearer ${token}` },
    });
}

/**
 * Starts a new session if the address has a one-time code, and removes the code from the address
 * bar. If the code is no longer valid, the browser keeps the session that it has.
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

/** Ends the session on all nodes. Without its key, this browser is signed out even if that fails. */
export async function signOut(): Promise<void> {
    await call("/admin/session", { method: "DELETE" });
    localStorage.removeItem(SESSION);
    window.location.reload();
}

/** Fetches entries of the archive. */
export function archive(query: string): Promise<Outcome<unknown>> {
    return call(`/admin/events?${query}`);
}

/** Fetches the traffic of a period, with at least `stepMs` between two points. */
export function trafficHistory(
    from: number,
    to: number,
    stepMs: number,
): Promise<Outcome<unknown>> {
    const [first, last] = [from, to].map((t) => Math.max(0, Math.round(t)));
    return call(`/metrics/history?from=${first}&to=${last}&step=${Math.ceil(stepMs / 1000)}`);
}

/** A third of what a page load may fetch. */
const JOURNAL_BYTES = 100_000;

/** Fetches the latest events of the node's journal, from a snapshot on. */
export async function history(): Promise<Outcome<WireEvent[]>> {
    try {
        const response = await request(`/wire/history?bytes=${JOURNAL_BYTES}`);
        if (!response.ok) return failure(response.status, null);
        return { ok: true, value: parseLines(await response.text()).events };
    } catch (error) {
        const message = error instanceof Error ? error.message : String(error);
        return { ok: false, status: NO_RESPONSE, code: "Unreachable", message };
    }
}
