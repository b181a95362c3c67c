import { useEffect, useMemo, useState } from "react";
import { trafficHistory } from "../api/http";
import type { Metrics } from "../api/wire.gen";
import {
    beginOf,
    filled,
    type History,
    NO_HISTORY,
    outcomesOf,
    readHistory,
} from "../domain/history";

import { type Problem, problemsAt } from "../domain/problems";
import { samplesIn } from "../domain/samples";
import { OUTCOMES, outcomeCounts, REPORTED_WITHIN_MS } from "../domain/traffic";
import { type Traffic, trafficAt } from "../domain/trafficNow";
import { binned, type Interval, type Point, ratesOver } from "../domain/trafficSeries";
import { useDashboard, useDisplayedSecond, useLocation, useView } from "./hooks";

const MINUTE_MS = 60_000;

export interface Service {
    traffic: Traffic;
    /** The traffic of the last minute. */
    minute: Traffic;
    problems: readonly Problem[];
}

/**
 * Returns the traffic and the problems for the displayed time. The result is updated whenever
 * a node reports new metrics.
 */
export function useService(): Service {
    const dashboard = useDashboard();
    const { position, state } = useView();
    const second = useDisplayedSecond();
    const reportedAt = Math.max(0, ...state.nodes.map((node) => node.metricsAt ?? 0));
    // biome-ignore lint/correctness/useExhaustiveDependencies: recompute per report, not per event.
    return useMemo(() => {
        const { events, firstSeq, range } = dashboard.log;
        const traffic = trafficAt(events, position, state);
        const minute = trafficAt(events, position, state, MINUTE_MS);
        // Do not claim that there were no requests until the events for the whole minute have
        // loaded.
        const isMinuteKnown =
            state.t - range[0] >= MINUTE_MS || (firstSeq !== null && firstSeq <= state.oldest);
        const isKnown = traffic.isKnown && (isMinuteKnown || minute.requests > 0);
        return { traffic, minute: { ...minute, isKnown }, problems: problemsAt(state) };
    }, [dashboard, second, reportedAt, state.leader]);
}

const QUARTER_MS = 900_000;
/**
 * The default chart ranges. A chart uses the shortest range that fits the available data, unless
 * the user selects a longer one.
 */
const RANGES_MS = [60_000, 120_000, 300_000, QUARTER_MS];
const LONGER_MS: Readonly<Record<string, number>> = {
    "6h": 21_600_000,
    "24h": 86_400_000,
    "7d": 604_800_000,
};
export const LONGER_RANGES = Object.keys(LONGER_MS);
const POINTS = 150;

function rangeFor(knownMs: number): number {
    return RANGES_MS.find((range) => range >= knownMs) ?? QUARTER_MS;
}

export interface Series {
    points: readonly Point[];
    end: number;
    windowMs: number;
}

/** Returns a time series of request rates by outcome, ending at the displayed time. */
export function useRequestSeries(): Series {
    return useSeries(POINTS, outcomeCounts, outcomesOf);
}

/**
 * Returns a time series of rates from the loaded events, extended into the past by the nodes'
 * history. The two functions must select the same counters, and must not change between renders.
 */
export function useSeries(
    points: number,
    ofMetrics: (metrics: Metrics) => readonly number[] | null,
    ofHistory: (history: History) => Interval[][],
): Series {
    const dashboard = useDashboard();
    const { position, state, source } = useView();
    const second = useDisplayedSecond();
    const longer = LONGER_MS[useLocation().query.get("w") ?? ""];
    const history = useHistory(source.kind === "live" ? state.t : 0, longer ?? QUARTER_MS);
    // biome-ignore lint/correctness/useExhaustiveDependencies: recompute only once per second.
    return useMemo(() => {
        const { events, range } = dashboard.log;
        const known = state.t - Math.min(range[0], beginOf(history));
        const windowMs = longer ?? rangeFor(known);
        const span = { end: state.t, windowMs, points };
        const recent = ratesOver(samplesIn(events, position, windowMs), span, ofMetrics);
        return {
            points: filled(recent, binned(ofHistory(history), span), range[0] + REPORTED_WITHIN_MS),
            end: state.t,
            windowMs,
        };
    }, [dashboard, second, longer, history]);
}

/**
 * Loads the traffic history for the `windowMs` before time `t`. The history is reloaded as time
 * advances, so that no gap opens between it and the loaded events.
 */
export function useHistory(t: number, windowMs: number): History {
    const [history, setHistory] = useState(NO_HISTORY);
    const refreshMs = Math.min(windowMs / 30, 120_000);
    const to = Math.ceil(t / refreshMs) * refreshMs;
    useEffect(() => {
        if (to === 0) return;
        let isCurrent = true;
        const from = to - windowMs - refreshMs;
        void trafficHistory(from, to, windowMs / POINTS).then((outcome) => {
            // Ignore a failed request, because the chart can still be drawn from the loaded events.
            if (isCurrent && outcome.ok) setHistory(readHistory(outcome.value));
        });
        return () => {
            isCurrent = false;
        };
    }, [to, windowMs, refreshMs]);
    return t === 0 ? NO_HISTORY : history;
}

/** Returns the highest total request rate in the series. */
export function peakOf({ points }: Series): number {
    const sums = points.map(({ rates }) =>
        OUTCOMES.reduce((sum, _, i) => sum + (rates?.[i] ?? 0), 0),
    );
    return Math.max(0, ...sums);
}

const SCALES = [1, 1.25, 1.5, 1.75, 2, 2.5, 3, 3.5, 4, 5, 6, 8, 10];
const LEAST = 10;

/**
 * Rounds the peak rate up to a fixed step, so that small changes in the peak do not rescale the
 * traffic diagram.
 */
export function scaleOf(peak: number): number {
    const unit = 10 ** Math.floor(Math.log10(Math.max(LEAST, peak)));
    const step = SCALES.find((each) => each * unit >= peak) ?? 10;
    return Math.max(LEAST, step * unit);
}
