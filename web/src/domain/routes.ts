import type { OriginRoute } from "../api/wire.gen";

/**
 * Returns whether a key matches a glob, in which `*` matches any text without a slash and `**`
 * matches any text.
 */
export function globMatches(pattern: string, key: string): boolean {
    const source = pattern
        .split(/(\*\*|\*)/)
        .map((part) => {
            if (part === "**") return ".*";
            if (part === "*") return "[^/]*";
            return part.replace(/[\\^$.|?+()[\]{}]/g, "\\$&");
        })
        .join("");
    return new RegExp(`^${source}$`, "s").test(key);
}

/**
 * Matches a URL key, capturing the host without the port and the path without the leading slash.
 */
const PAGE = /^https?:\/\/([^/:]+)[^/]*\/([^?]*)/;

/** Returns the first origin of the first route that matches a key, or null if there is none. */
export function originOf(routes: readonly OriginRoute[], key: string): string | null {
    const page = PAGE.exec(key);
    const route = routes.find(({ pattern, host }) =>
        page === null
            ? globMatches(pattern, key)
            : globMatches(pattern, page[2] ?? "") && isFor(host ?? "", page[1] ?? ""),
    );
    return route?.origins[0] ?? null;
}

/**
 * Returns whether `host` matches a comma-separated list of patterns. An empty list matches every
 * host.
 */
function isFor(hosts: string, host: string): boolean {
    return hosts === "" || hosts.split(", ").some((each) => globMatches(each, host));
}

/** Returns all origins, sorted and without duplicates. */
export function originNames(routes: readonly OriginRoute[]): string[] {
    return [...new Set(routes.flatMap((route) => route.origins))].sort();
}

/** Shortens an origin URL for use as a label by removing the scheme and any trailing slash. */
export function shortOrigin(origin: string): string {
    return origin.replace(/^https?:\/\//, "").replace(/\/$/, "");
}

/**
 * Shortens an origin's label further for narrow screens. The result is the host, or the port if
 * another of the labels in `all` has the same host.
 */
export function narrowOrigin(label: string, all: readonly string[]): string {
    const hostOf = (each: string) => each.replace(/:\d+(\/.*)?$/, "");
    const host = hostOf(label);
    const isShared = all.some((each) => each !== label && hostOf(each) === host);
    return isShared && label !== host ? label.slice(host.length) : host;
}
