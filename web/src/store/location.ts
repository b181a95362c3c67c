/**
 * The path prefix of all dashboard URLs. The rest of the URL specifies the screen, the filters, the
 * selected node and the time.
 */

import { nodeName } from "../domain/format";

export const BASE = "/ui";

export interface AppLocation {
    /** The path relative to /ui, such as `/`, `/cluster` or `/cache/object`. */
    path: string;
    query: URLSearchParams;
}

const listeners = new Set<() => void>();
let current: AppLocation = read();

function read(): AppLocation {
    const { pathname, search } = window.location;
    const below = pathname.startsWith(BASE) ? pathname.slice(BASE.length) : pathname;
    const path = below === "" ? "/" : below;
    return { path, query: new URLSearchParams(search) };
}

function changed(): void {
    current = read();
    for (const listener of listeners) listener();
}

window.addEventListener("popstate", changed);

export function subscribeLocation(listener: () => void): () => void {
    listeners.add(listener);
    return () => listeners.delete(listener);
}

export function currentLocation(): AppLocation {
    return current;
}

/** The query parameters that are preserved when the user navigates to another screen. */
const SHARED = ["t", "w", "theme", "rec", "keep"];

/** Returns the URL of a screen, carrying over the shared query parameters from the current URL. */
export function linkTo(path: string, query: Readonly<Record<string, string>> = {}): string {
    const next = new URLSearchParams();
    for (const name of SHARED) {
        const value = current.query.get(name);
        if (value !== null) next.set(name, value);
    }
    for (const [name, value] of Object.entries(query)) next.set(name, value);
    const text = next.toString();
    return `${BASE}${path}${text === "" ? "" : `?${text}`}`;
}

export function navigate(href: string): void {
    window.history.pushState(null, "", href);
    changed();
    window.scrollTo(0, 0);
}

function withQuery(changes: Readonly<Record<string, string | null>>): string {
    const next = new URLSearchParams(current.query);
    for (const [name, value] of Object.entries(changes)) {
        if (value === null || value === "") next.delete(name);
        else next.set(name, value);
    }
    const text = next.toString();
    return `${window.location.pathname}${text === "" ? "" : `?${text}`}`;
}

/** Changes query parameters and adds a history entry. */
export function pushQuery(changes: Readonly<Record<string, string | null>>): void {
    window.history.pushState(null, "", withQuery(changes));
    changed();
}

/**
 * Changes query parameters without adding a history entry. Use this for values that change often.
 */
export function replaceQuery(changes: Readonly<Record<string, string | null>>): void {
    window.history.replaceState(null, "", withQuery(changes));
    changed();
}

/** Selects a node by storing it in the URL, or clears the selection if `id` is null. */
export function selectNode(id: number | null): void {
    pushQuery({ node: id === null ? null : nodeName(id) });
}
