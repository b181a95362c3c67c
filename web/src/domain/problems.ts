import { isObject } from "../api/wire";
import { counted } from "./format";
import { metric } from "./metrics";
import type { Site, SiteTraffic } from "./siteTraffic";
import { type ClusterState, type NodeState, reporting } from "./state";

/** A condition that a node reports as needing attention (`problems` in /metrics.json). */
export interface Problem {
    /**
     * The kind of problem, followed by its subject if it has one, as in
     * `origin-failing:http://app:9001`.
     */
    id: string;
    severity: "error" | "warning";
    subject: string;
    /** When the problem started, in milliseconds since the epoch. */
    since: number;
    /** The occurrences since then, or null if they are unknown. */
    count: number | null;
    /** The errors and stale pages that visitors have got because of it, as far as they are known. */
    errors: number;
    stale: number;
    /** Whether it concerns the reporting node itself. */
    own: boolean;
    /** The nodes that report it. */
    nodes: readonly number[];
    message: string;
    hint: string;
    /** The setting that the hint suggests for the subject's site, if any. */
    setting?: string;
}

/**
 * The sort order of problem kinds, starting with the kinds that affect visitors. Unlisted kinds
 * sort last.
 */
const ORDER = ["origin-overloaded", "origin-failing", "visitor-errors", "no-leader", "node-down"];

export function kindOf({ id }: Problem): string {
    return id.split(":")[0] ?? id;
}

/** Returns a key that is the same for duplicates of a problem. */
export function keyOf({ id, own, message }: Problem): string {
    return own ? `${id} ${message}` : id;
}

function problemsOf({ id, metrics }: NodeState): Problem[] {
    const rows = Array.isArray(metrics?.problems) ? metrics.problems.filter(isObject) : [];
    return rows.map((row) => ({
        id: String(row.id),
        severity: row.severity === "error" ? "error" : "warning",
        subject: String(row.subject ?? ""),
        since: metric(row, "since") ?? 0,
        count: metric(row, "count"),
        errors: metric(row, "errors") ?? 0,
        stale: metric(row, "stale") ?? 0,
        own: row.own === true,
        nodes: [id],
        message: String(row.message ?? ""),
        hint: String(row.hint ?? ""),
        setting: String(row.setting ?? ""),
    }));
}

/**
 * Returns the problems that the nodes report, with duplicates merged and the most serious problem
 * first.
 */
export function problemsAt(state: ClusterState): readonly Problem[] {
    const all = new Map<string, Problem>();
    for (const problem of reporting(state).flatMap(problemsOf)) {
        const known = all.get(keyOf(problem));
        all.set(keyOf(problem), known === undefined ? problem : merged(known, problem));
    }
    const list = [...all.values()].sort((a, b) => rank(a) - rank(b) || a.since - b.since);
    // Omit the general problem about visitor errors if a failing origin has counted them.
    const hasReason = list.some((each) => kindOf(each) === "origin-failing" && each.errors > 0);
    return list.filter((each) => !hasReason || kindOf(each) !== "visitor-errors");
}

function merged(one: Problem, other: Problem): Problem {
    const worst = rank(one) < rank(other) ? one : other;
    return {
        ...worst,
        since: Math.min(one.since, other.since),
        count: one.count === null || other.count === null ? null : one.count + other.count,
        errors: one.errors + other.errors,
        stale: one.stale + other.stale,
        nodes: [...one.nodes, ...other.nodes],
    };
}

function rank(problem: Problem): number {
    const place = ORDER.indexOf(kindOf(problem));
    return (problem.severity === "error" ? 0 : 100) + (place < 0 ? ORDER.length : place);
}

/** Describes what visitors have got because of a problem, or returns "" if nothing is known. */
export function effectOf({ count, errors, stale }: Problem): string {
    const parts = [
        ...(errors > 0 ? [counted(errors, "error")] : []),
        ...(stale > 0 ? [counted(stale, "stale page")] : []),
    ];
    return count === null || parts.length === 0 ? "" : `Visitors got ${parts.join(" and ")}.`;
}

export function usesOrigin({ hosts }: Site, origin: string): boolean {
    return hosts.some((host) => host.origins.includes(origin));
}

/** Returns a URL that fails on a site of the given origin, or null if none is known. */
export function failingUrl({ paths, sites }: SiteTraffic, origin: string): string | null {
    const isOwn = (url: string) => {
        const site = siteOf(URL.parse(url)?.hostname ?? "", sites);
        return site !== undefined && usesOrigin(site, origin);
    };
    const path = paths.find(({ name, errors }) => errors > 0 && isOwn(name));
    return path?.example ?? null;
}

/** Returns the site that serves a host name, preferring an exact name to a wildcard. */
function siteOf(name: string, sites: readonly Site[]): Site | undefined {
    return [name, name.replace(/^[^.]*/, "*"), "*"]
        .map((wanted) => sites.find(({ hosts }) => hosts.some(({ host }) => host === wanted)))
        .find((site) => site !== undefined);
}
