import type { OriginRoute } from "../api/wire.gen";

/** Matches a glob: `*` matches anything except slashes, `**` anything. */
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

/** Matches a part of a URL, in which `*` matches anything. */
export function urlMatches(search: string, url: string): boolean {
    const parts = search.trim().toLowerCase().split("*");
    let from = 0;
    return parts.every((part) => {
        const at = url.toLowerCase().indexOf(part, from);
        from = at + part.length;
        return at >= 0;
    });
}

/** The host without its port, and the path without its first slash, of a key that is a URL. */
const PAGE = /^https?:\/\/([^/:]+)[^/]*\/([^?]*)/;

/** Returns the origin for a key: the first one of the first matching route. */
export function originOf(routes: readonly OriginRoute[], key: string): string | null {
    const page = PAGE.exec(key);
    const route = routes.find(({ pattern, host }) =>
        page === null
            ? globMatches(pattern, key)
            : globMatches(pattern, page[2] ?? "") && isFor(host ?? "", page[1] ?? ""),
    );
    return route?.origins[0] ?? null;
}

/** @param hosts separated by commas; empty for any */
function isFor(hosts: string, host: string): boolean {
    return hosts === "" || hosts.split(", ").some((each) => globMatches(each, host));
}

/** Returns all origins, sorted and without duplicates. */
export function originNames(routes: readonly OriginRoute[]): string[] {
    return [...new Set(routes.flatMap((route) => route.origins))].sort();
}

/** Removes the scheme, to fit the label in the graph. */
export function shortOrigin(origin: string): string {
    return origin.replace(/^https?:\/\//, "").replace(/\/$/, "");
}
