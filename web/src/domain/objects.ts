import { isObject } from "../api/wire";
import { bytes, counted, freshness, NO_DATA, nodeNames } from "./format";

/** A cached object (GET /admin/top and /admin/object). */
export interface CachedObject {
    key: string;
    size: number | null;
    requests: number | null;
    /** When the object becomes stale, in milliseconds since the epoch. */
    expiresAt: number | null;
    edges: readonly number[];
    hash: string;
    /** Whether a client stored the object with PUT, so that no origin can supply it again. */
    isUpload: boolean;
}

/**
 * HTTP's longest lifetime of 2^31 seconds stands for "forever" (RFC 9111, section 1.2.2). Uploads
 * have it by default. Anything above half of that counts as forever, because the remaining time
 * falls as the object ages.
 */
const FOREVER_MS = 2 ** 30 * 1000;

/** Describes how long an object stays fresh. */
export function describeLifetime({ expiresAt }: CachedObject, now: number): string {
    if (expiresAt === null) return NO_DATA;
    return expiresAt - now > FOREVER_MS ? "does not expire" : freshness(expiresAt - now);
}

function numberOrNull(value: unknown): number | null {
    return typeof value === "number" && Number.isFinite(value) ? value : null;
}

export function readObject(value: unknown): CachedObject | null {
    if (!isObject(value) || typeof value.key !== "string") return null;
    const edges = Array.isArray(value.edges) ? value.edges : [];
    return {
        key: value.key,
        size: numberOrNull(value.size),
        requests: numberOrNull(value.requests),
        expiresAt: numberOrNull(value.expires_ms),
        edges: edges.filter((edge) => typeof edge === "number"),
        hash: typeof value.hash === "string" ? value.hash : "",
        isUpload: value.upload === true,
    };
}

export function readObjects(value: Readonly<Record<string, unknown>>): CachedObject[] {
    const list = Array.isArray(value.objects) ? value.objects : [];
    const objects = list.map(readObject).filter((object) => object !== null);
    // Remove duplicates, which occur when keys differ only in their redacted parts.
    return objects.filter((object, at) => objects.findIndex((o) => o.key === object.key) === at);
}

/** Returns the nodes that did not reply to a search. */
export function readMissingNodes(value: unknown): number[] {
    const nodes = isObject(value) && Array.isArray(value.missing_nodes) ? value.missing_nodes : [];
    return nodes.filter((node) => typeof node === "number");
}

/** The copy of an object that is stored on the node serving the dashboard. */
export interface LocalCopy {
    fresh: boolean;
    storedAt: number | null;
    bytes: number | null;
}

export function readLocalCopy(value: unknown): LocalCopy | null {
    const here = isObject(value) ? value.here : null;
    if (!isObject(here)) return null;
    return {
        fresh: here.fresh === true,
        storedAt: numberOrNull(here.stored),
        bytes: numberOrNull(here.bytes),
    };
}

/**
 * Returns a warning if a purge response reports that some nodes have not applied the purge yet, or
 * null otherwise.
 */
export function describePending(value: unknown): string | null {
    const pending: unknown = isObject(value) ? value.pending : null;
    if (!Array.isArray(pending) || pending.length === 0) return null;
    const nodes = pending
        .filter(isObject)
        .map(({ node, until }) => `n${String(node)} until ${String(until)}`);
    return `Pending: the old content may still be served by ${nodes.join(", ")}. If you know that a node is powered off, run neuroctl cluster fence ID to stop waiting for it.`;
}

/** The response to GET /admin/purge. */
export interface PurgeCount {
    objects: number;
    uploads: number;
    bytes: number;
    edges: readonly number[];
    complete: boolean;
    missing_nodes: readonly number[];
}

/** Describes what a purge would remove. */
export function describeRemoval(found: PurgeCount): string {
    const { objects, uploads, edges, missing_nodes: silent } = found;
    const missing = silent.length === 0 ? "" : ` ${nodeNames(silent)} did not respond.`;
    if (objects === 0) return `No matching object was found.${missing}`;
    const what = `${found.complete ? "about" : "at least"} ${counted(objects, "object")}`;
    const deleted =
        uploads === 0
            ? ""
            : ` This deletes ${counted(uploads, "upload")}, which no origin can supply again.`;
    return `Removes ${what}, ${bytes(found.bytes)}, on ${counted(edges.length, "node")}.${deleted}${missing}`;
}

/**
 * The usage of one size class in the slab, the memory-mapped file that holds cached objects (GET
 * /admin/slab).
 */
export interface SizeClass {
    classBytes: number;
    pages: number;
    slots: number;
    usedSlots: number;
}

export function readClasses(value: unknown): SizeClass[] {
    const list = isObject(value) && Array.isArray(value.classes) ? value.classes : [];
    return list.filter(isObject).map((each) => ({
        classBytes: numberOrNull(each.class_bytes) ?? 0,
        pages: numberOrNull(each.pages) ?? 0,
        slots: numberOrNull(each.slots) ?? 0,
        usedSlots: numberOrNull(each.used_slots) ?? 0,
    }));
}
