import { useEffect, useState } from "react";
import { call, type Outcome } from "../api/http";
import { describeRemoval, type PurgeCount } from "../domain/objects";

/** What a purge would remove. */
export interface Estimate {
    text: string;
    /** Whether all nodes have reported that nothing matches. */
    isEmpty?: boolean;
    hasUploads?: boolean;
    /** Whether the node rejects the name, in which case `text` says why. */
    isInvalid?: boolean;
}

/** How long to wait for the estimate. The user can confirm the purge without one. */
const ESTIMATE_MS = 3_000;

const COUNTING: Estimate = { text: "Counting the affected objects…" };

/** Loads the count from the given API path, or returns null if there is no path. */
export function useEstimate(path: string | undefined): Estimate | null {
    const [estimate, setEstimate] = useState(COUNTING);
    useEffect(() => {
        if (path === undefined) return;
        const abort = new AbortController();
        const timer = setTimeout(() => abort.abort(), ESTIMATE_MS);
        let isMounted = true;
        void call(path, { signal: abort.signal }).then((outcome) => {
            clearTimeout(timer);
            if (isMounted) setEstimate(estimateOf(outcome));
        });
        return () => {
            isMounted = false;
            abort.abort();
        };
    }, [path]);
    return path === undefined ? null : estimate;
}

function estimateOf(outcome: Outcome<unknown>): Estimate {
    if (!outcome.ok) {
        if (outcome.status === 400) return { text: outcome.message, isInvalid: true };
        return { text: `The number of affected objects is unknown. ${outcome.message}` };
    }
    const found = outcome.value as PurgeCount;
    return {
        text: describeRemoval(found),
        isEmpty: found.objects === 0 && found.complete,
        hasUploads: found.uploads > 0,
    };
}
