import { clockOn, duration, nodeName, nodeNames } from "./format";
import { isRecorded, type Past } from "./pastEvents";

const KEPT_MS = 7 * 86_400_000;

/** Tells the user which data the history has for time `t`, or why it has none. */
export function describePast(past: Past, t: number): string {
    if (past.failure !== null) return `The history could not be loaded. ${past.failure}`;
    if (isRecorded(past, t)) {
        return `History is available for traffic, origins, nodes and problems, in steps of ${duration(past.history.stepMs)}. The counts of problems are estimates.`;
    }
    const { missing } = past.history;
    const others =
        missing.length === 0
            ? ""
            : ` ${nodeNames(missing)} did not respond, and may have the missing history.`;
    return `${nodeName(past.present.self)} has no history for that time.${causeOfGap(past, t)}${others}`;
}

function causeOfGap({ present, downtimes }: Past, t: number): string {
    if (present.t - t > KEPT_MS) return " The history is kept for 7 days.";
    const downtime = downtimes.find(({ since, until }) => since <= t && t <= until);
    if (downtime === undefined) return "";
    const started = clockOn(downtime.until, t);
    switch (downtime.cause) {
        case "new":
            return ` It was started at ${started}.`;
        case "stopped":
            return ` It was stopped at ${clockOn(downtime.since, t)} and started again at ${started}.`;
        case "killed":
            return ` It crashed or was killed, and restarted at ${started}. Up to a minute of history before a crash is lost.`;
    }
}
