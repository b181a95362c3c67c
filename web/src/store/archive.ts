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

/** The flags of one request. More would overlap. */
const FLAGS = 40;
const REFRESH_MS = 60_000;
/** A period with more flags gets those of the end of each of its parts. */
const PARTS = 7;
const HOUR_MS = 3_600_000;

interface Page {
    entries: readonly Entry[];
    hasMore: boolean;
    isLoading: boolean;
    /** Why it could not be loaded; empty if it was. */
    error: string;
}

const NO_PAGE: Page = { entries: [], hasMore: false, isLoading: true, error: "" };

/** Loads entries of the archive, again after each lost connection. A recording has only its own. */
export function useArchive(query: string | null, spanMs = 0): Page {
    const { source, connection } = useView();
    const [page, setPage] = useState(NO_PAGE);
    const isOpen = connection.phase === "open";
    useEffect(() => {
        if (query === null || !isOpen) return;
        let isCurrent = true;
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

/** Adds pages back to the start of a period, so that a busy day does not hide the days before. */
export async function withEarlier(
    latest: readonly Entry[],
    query: string,
    spanMs: number,
): Promise<readonly Entry[]> {
    const next = new URLSearchParams(query);
    let to = Number(next.get("to"));
    const from = to - spanMs;
    const all = [...latest];
    for (let page = latest; spanMs > 0 && page.length >= FLAGS; ) {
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

/** Returns what happened before a time. Purges are loaded separately, so that they hide nothing. */
export function useHappenings(t: number, spanMs: number): readonly Happening[] {
    const { journal } = useDashboard();
    const to = Math.ceil(t / REFRESH_MS) * REFRESH_MS;
    const span = Math.ceil(spanMs / HOUR_MS) * HOUR_MS;
    const query = (kinds: string) => (t === 0 ? null : `kinds=${kinds}&to=${to}&limit=${FLAGS}`);
    const incidents = useArchive(query("incident"), span).entries;
    const purges = useArchive(query("purge"), span).entries;
    const changes = useArchive(query("deploy,config,leader,cluster"), span).entries;
    const second = useDisplayedSecond();
    // biome-ignore lint/correctness/useExhaustiveDependencies: once per second.
    return useMemo(
        () => happenings(latestEntries([...incidents, ...purges, ...changes], journal.events), t),
        [journal, second, Math.floor(t / 1000), incidents, purges, changes],
    );
}
