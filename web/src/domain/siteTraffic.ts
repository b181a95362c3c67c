import { isObject } from "../api/wire";
import { bytes, count, counted, percent, waitingTime } from "./format";

interface Counts {
    requests: number;
    cached: number;
    origin: number;
    errors: number;
    bytes: number;
}

/**
 * The totals for one path, client or other item in a ranking. The name comes from client requests
 * and must not be trusted.
 */
export interface TopEntry extends Counts {
    name: string;
    origin_ms: number;
    /** For a path, the URL with its query that accounts for most of the row. */
    example: string;
}

/** The totals for a site. Here, `origin` counts every request that the site's origins received. */
export interface Savings extends Counts {
    saved_requests: number;
    saved_bytes: number;
    saved_ms: number;
}

export interface Host {
    host: string;
    /** The URL of the host's home page. */
    url: string;
    origins: readonly string[];
    certificate: string;
    /** The application behind this host, if it is known, and how the node caches it. */
    application?: { name: string; summary: string } | null;
    /**
     * When the certificate expires, in milliseconds since the epoch, or 0 if browsers do not trust
     * it.
     */
    expires_ms: number;
    /** The site's own origins, and its `preset`, `http` and `listen` settings. */
    settings: {
        origins: readonly string[];
        preset: string;
        http: "serve" | "redirect";
        listen: readonly string[];
    };
    /** Why the host has no trusted certificate, if it needs one. */
    missing_certificate?: { cause: string; next_step: string; order_failed: boolean } | null;
}

/** The response to GET /admin/sites. */
export interface SiteList {
    sites: readonly Host[];
    presets: readonly { preset: string; application: string }[];
    /** Whether the cluster obtains certificates through ACME. */
    acme: boolean;
    /** The listeners that a new site gets, such as http://0.0.0.0:80. */
    listen: readonly string[];
    trusted_proxies: readonly string[];
}

/** A cause of avoidable origin load or bytes, with suggested fixes. */
export interface Finding {
    id: string;
    site: string;
    /** Whether the pages can be cached, so that a later request can be a hit. */
    passing: boolean;
    title: string;
    text: string;
    url: string;
    fixes: Fix[];
}

export interface Fix {
    label: string;
    saving: string;
    risk: string;
    paths: string[];
    settings: string[];
    command: string;
}

/** A site's page views, and the largest obstacle to caching. */
export interface Pages {
    /** All requests for pages, including those of crawlers and other programs. */
    requests: number;
    /** The requests for pages that people sent. */
    views: number;
    /** The page views that came from the cache. */
    cached: number;
    obstacle?: Finding | null;
}

/** How many page views, or how many requests, came from the cache. */
export interface Share {
    cached: number;
    total: number;
    noun: "page view" | "request";
    /** The share as a whole percentage, or null if nothing was counted. */
    percent: number | null;
}

/** Formats a share as a whole percentage, or as a dash if nothing was counted. */
export function sharePercent(share: Share): string {
    return percent(share.percent === null ? null : share.percent / 100, 0);
}

/** Describes the counts behind a share. */
export function shareCounts({ cached, total, noun }: Share): string {
    return total === 0 ? "no page views" : `${count(cached)} of ${counted(total, noun)}`;
}

export interface Site extends Savings {
    site: string;
    share: Share;
    pages: Pages;
    misses: number;
    /** The bytes that visitors did not have to download, by what saved them. */
    body_savings: { compression: number; deltas: number; images: number; total: number };
    /** The offer to convert the site's images, if they are a large part of its bytes. */
    image_advice?: Finding | null;
    hosts: readonly Host[];
    /** The traffic in equal intervals, oldest first. Only the busiest sites have a history. */
    history: readonly SitePoint[];
}

/** A site's traffic during one interval. The times are totals for all requests. */
export interface SitePoint extends Counts {
    start_ms: number;
    misses: number;
    wait_micros: number;
    origin_micros: number;
}

/** Returns a site's display name. The site "*" serves the hosts that match no other site. */
export function siteName(site: string): string {
    return site === "*" ? "Default site" : site;
}

/** Works like {@link siteName}, for the middle of a sentence. */
export function siteInWords(site: string): string {
    return site === "*" ? "the default site" : site;
}

const LISTS = ["paths", "clients", "agents", "statuses", "reasons"] as const;
export type ListName = (typeof LISTS)[number];

