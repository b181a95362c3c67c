import { useEffect, useMemo, useState } from "react";
import { trafficHistory } from "../api/http";
import { type Headline, headline } from "../domain/headline";
import {
    beginOf,
    filled,
    type History,
    NO_HISTORY,
    outcomesOf,
    readHistory,
} from "../domain/history";

import { effectOf, type Problem, problemsAt } from "../domain/problems";
import { samplesIn } from "../domain/samples";
import { OUTCOMES, outcomeCounts } from "../domain/traffic";
import { type Traffic, trafficAt } from "../domain/trafficNow";
import { binned, type Point, ratesOver } from "../domain/trafficSeries";
import { useDashboard, useDisplayedSecond, useLocation, useView } from "./hooks";

const MINUTE_MS = 60_000;

/** A problem with what visitors got because of it. */
export interface ShownProblem extends Problem {
    effect: string;
}

export interface Service {
    traffic: Traffic;
    problems: readonly ShownProblem[];
    headline: Headline;
}

/** Returns the traffic and the problems at the displayed moment, again with each report of a node. */
export function useService(): Service {
    const dashboard = useDashboard();
    const { position, state } = useView();
    const second = useDisplayedSecond();
    const reportedAt = Math.max(0, ...state.nodes.map((node) => node.metricsAt ?? 0));
    // biome-ignore lint/correctness/useExhaustiveDependencies: with each report, see above.
    return useMemo(() => {
        const { events, firstSeq, range } = dashboard.log;
        const traffic = trafficAt(events, position, state);
        const minute = trafficAt(events, position, state, MINUTE_MS);
        const problems = problemsAt(state).map((problem) => ({
            ...problem,
            effect: effectOf(problem, events, position, dashboard.log.range[0]),
        }));
        // Until older events have arrived, silence proves nothing.
        const isMinuteKnown =
            state.t - range[0] >= MINUTE_MS || (firstSeq !== null && firstSeq <= state.oldest);
        const isKnown = traffic.isKnown && (isMinuteKnown || minute.requests > 0);
        return { traffic, problems, headline: headline({ ...traffic, isKnown }, minute, problems) };
    }, [dashboard, second, reportedAt, state.leader]);
}

const QUARTER_MS = 900_000;
/** Charts show as much as there is, up to 15 minutes, unless the user wants more. */
const RANGES_MS = [60_000, 120_000, 300_000, QUARTER_MS];
const LONGER_MS: Readonly<Record<string, number>> = {
    "6h": 21_600_000,
    "24h": 86_400_000,
    "7d": 604_800_000,
};
export const LONGER_RANGES = Object.keys(LONGER_MS);
const POINTS = 150;
/** The other nodes may report this long after the first event. */
const SPARSE_MS = 11_000;

function rangeFor(knownMs: number): number {
    return RANGES_MS.find((range) => range >= knownMs) ?? QUARTER_MS;
}

/** Returns the range of charts that need the loaded events. */
export function useLoadedWindow(): number {
    const { log } = useDashboard();
    const { state } = useView();
    return rangeFor(state.t - log.range[0]);
}

export interface RequestSeries {
    points: readonly Point[];
    end: number;
    windowMs: number;
}

/** Returns the requests per second by outcome, up to the displayed moment. */
export function useRequestSeries(): RequestSeries {
    const dashboard = useDashboard();
    const { position, state, source } = useView();
    const second = useDisplayedSecond();
    const longer = LONGER_MS[useLocation().query.get("w") ?? ""];
    const history = useHistory(source.kind === "live" ? state.t : 0, longer ?? QUARTER_MS);
    // biome-ignore lint/correctness/useExhaustiveDependencies: once per second.
    return useMemo(() => {
        const { events, range } = dashboard.log;
        const known = state.t - Math.min(range[0], beginOf(history));
        const windowMs = longer ?? rangeFor(known);
        const span = { end: state.t, windowMs, points: POINTS };
        const recent = ratesOver(samplesIn(events, position, windowMs), span, outcomeCounts);
        return {
            points: filled(recent, binned(outcomesOf(history), span), range[0] + SPARSE_MS),
            end: state.t,
            windowMs,
        };
    }, [dashboard, second, longer, history]);
}

/** Loads the traffic before a moment, again before the loaded events no longer reach back to it. */
export function useHistory(t: number, windowMs: number): History {
    const [history, setHistory] = useState(NO_HISTORY);
    const refreshMs = Math.min(windowMs / 30, 120_000);
    const to = Math.ceil(t / refreshMs) * refreshMs;
    useEffect(() => {
        if (to === 0) return;
        let isCurrent = true;
        const from = to - windowMs - refreshMs;
        void trafficHistory(from, to, windowMs / POINTS).then((outcome) => {
            // Without a response, the chart shows the loaded events.
            if (isCurrent && outcome.ok) setHistory(readHistory(outcome.value));
        });
        return () => {
            isCurrent = false;
        };
    }, [to, windowMs, refreshMs]);
    return t === 0 ? NO_HISTORY : history;
}

/** The highest rate of all outcomes together. */
export function peakOf({ points }: RequestSeries): number {
    const sums = points.map(({ rates }) =>
        OUTCOMES.reduce((sum, _, i) => sum + (rates?.[i] ?? 0), 0),
    );
    return Math.max(0, ...sums);
}

const SCALES = [1, 1.25, 1.5, 1.75, 2, 2.5, 3, 3.5, 4, 5, 6, 8, 10];
const LEAST = 10;

/** Rounds the peak up, so that a band changes its width only when its traffic does. */
export function scaleOf(peak: number): number {
    const unit = 10 ** Math.floor(Math.log10(Math.max(LEAST, peak)));
    const step = SCALES.find((each) => each * unit >= peak) ?? 10;
    return Math.max(LEAST, step * unit);
}
