import { lostReply, NO_RESPONSE, type Outcome, request, UNREACHABLE } from "./http";

/**
 * A proposed change to origins.yaml. The node edits the file as text, so that its comments and
 * formatting are preserved.
 */
export interface Change {
    title: string;
    /** The consequences of the change, which the operator sees before applying it. */
    effect: string;
    /**
     * The query parameters that make `GET /admin/config` return the file with this change applied.
     */
    query: Record<string, string>;
    /** The labels of the form's fields, by the settings with which the node's errors begin. */
    fields?: Record<string, string>;
    /** The equivalent neuroctl commands, one on each line, or an empty string if there are none. */
    command: string;
}

/**
 * The preview of a change: the validated new file, the version that it would replace, and the diff
 * between the two.
 */
export interface Preview {
    text: string;
    base: number;
    /**
     * The text of the replaced version. It is kept for undo instead of being fetched again, because
     * version 0 is each node's local configuration and can differ between nodes.
     */
    replaced: string;
    changes: string[];
    /** Why the change cannot be applied from the dashboard, or an empty string if it can. */
    refusal: string;
    /** The path of the node's `--origins` file, or an empty string if it has none. */
    file: string;
    /** The change as a unified diff for `file`, or an empty string. */
    patch: string;
    /** The problems that do not prevent the change, such as an unreachable origin. */
    warnings: string[];
    /** The access rules that the change removes from sites that remain. */
    dropped_access: string[];
    /** The dashboard's host name if a site would take it over, or else an empty string. */
    lost_host: string;
}

export interface Applied {
    version: number;
    nodes: { node: number; problem: string }[];
}

const PATH = "/admin/config";

export async function preview({ query, fields }: Change): Promise<Outcome<Preview>> {
    const outcome = await attempt(async () => {
        // Fetch the current version first. If someone applies a new version between these two
        // requests, the base is then out of date and the node rejects the change.
        const current = await send({});
        const text = await (await send(query)).text();
        // Use only the digits of the ETag, because a compressing proxy may add the weak prefix W/.
        const base = Number(current.headers.get("etag")?.replace(/\D/g, ""));
        const checked = await send({ "dry-run": "true" }, replacing(base, text));
        const found = (await checked.json()) as Preview;
        return { ...found, text, base, replaced: await current.text() };
    });
    return outcome.ok ? outcome : { ...outcome, message: withLabels(outcome.message, fields) };
}

/** Replaces the setting at the start of each error with the label of its field. */
function withLabels(errors: string, fields: Record<string, string> = {}): string {
    return errors.replace(/^[\w-]+(?=:| ")/gm, (key) => fields[key] ?? key);
}

/**
 * Applies `text` as the new origins.yaml. Fails if `base` is no longer the current version. If the
 * reply is lost, the request is sent again, and the node reports the outcome of the first attempt.
 */
export async function apply(text: string, base: number): Promise<Outcome<Applied>> {
    const put = () => attempt<Applied>(async () => (await send({}, replacing(base, text))).json());
    const first = await put();
    const outcome = first.ok || first.status !== NO_RESPONSE ? first : await put();
    if (outcome.ok || outcome.status !== NO_RESPONSE) return outcome;
    return { ...outcome, message: lostReply("The change may have been made") };
}

function replacing(base: number, body: string): RequestInit {
    return { method: "PUT", headers: { "if-match": `"${base}"` }, body };
}

async function send(query: Record<string, string>, init: RequestInit = {}): Promise<Response> {
    const response = await request(`${PATH}?${new URLSearchParams(query)}`, init);
    if (!response.ok) throw new Error((await response.text()).trim(), { cause: response.status });
    return response;
}

async function attempt<T>(run: () => Promise<T>): Promise<Outcome<T>> {
    try {
        return { ok: true, value: await run() };
    } catch (error) {
        const { message, cause } = error as Error;
        if (typeof cause !== "number") return UNREACHABLE;
        return { ok: false, status: cause, code: `HTTP ${cause}`, message };
    }
}
