import { type Outcome, request } from "./http";

/** A change of origins.yaml. The node edits the text, so that comments and layout stay. */
export interface Change {
    title: string;
    /** What the operator must know before applying it. */
    effect: string;
    /** The parameters of `GET /admin/config` that return the changed file. */
    query: Record<string, string>;
    /** The version that it replaces, if that may not be the current one. */
    base?: number;
    /** The equivalent neuroctl command. */
    command: string;
}

/** A valid file, the version that it would replace, and the lines in which they differ. */
export interface Preview {
    text: string;
    base: number;
    /** The text of that version. Version 0 differs between nodes, so an undo does not fetch it. */
    replaced: string;
    changes: string[];
}

export interface Applied {
    version: number;
    nodes: { node: number; problem: string }[];
}

const PATH = "/admin/config";

export function preview({ query, base: given }: Change): Promise<Outcome<Preview>> {
    return attempt(async () => {
        // First: if a version is applied between the two, the base must be the older one.
        const current = await send({});
        const text = await (await send(query)).text();
        // A proxy that compresses makes the tag weak.
        const base = given ?? Number(current.headers.get("etag")?.replace(/\D/g, ""));
        const checked = await send({ "dry-run": "true" }, replacing(base, text));
        const { changes } = (await checked.json()) as Preview;
        return { text, base, replaced: await current.text(), changes };
    });
}

/** Activates a file. Fails if another version was applied since the base. */
export function apply(text: string, base: number): Promise<Outcome<Applied>> {
    return attempt(async () => (await send({}, replacing(base, text))).json());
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
