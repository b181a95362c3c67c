import { counted, NO_DATA, percent, perSecond, timeBefore } from "./format";
import { kindOf, type Problem } from "./problems";
import { shortOrigin } from "./routes";
import { type Share, shareCounts, sharePercent } from "./siteTraffic";
import { cachedFraction, type Outcomes } from "./traffic";
import type { Traffic } from "./trafficNow";

export interface Headline {
    tone: "good" | "warn" | "bad" | "unknown";
    /**
     * The figure that the page leads with. It is followed by `rest`, which describes the most serious problem, if
     * there is one.
     */
    main: string;
    rest: string;
}

/** The minimum number of requests for which a percentage is meaningful. */
const FEW = 20;

/**
 * Returns the headline of the overview page. `traffic` holds the current rates, and `minute` covers
 * the last minute.
 *
 * `day` is the share that came from the cache during the last day, or "loading". It is null for
 * the past and for recordings, which have only the rates, so the headline then describes those.
 */
export function headline(
    day: Share | "loading" | null,
    traffic: Traffic,
    minute: Traffic,
    problems: readonly Problem[],
): Headline {
    const main = day === null ? volume(traffic, minute) : lead(day);
    const worst = problems[0];
    if (worst !== undefined) {
        const tone = worst.severity === "error" ? "bad" : "warn";
        return { tone, main, rest: sentence(worst, traffic.t) };
    }
    // A quiet site has many minutes without a request, which are no reason to doubt its setup.
    const mayHaveVisitors = day === "loading" || (day !== null && day.total > 0);
    if (minute.isKnown && minute.requests === 0 && !mayHaveVisitors) {
        return {
            tone: "unknown",
            main,
            rest: "Check that your site's traffic reaches this node.",
        };
    }
    if (!minute.isKnown) return { tone: "unknown", main, rest: "" };
    return { tone: "good", main, rest: originsSentence(traffic) };
}

function originsSentence({ origins }: Traffic): string {
    if (origins.length === 0) return "No origins are configured.";
    return origins.every(({ isContacted }) => isContacted)
        ? "All origins are up."
        : "No origin failures have been seen.";
}

function lead(day: Share | "loading"): string {
    if (day === "loading") return `${NO_DATA} % of page views came from the cache.`;
    if (day.total === 0) return "No page views yet.";
    const part = day.total < FEW ? shareCounts(day) : `${sharePercent(day)} of ${day.noun}s`;
    return `${part} came from the cache.`;
}

function volume(traffic: Traffic, minute: Traffic): string {
    if (!minute.isKnown) return `${NO_DATA} req/s, ${NO_DATA} % from cache.`;
    if (traffic.requests >= FEW) {
        return `${perSecond(traffic.total)} req/s, ${wholePercent(traffic.by)} from cache.`;
    }
    const { requests, by } = minute;
    if (requests === 0) return "No requests in the last minute.";
    if (requests >= FEW)
        return `${requests} requests in the last minute, ${wholePercent(by)} from cache.`;
    const cached = Math.round((cachedFraction(by) ?? 0) * requests);
    const noun = requests === 1 ? "request" : "requests";
    return `${requests} ${noun} in the last minute, ${cached} from cache.`;
}

/**
 * Formats the percentage of requests served from the cache. It is rounded down, so that 100% is
 * shown only if there were no misses.
 */
function wholePercent(by: Outcomes): string {
    const share = cachedFraction(by);
    return percent(share === null ? null : Math.floor(share * 100) / 100, 0);
}

function sentence(problem: Problem, now: number): string {
    const { subject, since, count: failed, message } = problem;
    if (kindOf(problem) !== "origin-failing") return message;
    const fetches = failed === null ? "" : `, ${counted(failed, "failed fetch", "failed fetches")}`;
    return `Origin ${shortOrigin(subject)} failing since ${timeBefore(since, now)}${fetches}.`;
}
