import { useState } from "react";
import type { Finding } from "../domain/siteTraffic";
import { useIsPresent, useResource } from "./hooks";

export interface FoundFindings {
    shown: readonly Finding[];
    hiddenCount: number;
    /**
     * Whether all nodes have reported their findings. This is always false when viewing the past or
     * a recording, where findings are unavailable.
     */
    isComplete: boolean;
    hide: (id: string) => void;
    showAll: () => void;
}

const POLL_MS = 10_000;
const HIDDEN = "neurocache-hidden-findings";
const MAX_HIDDEN = 100;

/**
 * Polls the findings for a site, or for all sites if `site` is empty. The browser remembers which
 * findings the user has hidden.
 */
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
