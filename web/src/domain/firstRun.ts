import { shellQuote } from "./shellQuote";
import type { Finding, Site } from "./siteTraffic";
import type { ClusterState } from "./state";
import { outcomeCounts } from "./traffic";

const DAY_MS = 86_400_000;

/** A new cluster's progress toward its first cache hit, as shown in the getting-started guide. */
export interface FirstSteps {
    hasRequest: boolean;
    hasHit: boolean;
    /**
     * Whether the cluster is less than a day old, and is therefore treated as a new installation.
     */
    isNew: boolean;
}

export function firstSteps(state: ClusterState): FirstSteps {
    let [requests, hits] = [0, 0];
    for (const { metrics } of state.nodes) {
        const counts = metrics === null ? null : outcomeCounts(metrics);
        hits += counts?.[0] ?? 0;
        requests += (counts ?? []).reduce((sum, count) => sum + count, 0);
    }
    const age = state.t - state.since;
    return { hasRequest: requests > 0, hasHit: hits > 0, isNew: age < DAY_MS };
}

/** Returns what keeps a site from having its first cached page, or null if nothing is known. */
export function firstObstacle({ pages }: Site): Finding | null {
    const { obstacle, cached } = pages;
    return obstacle && cached === 0 && !obstacle.passing ? obstacle : null;
}

/** Returns whether people have opened a site's pages, but have got none from the cache. */
export function awaitsPageHit({ pages }: Site): boolean {
    return pages.views > 0 && pages.cached === 0;
}

/**
 * Returns a command that visits a URL as a new guest and prints the response headers. It presents
 * itself as a browser, because only a browser's visit can confirm a page that has no lifetime. It
 * follows redirects, because many home pages are one.
 *
 * @param isTrusted whether the site has a certificate that curl would accept
 */
export function visitCommand(url: string, isTrusted: boolean): string {
    const { protocol, hostname } = new URL(url);
    const isLocal = /^(.+\.)?localhost$|^[\d.]+$|^\[/.test(hostname);
    return [
        "curl -sSL -D - -o /dev/null -A Mozilla/5.0 -H 'Accept: text/html' -H 'Accept-Language: en'",
        ...(protocol === "https:" && !isTrusted ? ["-k"] : []),
        ...(isLocal ? [] : [`--connect-to ${shellQuote(`${hostname}::127.0.0.1:`)}`]),
        shellQuote(url),
    ].join(" ");
}
