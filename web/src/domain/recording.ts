import { isObject, jsonOrNull, parseLines, type WireEvent } from "../api/wire";

export interface Recording {
    node: number;
    version: string;
    events: WireEvent[];
    /** The number of malformed lines that were skipped. */
    malformed: number;
}

export type ReadOutcome = { ok: true; recording: Recording } | { ok: false; error: string };

/** Writes a header line and one JSON line per event, as described in docs/reference/monitoring.md#events. */
export function writeRecording(
    events: readonly WireEvent[],
    node: number,
    version: string,
): string {
    const header = {
        neurocache: "recording",
        v: 1,
        node,
        version,
        from: events[0]?.seq ?? 0,
        to: events[events.length - 1]?.seq ?? 0,
    };
    return `${[header, ...events.map(originalForm)].map((line) => JSON.stringify(line)).join("\n")}\n`;
}

/** Restores the original form of an event of unknown type. */
function originalForm(event: WireEvent): unknown {
    if (event.type !== "raw") return event;
    const { seq, t, node, kind, fields } = event;
    return { seq, type: kind, t, node, ...fields };
}

export function readRecording(text: string): ReadOutcome {
    const end = text.indexOf("\n");
    const header = jsonOrNull(end < 0 ? text : text.slice(0, end));
    if (!isObject(header) || header.neurocache !== "recording") {
        return {
            ok: false,
            error: "This file is not a NeuroCache recording: the header line is missing.",
        };
    }
    if (header.v !== 1) {
        return {
            ok: false,
            error: `Unsupported recording version ${header.v}; this dashboard supports only version 1.`,
        };
    }
    const { events, malformed } = parseLines(end < 0 ? "" : text.slice(end + 1));
    if (events.length === 0) return { ok: false, error: "This recording contains no events." };
    return {
        ok: true,
        recording: {
            node: typeof header.node === "number" ? header.node : 0,
            version: typeof header.version === "string" ? header.version : "",
            events,
            malformed,
        },
    };
}
