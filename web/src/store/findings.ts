import { useState } from "react";
import { useIsPresent, useResource } from "./hooks";

/** As in `GET /admin/findings`. */
export interface Finding {
    id: string;
    site: string;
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

export interface FoundFindings {
    shown: readonly Finding[];
    hiddenCount: number;
    /** Whether all nodes have reported. False in the past and in recordings, which have none. */
    isComplete: boolean;
    hide: (id: string) => void;
    showAll: () => void;
}

const POLL_MS = 10_000;
const HIDDEN = "neurocache-hidden-findings";
const MAX_HIDDEN = 100;

/** Polls the findings of a site, or of all. Those that the user hides stay hidden in this browser. */
export function useFindings(site: string): FoundFindings {
    const isNow = useIsPresent();
    const path = `/admin/findings?${new URLSearchParams({ site })}`;
    const { data, failure } = useResource(isNow ? path : null, POLL_MS);
    const [hidden, setHidden] = useState(() => localStorage.getItem(HIDDEN)?.split("\n") ?? []);
    const save = (ids: string[]) => {
        localStorage.setItem(HIDDEN, ids.join("\n"));
        setHidden(ids);
    };
    const reply = isNow ? (data as { findings: Finding[]; missing_nodes: number[] } | null) : null;
    const all = reply?.findings ?? [];
    const shown = all.filter(({ id }) => !hidden.includes(id));
    return {
        shown,
        hiddenCount: all.length - shown.length,
        isComplete: failure === null && reply?.missing_nodes.length === 0,
        hide: (id) => save([id, ...hidden].slice(0, MAX_HIDDEN)),
        showAll: () => save([]),
    };
}
