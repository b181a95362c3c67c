import { isObject } from "../api/wire";
import { bytes, count } from "./format";

/** A cached object (GET /admin/top and /admin/object). */
export interface CachedObject {
    key: string;
    size: number | null;
    requests: number | null;
    /** When it becomes stale, in ms; null for never or unknown. */
    expiresAt: number | null;
    edges: readonly number[];
    hash: string;
}

/** Converts a key to the form in purge events: URLs have no scheme, as a purge covers http and https. */
export function purgeName(key: string): string {
    return key.replace(/^https?:(?=\/\/)/i, "");
}

/**
 * Returns the part of a key before the first secret that the node has hidden; null if the key is
 * complete. Such a key names no object, so actions can only use this prefix.
 */
export function visiblePrefix(key: string): string | null {
    const hidden = key.indexOf("REDACTED");
    return hidden < 0 ? null : key.slice(0, hidden);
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
    };
}

export function readObjects(value: Readonly<Record<string, unknown>>): CachedObject[] {
    const list = Array.isArray(value.objects) ? value.objects : [];
    const objects = list.map(readObject).filter((object) => object !== null);
    // Keys that differ only in hidden secrets look the same.
    return objects.filter((object, at) => objects.findIndex((o) => o.key === object.key) === at);
}

/** The copy of an object on the node that serves the page. */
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

/** Describes the reply to a purge that has not reached all nodes; null for any other reply. */
export function describePending(value: unknown): string | null {
    const pending: unknown = isObject(value) ? value.pending : null;
    if (!Array.isArray(pending) || pending.length === 0) return null;
    const nodes = pending
        .filter(isObject)
        .map(({ node, until }) => `n${String(node)} until ${String(until)}`);
    return `Pending: the old content may still be served by ${nodes.join(", ")}. If the host of a node is switched off, run neuroctl cluster fence ID.`;
}

/** Describes what a purge would remove (GET /admin/purge); `value` is null without a response. */
export function describeRemoval(value: unknown): string {
    const objects = isObject(value) ? numberOrNull(value.objects) : null;
    if (!isObject(value) || objects === null) {
        return "The number of affected objects is unknown: the node did not respond in time.";
    }
    const edges = Array.isArray(value.edges) ? value.edges.length : 0;
    const nodes = Array.isArray(value.missing_nodes) ? value.missing_nodes : [];
    const missing = nodes.length === 0 ? "" : ` No reply in time from n${nodes.join(", n")}.`;
    if (objects === 0) return `No matching object was found.${missing}`;
    const about = value.complete === true ? "about" : "at least";
    const what = `${count(objects)} ${objects === 1 ? "object" : "objects"}`;
    const where = `${edges} ${edges === 1 ? "node" : "nodes"}`;
    return `Removes ${about} ${what}, ${bytes(numberOrNull(value.bytes))}, on ${where}.${missing}`;
}

/** Returns the first site that has an origin (GET /admin/sites); null if there is none. */
export function readFirstSite(value: unknown): { url: string; origin: string } | null {
    const list = isObject(value) && Array.isArray(value.sites) ? value.sites : [];
    for (const { url, origins } of list.filter(isObject)) {
        if (/^https?:\/\//.test(String(url)) && Array.isArray(origins) && origins.length > 0) {
            return { url: String(url), origin: String(origins[0]) };
        }
    }
    return null;
}

/** A size class of the slab (GET /admin/slab). */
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
