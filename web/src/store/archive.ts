import { useEffect, useMemo, useState } from "react";
import { archive } from "../api/http";
import {
    type Entry,
    type Happening,
    happenings,
    latestEntries,
    readEntries,
} from "../domain/happenings";
import { useDashboard, useDisplayedSecond, useView } from "./hooks";

/** The maximum number of chart flags to load per request. Any more would overlap on the chart. */
const FLAGS = 40;
const REFRESH_MS = 60_000;
/**
 * If a period has too many flags for one request, it is split into up to this many parts, and the
 * latest flags of each part are loaded.
 */
const PARTS = 7;
const HOUR_MS = 3_600_000;

interface Page {
    entries: readonly Entry[];
    hasMore: boolean;
    isLoading: boolean;
    /** The error message if loading failed, or an empty string otherwise. */
    error: string;
}

const NO_PAGE: Page = { entries: [], hasMore: false, isLoading: true, error: "" };

/**
 * Loads entries from the node's event archive, and reloads them after every reconnect. Nothing is
 * loaded while a recording is open.
 */
export function useArchive(query: string | null, spanMs = 0): Page {
    const { source, connection } = useView();
    const [page, setPage] = useState(NO_PAGE);
    const isOpen = connection.phase === "open";
    useEffect(() => {
        if (query === null || !isOpen) return;
        let isCurrent = true;
        setPage((before) => ({ ...before, isLoading: true }));
        void archive(query).then(async (outcome) => {
            if (!isCurrent) return;
            const value = outcome.ok ? outcome.value : null;
            const hasMore = (value as { more?: unknown } | null)?.more === true;
            const error = outcome.ok ? "" : outcome.message;
            const latest = readEntries(value);
            const entries = hasMore ? await withEarlier(latest, query, spanMs) : latest;
            if (isCurrent) setPage({ entries, hasMore, isLoading: false, error });
        });
        return () => {
            isCurrent = false;
        };
    }, [query, spanMs, isOpen]);
    return source.kind === "live" ? page : RECORDED;
}

/**
 * Loads additional entries from earlier parts of the period, so that one busy day does not crowd
 * out the days before it.
 */
export async function withEarlier(
    latest: readonly Entry[],
    query: string,
    spanMs: number,
): Promise<readonly Entry[]> {
    const next = new URLSearchParams(query);
    let to = Number(next.get("to"));
    const from = to - spanMs;
    const all = [...latest];
    for (let page = latest; spanMs > 0 && page.length >= FLAGS;) {
        to = Math.floor(Math.min((page.at(-1)?.since ?? 0) - 1, to - spanMs / PARTS));
        if (to <= from) break;
        next.set("to", String(to));
        const outcome = await archive(String(next));
        page = readEntries(outcome.ok ? outcome.value : null);
        all.push(...page);
    }
    return all;
}

const RECORDED: Page = { ...NO_PAGE, isLoading: false };

/**
 * Returns the notable events up to time `t`. Purges are requested separately, so that frequent
 * purges cannot crowd out other events.
 */
export function useHappenings(t: number, spanMs: number): readonly Happening[] {
    const { journal } = useDashboard();
    const to = Math.ceil(t / REFRESH_MS) * REFRESH_MS;
    const span = Math.ceil(spanMs / HOUR_MS) * HOUR_MS;
    const query = (kinds: string) => (t === 0 ? null : `kinds=${kinds}&to=${to}&limit=${FLAGS}`);
    const incidents = useArchive(query("incident"), span).entries;
    const purges = useArchive(query("purge"), span).entries;
    const changes = useArchive(query("deploy,config,leader,cluster"), span).entries;
    const second = useDisplayedSecond();
    // biome-ignore lint/correctness/useExhaustiveDependencies: recompute only once per second.
    return useMemo(
        () => happenings(latestEntries([...incidents, ...purges, ...changes], journal.events), t),
        [journal, second, Math.floor(t / 1000), incidents, purges, changes],
    );
}
