import type { Change } from "../api/config";
import { shellQuote } from "./shellQuote";

/**
 * The origins.yaml settings that control how long responses are cached, ordered from safest to
 * riskiest.
 */
export const LIFETIMES = {
    "min-ttl": {
        label: "As a minimum, if the origin specifies a lifetime",
        effect: "This only extends the lifetime of pages that are already cacheable.",
    },
    "default-ttl": {
        label: "Only if the origin specifies no lifetime",
        effect: "Visitors who send an unrecognized cookie still get these pages from the origin. On WordPress and Ghost, this also stops the pages from being served for ten hours and kept warm.",
    },
    ttl: {
        label: "Always, overriding the origin",
        effect: "Use this only for pages that are the same for every visitor. Even a personalized page will be shared between visitors, unless it is marked private or no-store, or sets a cookie.",
    },
} as const;

export type LifetimeKey = keyof typeof LIFETIMES;

function neuroctl(...words: string[]): string {
    return `neuroctl ${words.map(shellQuote).join(" ")}`;
}

export function addSite(host: string, origin: string): Change {
    return {
        title: `Add ${host}`,
        effect: "All nodes will serve the site, on ports 80 and 443 by default. Afterward, point the site's DNS records at the nodes.",
        query: { add: host, origin },
        command: neuroctl("site", "add", host, origin),
    };
}

/**
 * Returns a change that sets the cache lifetime for a path, or for the whole site if `path` is
 * empty.
 */
export function setLifetime(site: string, path: string, key: LifetimeKey, time: string): Change {
    const set = `${key}=${time}`;
    return {
        title: `Cache ${site === "*" ? path || "the default site" : site + path} for ${time}`,
        effect: `${LIFETIMES[key].effect} Pages that are already cached keep their old lifetime unless you purge them.`,
        query: { site, path, set },
        command: neuroctl("site", "set", site, set, ...(path === "" ? [] : ["--path", path])),
    };
}

export function rollBack(version: number): Change {
    return {
        title: `Undo version ${version}`,
        effect: "All nodes will use the origins.yaml from before the last change. Pages that are already cached remain in the cache until they expire or you purge them.",
        query: { version: String(version - 1) },
        base: version,
        command: neuroctl("config", "rollback", String(version - 1)),
    };
}
