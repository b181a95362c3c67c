import { useEffect, useState } from "react";
import { call, type Outcome } from "../api/http";
import { describeRemoval } from "../domain/objects";

/** What a purge would remove. */
export interface Estimate {
    text: string;
    /** Whether all nodes have reported that nothing matches. */
    isEmpty?: boolean;
    /** Whether the node rejects the name, in which case `text` says why. */
    isInvalid?: boolean;
}

/** The response to GET /admin/purge. */
interface Count {
    objects: number;
    bytes: number;
    edges: number[];
    complete: boolean;
    missing_nodes: number[];
}

/** How long to wait for the estimate. The user can confirm the purge without one. */
const ESTIMATE_MS = 3_000;

const COUNTING: Estimate = { text: "Counting the affected objects…" };

/** Adds up the counts from the given API paths, or returns null if there are no paths. */
export function useEstimate(paths: readonly string[] | undefined): Estimate | null {
    const [estimate, setEstimate] = useState(COUNTING);
    useEffect(() => {
        if (paths === undefined) return;
        const abort = new AbortController();
        const timer = setTimeout(() => abort.abort(), ESTIMATE_MS);
        let isMounted = true;
        void Promise.all(paths.map((path) => call(path, { signal: abort.signal }))).then((all) => {
            clearTimeout(timer);
            if (isMounted) setEstimate(estimateOf(all));
        });
        return () => {
            isMounted = false;
            abort.abort();
        };
    }, [paths]);
    return paths === undefined ? null : estimate;
}

function estimateOf(outcomes: readonly Outcome<unknown>[]): Estimate {
    const counts: Count[] = [];
    for (const outcome of outcomes) {
        if (outcome.ok) counts.push(outcome.value as Count);
        else if (outcome.status === 400) return { text: outcome.message, isInvalid: true };
        else return { text: `The number of affected objects is unknown. ${outcome.message}` };
    }
    const total = counts.reduce((sum, each) => ({
        ...each,
        objects: sum.objects + each.objects,
        bytes: sum.bytes + each.bytes,
        edges: [...new Set([...sum.edges, ...each.edges])],
        complete: sum.complete && each.complete,
    }));
    return { text: describeRemoval(total), isEmpty: total.objects === 0 && total.complete };
}
