import { isObject } from "../api/wire";

export const OUTCOMES = ["hit", "peer", "stale", "origin", "error"] as const;

export type RequestOutcome = (typeof OUTCOMES)[number];

/** The node's explanation of why a URL is or is not cached (GET /admin/explain). */
export interface Explanation {
    key: string;
    verdict: "cached" | "not-cached" | "failing" | "unknown";
    isUpload: boolean;
    title: string;
    text: string;
    change: { text: string; line: string; place: string };
    decidedBy: { of: string; field: string; value: string };
    route: { pattern: string; file: string; line: number; origins: readonly string[] } | null;
    /** The configuration rules that match the URL, each with the settings that take effect. */
    rules: readonly { place: string; text: string }[];
    origin: {
        address: string;
        time: number;
        status: number;
        took: number | null;
        error: string;
    } | null;
    stored: { bytes: number } | null;
    /** The predicted demand for the object, and the decision that the node bases on it. */
    forecast: { text: string; decision: string } | null;
    node: number;
    edges: readonly { id: number; stored: boolean }[];
    response: readonly { name: string; value: string }[];
    outcomes: readonly RequestOutcome[];
}

type Json = Readonly<Record<string, unknown>>;

const text = (from: Json, name: string) => (typeof from[name] === "string" ? from[name] : "");
const number = (from: Json, name: string) => (typeof from[name] === "number" ? from[name] : 0);
const object = (from: Json, name: string): Json => (isObject(from[name]) ? from[name] : {});
const list = (from: Json, name: string) => (Array.isArray(from[name]) ? from[name] : []);

/** Parses the response body, or returns null if it is not an explanation. */
export function readExplanation(value: unknown): Explanation | null {
    if (!isObject(value) || typeof value.key !== "string") return null;
    const verdict = text(value, "verdict");
    const change = object(value, "change");
    const decidedBy = object(value, "decided_by");
    return {
        key: value.key,
        verdict:
            verdict === "cached" || verdict === "not-cached" || verdict === "failing"
                ? verdict
                : "unknown",
        isUpload: text(value, "code") === "put",
        title: text(value, "title"),
        text: text(value, "text"),
        change: {
            text: text(change, "text"),
            line: text(change, "line"),
            place: text(change, "place"),
        },
        decidedBy: {
            of: text(decidedBy, "of"),
            field: text(decidedBy, "field"),
            value: text(decidedBy, "value"),
        },
        route: isObject(value.route) ? readRoute(value.route) : null,
        rules: list(object(value, "route"), "rules").filter(isObject).map(readRule),
        origin: isObject(value.origin) ? readOrigin(value.origin) : null,
        stored: isObject(value.stored) ? { bytes: number(value.stored, "bytes") } : null,
        forecast: isObject(value.forecast) ? readForecast(value.forecast) : null,
        node: number(value, "node"),
        edges: list(value, "edges")
            .filter(isObject)
            .map((edge) => ({ id: number(edge, "id"), stored: edge.stored === true })),
        response: list(value, "response")
            .filter(isObject)
            .map((field) => ({ name: text(field, "name"), value: text(field, "value") })),
        outcomes: list(value, "outcomes").filter(isOutcome),
    };
}

function isOutcome(value: unknown): value is RequestOutcome {
    return OUTCOMES.some((outcome) => outcome === value);
}

function readRoute(route: Json) {
    return {
        pattern: text(route, "pattern"),
        file: text(route, "file"),
        line: number(route, "line"),
        origins: list(route, "origins").map(String),
    };
}

function readRule(rule: Json) {
    const preset = text(rule, "preset");
    const requests = [text(rule, "pattern"), text(rule, "conditions")].filter(Boolean).join(", ");
    const keys = Object.entries(object(rule, "keys")).map(([name, value]) => `${name} ${value}`);
    return {
        place: preset === "" ? `line ${number(rule, "line")}` : `preset ${preset}`,
        text: keys.length === 0 ? requests : `${requests}: ${keys.join("; ")}`,
    };
}

function readForecast(forecast: Json) {
    return {
        text: text(forecast, "text"),
        decision: text(forecast, "decision_text"),
    };
}

function readOrigin(origin: Json) {
    return {
        address: text(origin, "address"),
        time: number(origin, "time_ms"),
        status: number(origin, "status"),
        took: typeof origin.took_ms === "number" ? origin.took_ms : null,
        error: text(origin, "error"),
    };
}

/** Counts the requests by outcome, omitting outcomes that did not occur. */
export function countOutcomes(
    outcomes: readonly RequestOutcome[],
): { outcome: RequestOutcome; requests: number }[] {
    return OUTCOMES.map((outcome) => ({
        outcome,
        requests: outcomes.filter((each) => each === outcome).length,
    })).filter(({ requests }) => requests > 0);
}
