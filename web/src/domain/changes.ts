import type { Change } from "../api/config";
import {
    describeListeners,
    hasHttps,
    isPublic,
    isStandard,
    type ListenChoice,
    listenersAt,
} from "./listeners";
import { shellQuote } from "./shellQuote";
import { type Host, type SiteList, siteInWords } from "./siteTraffic";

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
    place: ListenChoice;
    /** The port, if the place needs one. */
    port: string;
    /** The listeners that the site has, or would get, if its place stays unchanged. */
    listeners: readonly string[];
}

export const SITE_FIELDS = {
    host: "Host name",
    origin: "Origin server or folder",
    preset: "Preset",
    acme: "Your email address",
    listen: "Listen on",
};

/** Returns the values with which the form starts, for a new site if `site` is undefined. */
export function choicesOf(site: Host | undefined, list: SiteList): SiteChoices {
    const usual = { email: "", place: "unchanged", port: "8088" } as const;
    if (site === undefined) {
        const listeners = list.listen;
        return { ...usual, host: "", origin: "", preset: "auto", https: "acme", listeners };
    }
    const { origins, preset, http, listen } = site.settings;
    const https = http === "serve" ? "off" : list.acme ? "acme" : "own";
    const origin = origins.join(", ");
    return { ...usual, host: site.host, origin, preset, https, listeners: listen };
}

/**
 * Returns the places at which a site works with its choice for HTTPS, the most likely one first.
 * An automatic certificate needs the standard ports, unless the site has an HTTPS listener already.
 */
export function placesFor({ https, listeners }: SiteChoices, list: SiteList): ListenChoice[] {
    const isProxied = listeners.length === 0 || list.trusted_proxies.length > 0;
    const mayStay =
        https === "off" || hasHttps(listeners) || (isProxied && (https === "own" || list.acme));
    return [
        ...(mayStay ? (["unchanged"] as const) : []),
        ...(isStandard(listeners) ? [] : (["standard"] as const)),
        ...(https === "acme" && !list.acme ? [] : (["local", "port"] as const)),
    ];
}

/** Returns the listeners on which a site will be served. */
export function listenersOf({ place, port, https, listeners }: SiteChoices): readonly string[] {
    return place === "unchanged" ? listeners : listenersAt(place, https !== "off", port);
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
    const listeners = listenersOf(choices);
    const listen = choices.place === "unchanged" ? [] : [listeners.join()];
    const options = [
        ...(acme === "" ? [] : ["--acme", acme]),
        ...listen.flatMap((urls) => ["--listen", urls]),
    ];
    const commands = [
        neuroctl("site", "add", host, origin, ...options),
        ...(set.length === 0 ? [] : [neuroctl("site", "set", host, ...set)]),
    ];
    const all = [...set, ...listen.map((urls) => `listen=${urls}`)];
    const next = isPublic(listeners) ? " Point its DNS records at the nodes." : "";
    return {
        title: `Add ${host}`,
        effect: `All nodes will serve ${host} on ${describeListeners(listeners)}.${next}`,
        query: { add: host, origin, set: all.join("\n"), acme },
        fields: SITE_FIELDS,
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
    if (after.place !== "unchanged") set.push(`listen=${listenersOf(after).join()}`);
    const acme = emailOf(after);
    const words = [...set, ...unset.flatMap((key) => ["--unset", key])];
    const effect = isMoved
        ? "All nodes will use the new origin. The site keeps its other settings and routes."
        : "All nodes will use the new settings.";
    const place = `The site will be served only on ${describeListeners(listenersOf(after))}.`;
    return {
        title: `Change ${siteInWords(site)}`,
        effect: after.place === "unchanged" ? effect : `${effect} ${place}`,
        query: { site, set: set.join("\n"), unset: unset.join("\n"), acme },
        fields: SITE_FIELDS,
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
    const name = new Intl.ListFormat("en-GB").format(names.map(siteInWords));
    return {
        title: `Remove ${name}`,
        effect: `${names.join() === "*" ? "The default site" : `The site for ${name}`} will be removed from all nodes, with its settings. You can undo this.`,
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
        title: `Cache ${site === "*" ? path || siteInWords(site) : site + path} for ${time}`,
        effect: `${LIFETIMES[key].effect} Pages that are already cached keep their old lifetime unless you purge them.`,
        query: { site, path, set },
        fields: { path: "Paths", [key]: "Lifetime" },
        command: neuroctl("site", "set", site, set, ...(path === "" ? [] : ["--path", path])),
    };
}

export function restore(version: number): Change {
    return {
        title: version === 0 ? "Restore the startup configuration" : `Restore version ${version}`,
        effect: "All nodes will use this earlier origins.yaml. This undoes all later changes. Pages that are already cached remain in the cache until they expire or you purge them.",
        query: { version: String(version) },
        command: neuroctl("config", "rollback", String(version)),
    };
}
