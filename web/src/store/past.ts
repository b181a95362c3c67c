import { archive, call, type Outcome, trafficHistory } from "../api/http";
import { happenings, readEntries } from "../domain/happenings";
import { readHistory } from "../domain/history";
import { AFTER_MS, BEFORE_MS, type Past, readArchived } from "../domain/pastEvents";
import type { ClusterState } from "../domain/state";

/** Fetches what the nodes have recorded about the minutes around time `t`. */
export async function fetchPast(t: number, present: ClusterState): Promise<Past> {
    const [from, to] = [Math.max(0, t - BEFORE_MS), t + AFTER_MS];
    const outcomes = await Promise.all([
        trafficHistory(from, to, 1_000),
        call(`/admin/past?from=${from}&to=${to}`),
        archive(`kinds=leader&to=${to}&limit=20`),
        // This query reveals whether the current leader was elected after the requested period.
        archive(`kinds=leader&from=${to}&limit=1`),
    ]);
    const failure = outcomes.find((each) => !each.ok)?.message ?? null;
    // Traffic without its problems would look healthy, so use either all replies or none.
    const [traffic, archived, ...leaders] = outcomes.map((each) =>
        each.ok && failure === null ? each.value : null,
    );
    return {
        history: readHistory(traffic),
        ...readArchived(archived),
        elections: leaders.flatMap(readEntries),
        present,
        failure,
    };
}

/** The time after an event at which the nodes have reported its effects. */
const SETTLED_MS = 2_000;

/**
 * Returns the moment just after the next (1) or previous (-1) event in the archive, or null if
 * there is none in that direction from time `t`.
 */
export async function nearestEvent(t: number, direction: 1 | -1): Promise<Outcome<number | null>> {
    const outcome = await archive(direction > 0 ? `from=${t}&order=oldest` : `to=${t}`);
    if (!outcome.ok) return outcome;
    const times = happenings(readEntries(outcome.value), Number.POSITIVE_INFINITY).map(
        (each) => each.t,
    );
    const found =
        direction > 0
            ? times.findLast((each) => each > t)
            : times.find((each) => each + SETTLED_MS < t);
    return { ok: true, value: found === undefined ? null : found + SETTLED_MS };
}
