import type { Change } from "../api/config";
import { shellQuote } from "./shellQuote";
import type { Host } from "./siteTraffic";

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

/** The values of the form that adds or changes a site. */
export interface SiteChoices {
    host: string;
    /** The address of a server, several addresses separated by commas, or the path of a folder. */
    origin: string;
    preset: string;
    https: "acme" | "own" | "off";
    /** The address with which to turn ACME on, or an empty string if it is on already. */
    email: string;
}

export const NEW_SITE: SiteChoices = {
    host: "",
    origin: "",
    preset: "auto",
    https: "acme",
    email: "",
};

export function choicesOf({ host, settings }: Host, hasAcme: boolean): SiteChoices {
    const https = settings.http === "serve" ? "off" : hasAcme ? "acme" : "own";
    return { host, origin: settings.origins.join(", "), preset: settings.preset, https, email: "" };
}

export function addSite(choices: SiteChoices): Change {
    const host = choices.host.trim();
    const [origin = "", ...others] = originsOf(choices);
    const set = [
        ...others.map((each) => `origin+=${each}`),
        ...(choices.preset === "auto" ? [] : [`preset=${choices.preset}`]),
        ...(choices.https === "off" ? ["http=serve"] : []),
    ];
    const acme = emailOf(choices);
    const commands = [
        neuroctl("site", "add", host, origin, ...(acme === "" ? [] : ["--acme", acme])),
        ...(set.length === 0 ? [] : [neuroctl("site", "set", host, ...set)]),
    ];
    return {
        title: `Add ${host}`,
        effect: `All nodes will serve ${host}. Point its DNS records at the nodes.`,
        query: { add: host, origin, set: set.join("\n"), acme },
        command: commands.join("\n"),
    };
}

/** Returns a change that touches only the settings whose values differ between the two forms. */
export function changeSite(before: SiteChoices, after: SiteChoices): Change {
    const site = before.host;
    const isMoved = originsOf(after).join() !== originsOf(before).join();
    const set = isMoved
        ? originsOf(after).map((each, i) => `origin${i > 0 ? "+" : ""}=${each}`)
        : [];
    const unset: string[] = [];
    if (after.preset !== before.preset) {
        if (after.preset === "auto") unset.push("preset");
        else set.push(`preset=${after.preset}`);
    }
    if (before.https !== "off" && after.https === "off") set.push("http=serve");
    if (before.https === "off" && after.https !== "off") unset.push("http");
    const acme = emailOf(after);
    const words = [...set, ...unset.flatMap((key) => ["--unset", key])];
    return {
        title: `Change ${site === "*" ? "the default site" : site}`,
        effect: isMoved
            ? "All nodes will use the new origin. The site keeps its other settings and routes."
            : "All nodes will use the new settings.",
        query: { site, set: set.join("\n"), unset: unset.join("\n"), acme },
        // No command turns ACME on for an existing site.
        command: acme === "" && words.length > 0 ? neuroctl("site", "set", site, ...words) : "",
    };
}

/** A folder is always the only origin, and its path may contain commas and spaces. */
function originsOf({ origin }: SiteChoices): string[] {
    return /^\s*\.{0,2}\//.test(origin) ? [origin.trim()] : origin.split(/[\s,]+/).filter(Boolean);
}

function emailOf({ https, email }: SiteChoices): string {
    return https === "acme" ? email.trim() : "";
}

export function removeSite(hosts: readonly Host[]): Change {
    const names = hosts.map(({ host }) => host);
    const name = names.map((host) => (host === "*" ? "the default site" : host)).join(", ");
    return {
        title: `Remove ${name}`,
        effect: `All nodes will stop serving ${name}. You can undo this.`,
        query: { remove: names.join() },
        command: neuroctl("site", "remove", names.join()),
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