/** The response to GET /admin/traffic. */
export interface SiteTraffic extends Record<ListName, readonly TopEntry[]> {
    /** The time that the lists cover, which may be shorter than the period of the totals. */
    seconds: number;
    estimated: boolean;
    missing_nodes: readonly number[];
    /** The share of all listed sites together. */
    share: Share;
    sites: readonly Site[];
}

export function isSiteTraffic(value: unknown): value is SiteTraffic {
    const lists = [...LISTS, "sites", "missing_nodes"];
    return isObject(value) && lists.every((name) => Array.isArray(value[name]));
}

/** The measures that the lists can be ranked by, keyed by their names in the node's API. */
export const MEASURES = {
    requests: { title: "Requests", field: "requests", format: count },
    origin: { title: "To origin", field: "origin", format: count },
    errors: { title: "Errors", field: "errors", format: count },
    bytes: { title: "Bytes", field: "bytes", format: bytes },
    time: { title: "Origin time", field: "origin_ms", format: originTime },
} as const;
export type Measure = keyof typeof MEASURES;

function originTime(ms: number): string {
    return ms < 1000 ? `${count(ms)} ms` : waitingTime(ms / 1000);
}

/**
 * Returns the fraction of requests served from the cache, or null if there were no requests. It is
 * rounded down to a whole percent, so that 100% is shown only if there were no misses.
 */
export function cachedShare({
    cached,
    requests,
}: Pick<Counts, "cached" | "requests">): number | null {
    return requests === 0 ? null : Math.floor((100 * cached) / requests) / 100;
}

export function totalOf(sites: readonly Savings[]): Savings {
    const sum = (field: keyof Savings) => sites.reduce((all, site) => all + site[field], 0);
    return {
        requests: sum("requests"),
        cached: sum("cached"),
        origin: sum("origin"),
        errors: sum("errors"),
        bytes: sum("bytes"),
        saved_requests: sum("saved_requests"),
        saved_bytes: sum("saved_bytes"),
        saved_ms: sum("saved_ms"),
    };
}

/** Describes in one sentence how the cache changed the origin's load during the given period. */
export function describeSavings(total: Savings, period: string): string {
    const { requests, saved_requests, saved_bytes, saved_ms } = total;
    if (requests === 0) return `There were no requests from visitors in the last ${period}.`;
    if (saved_requests < 0) {
        return `In the last ${period}, prefetches, retries and checks cost the origin ${counted(-saved_requests, "request")} more than the cache saved.`;
    }
    const work = saved_ms === 0 ? "" : `, or about ${originTime(saved_ms)} of work`;
    return `In the last ${period}, the cache served ${bytes(saved_bytes)} and saved the origin ${counted(saved_requests, "request")}${work}.`;
}

/** Shortens URLs by removing the scheme. The host is removed too if it is the same in every URL. */
export function shortNames(paths: readonly { name: string }[]): string[] {
    const urls = paths.map(({ name }) => name.replace(/^https?:\/\//, ""));
    const hosts = new Set(urls.map((url) => url.split("/", 1)[0]));
    return hosts.size === 1 ? urls.map((url) => url.replace(/^[^/]*/, "")) : urls;
}

const DAY_MS = 86_400_000;
/**
 * A certificate that expires within this many days is shown with a warning, because it would
 * normally have been renewed by then.
 */
const SOON_DAYS = 14;

/**
 * Describes the site's most urgent certificate: an untrusted one, or else the first to expire.
 * Returns null if the site has no hosts.
 */
export function certificateOf(hosts: readonly Host[], now: number) {
    const [first] = [...hosts].sort((a, b) => a.expires_ms - b.expires_ms);
    if (first === undefined) return null;
    const detail = `${first.host}: ${first.certificate}`;
    if (first.missing_certificate) return { text: "missing", tone: "warn", detail };
    if (first.expires_ms === 0) {
        const text = first.settings.http === "serve" ? "not needed" : "not trusted by browsers";
        return { text, tone: "", detail };
    }
    if (first.expires_ms < now) return { text: "expired", tone: "bad", detail };
    const days = Math.floor((first.expires_ms - now) / DAY_MS);
    const text = days === 0 ? "expires within a day" : `expires in ${counted(days, "day")}`;
    return { text, tone: days < SOON_DAYS ? "warn" : "", detail };
}

/** Returns the first of a site's hosts that needs a trusted certificate and has none. */
export function withoutCertificate(hosts: readonly Host[]): Host | undefined {
    return hosts.find((host) => host.missing_certificate);
}
