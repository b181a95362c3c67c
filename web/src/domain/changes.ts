import type { Change } from "../api/config";
import { shellQuote } from "./shellQuote";

/** The keys that change a lifetime, the safest first. */
export const LIFETIMES = {
    "min-ttl": {
        label: "At least, where the origin states a lifetime",
        effect: "Only pages that are shared already are kept longer.",
    },
    "default-ttl": {
        label: "Where the origin states none",
        effect: "Visitors with an unknown cookie still get such pages from the origin.",
    },
    ttl: {
        label: "Whatever the origin states",
        effect: "Use it only where all visitors get the same: a personal page is shared too, unless it says private or no-store, or sets a cookie.",
    },
} as const;

export type LifetimeKey = keyof typeof LIFETIMES;

function neuroctl(...words: string[]): string {
    return `neuroctl ${words.map(shellQuote).join(" ")}`;
}

export function addSite(host: string, origin: string): Change {
    return {
        title: `Add ${host}`,
        effect: "All nodes serve the site on their listeners, by default ports 80 and 443. Point its DNS records to them next.",
        query: { add: host, origin },
        command: neuroctl("site", "add", host, origin),
    };
}

/** Without a path, the lifetime is for the whole site. */
export function setLifetime(site: string, path: string, key: LifetimeKey, time: string): Change {
    const set = `${key}=${time}`;
    return {
        title: `Keep ${site}${path} for ${time}`,
        effect: `${LIFETIMES[key].effect} Stored pages keep their lifetime until it ends or you purge them.`,
        query: { site, path, set },
        command: neuroctl("site", "set", site, set, ...(path === "" ? [] : ["--path", path])),
    };
}

export function rollBack(version: number): Change {
    return {
        title: `Undo version ${version}`,
        effect: "All nodes will use the origins.yaml from before the last change. Stored pages stay until they expire or you purge them.",
        query: { version: String(version - 1) },
        base: version,
        command: neuroctl("config", "rollback", String(version - 1)),
    };
}
