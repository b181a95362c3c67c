import { type Outcome, request } from "./http";

/** A change of origins.yaml. The node edits the text, so that comments and layout stay. */
export interface Change {
    title: string;
    /** What the operator must know before applying it. */
    effect: string;
    /** The parameters of `GET /admin/config` that return the changed file. */
    query: Record<string, string>;
    /** The version that it replaces, if that is not the one that the query returns. */
    base?: number;
    /** The equivalent neuroctl command. */
    command: string;
}

/** A valid file, the version that it would replace, and the lines in which they differ. */
export interface Preview {
    text: string;
    base: number;
    changes: string[];
}

export interface Applied {
    version: number;
    nodes: { node: number; problem: string }[];
}

const PATH = "/admin/config";

export function preview({ query, base: given }: Change): Promise<Outcome<Preview>> {
    return attempt(async () => {
        const response = await send(query);
        const text = await response.text();
        // A proxy that compresses makes the tag weak.
        const base = given ?? Number(response.headers.get("etag")?.replace(/\D/g, ""));
        const checked = await send({ "dry-run": "true" }, replacing(base, text));
        return { text, base, changes: ((await checked.json()) as Preview).changes };
    });
}

/** Activates exactly what was previewed. Fails if another version was applied since. */
export function apply({ text, base }: Preview): Promise<Outcome<Applied>> {
    return attempt(async () => (await send({}, replacing(base, text))).json());
}

/** Applies the version before this one again, unless there is a later one. */
export function undo(version: number): Promise<Outcome<Applied>> {
    return attempt(async () => {
        const text = await (await send({ version: String(version - 1) })).text();
        return (await send({}, replacing(version, text))).json();
    });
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
        const status = typeof cause === "number" ? cause : 0;
        return { ok: false, status, code: `HTTP ${status}`, message };
    }
}
