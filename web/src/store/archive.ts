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

interface Page {
    entries: readonly Entry[];
    hasMore: boolean;
    isLoading: boolean;
    /** Why it could not be loaded; empty if it was. */
    error: string;
}

const NO_PAGE: Page = { entries: [], hasMore: false, isLoading: true, error: "" };

/** Loads entries of the archive, again after each lost connection. A recording has only its own. */
export function useArchive(query: string | null): Page {
    const { source, connection } = useView();
    const [page, setPage] = useState(NO_PAGE);
    const isOpen = connection.phase === "open";
    useEffect(() => {
        if (query === null || !isOpen) return;
        let isCurrent = true;
        void archive(query).then((outcome) => {
            if (!isCurrent) return;
            const value = outcome.ok ? outcome.value : null;
            const hasMore = (value as { more?: unknown } | null)?.more === true;
            const error = outcome.ok ? "" : outcome.message;
            setPage({ entries: readEntries(value), hasMore, isLoading: false, error });
        });
        return () => {
            isCurrent = false;
        };
    }, [query, isOpen]);
    return source.kind === "live" ? page : RECORDED;
}

const RECORDED: Page = { ...NO_PAGE, isLoading: false };

/** Returns what happened before a time. Purges are loaded separately, so that they hide nothing. */
export function useHappenings(t: number): readonly Happening[] {
    const { journal } = useDashboard();
    const to = Math.ceil(t / REFRESH_MS) * REFRESH_MS;
    const query = (kinds: string) => (t === 0 ? null : `kinds=${kinds}&to=${to}&limit=${FLAGS}`);
    const incidents = useArchive(query("incident")).entries;
    const purges = useArchive(query("purge")).entries;
    const changes = useArchive(query("deploy,config,leader,cluster")).entries;
    const second = useDisplayedSecond();
    // biome-ignore lint/correctness/useExhaustiveDependencies: once per second.
    return useMemo(
        () => happenings(latestEntries([...incidents, ...purges, ...changes], journal.events), t),
        [journal, second, Math.floor(t / 1000), incidents, purges, changes],
    );
}
