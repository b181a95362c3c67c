import { area, line } from "d3-shape";
import { type KeyboardEvent, memo, type PointerEvent, useMemo, useRef, useState } from "react";
import { clock, duration, perSecond } from "../domain/format";
import type { Happening } from "../domain/happenings";
import { roundTicks, type Scale, scaleLinear } from "../domain/scale";
import { type Layer, layersOf, topOf } from "../domain/stack";
import { tickLabel, timeTicks } from "../domain/timeAxis";
import { OUTCOME_NAMES, OUTCOMES } from "../domain/traffic";
import type { Point } from "../domain/trafficSeries";
import { useDashboard, useLocation, useView } from "../store/hooks";
import { pushQuery } from "../store/location";
import { visit } from "../store/timeInUrl";
import { LONGER_RANGES, type Series } from "../store/traffic";
import { ChartFlags } from "./ChartFlags";
import { useSize } from "./useSize";

/** A click within this many pixels of a flag jumps to the flag's event. */
const FLAG_REACH = 8;
const HEIGHT = 178;
const TOP = 30;
const BOTTOM = 22;

interface RequestsChartProps {
    series: Series;
    happenings: readonly Happening[];
}

/** Shows a stacked chart of requests per second by outcome, with flags that mark notable events. */
export const RequestsChart = memo(function RequestsChart({
    series,
    happenings,
}: RequestsChartProps) {
    const [withHits, setWithHits] = useState(true);
    return (
        <section className="panel over-time" aria-label="Requests over time">
            <header>
                <h2>Requests/s</h2>
                <RangePicker windowMs={series.windowMs} />
                <fieldset className="plain choice end">
                    <legend className="visually-hidden">Outcomes shown</legend>
                    <button type="button" aria-pressed={withHits} onClick={() => setWithHits(true)}>
                        All
                    </button>
                    <button
                        type="button"
                        aria-pressed={!withHits}
                        onClick={() => setWithHits(false)}
                    >
                        Without hits
                    </button>
                </fieldset>
            </header>
            <Plot series={series} happenings={happenings} withHits={withHits} />
        </section>
    );
});

/**
 * Lets the user choose the chart's time range. Recordings show only a label, because longer ranges
 * require the nodes' history.
 */
export function RangePicker({ windowMs }: { windowMs: number }) {
    const { source } = useView();
    const range = useLocation().query.get("w") ?? "";
    const last = `last ${duration(windowMs)}`;
    if (source.kind === "recording") return <span className="soft wide-only">{last}</span>;
    return (
        <select
            className="quiet"
            aria-label="Time range"
            value={range}
            onChange={(event) => pushQuery({ w: event.target.value })}
        >
            <option value="">{range === "" ? last : "last 15 min"}</option>
            {LONGER_RANGES.map((each) => (
                <option key={each} value={each}>
                    last {each.replace(/(?=[a-z])/, " ")}
                </option>
            ))}
        </select>
    );
}

function Plot({ series, happenings, withHits }: RequestsChartProps & { withHits: boolean }) {
    const { points, end, windowMs } = series;
    const dashboard = useDashboard();
    const holder = useRef<HTMLDivElement>(null);
    const { width } = useSize(holder);
    const [cursor, setCursor] = useState<number | null>(null);
    const layers = useMemo(() => layersOf(points, withHits), [points, withHits]);
    const left = width < 500 ? 30 : 38;
    const x = scaleLinear([end - windowMs, end], [left, Math.max(left + 1, width - 2)]);
    const levels = roundTicks(Math.max(1, topOf(layers)));
    const y = scaleLinear([0, Math.max(...levels)], [HEIGHT - BOTTOM, TOP]);
    // Until the first data arrives, the chart has no time.
    const ticks = end === 0 ? [] : timeTicks(end - windowMs, end, width - left);
    const label = tickLabel(ticks);
    const flagged = happenings
        .filter(({ t }) => t > end - windowMs)
        .sort((a, b) => Number(b.kind === "down") - Number(a.kind === "down"));
    const point = cursor === null || end === 0 ? undefined : points[cursor];
    const onMove = (event: PointerEvent<HTMLDivElement>) => {
        const at = x.invert(event.clientX - event.currentTarget.getBoundingClientRect().left);
        setCursor(nearest(at, series));
    };
    const onKey = (event: KeyboardEvent) => {
        if (event.key === "Enter" && point !== undefined) visit(dashboard, point.t);
        const by = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
        if (by === undefined) return;
        event.preventDefault();
        const last = points.length - 1;
        setCursor((before) => Math.max(0, Math.min(last, (before ?? last) + by)));
    };
    return (
        <div
            ref={holder}
            className="chart"
            role="img"
            tabIndex={0}
            aria-label={`Requests per second by outcome. ${point ? valuesAt(point) : "Use the arrow keys to read values, and press Enter to jump to the selected time."}`}
            onClick={(event) => {
                const at = event.clientX - event.currentTarget.getBoundingClientRect().left;
                const flag = flagged.find(({ t }) => Math.abs(x(t) - at) < FLAG_REACH);
                visit(dashboard, flag?.shownAt ?? x.invert(at));
            }}
            onPointerMove={onMove}
            onPointerLeave={() => setCursor(null)}
            onBlur={() => setCursor(null)}
            onKeyDown={onKey}
        >
            <svg width={width} height={HEIGHT} aria-hidden="true">
                {levels.map((value) => (
                    <g key={value}>
                        <path className="grid-line" d={`M${left} ${y(value)}H${width}`} />
                        <text className="tick" x={left - 8} y={y(value) + 4} textAnchor="end">
                            {short(value)}
                        </text>
                    </g>
                ))}
                {layers.map((layer) => (
                    <LayerPaths key={layer.outcome} layer={layer} points={points} x={x} y={y} />
                ))}
                {ticks
                    .filter((t) => x(t) > left + 14 && x(t) < width - 20)
                    .map((t) => (
                        <text key={t} className="tick" x={x(t)} y={HEIGHT - 5} textAnchor="middle">
                            {label(t)}
                        </text>
                    ))}
                <ChartFlags happenings={flagged} x={x} right={width} bottom={HEIGHT - BOTTOM} />
                {point === undefined ? null : (
                    <path className="cross-hair" d={`M${x(point.t)} 22V${HEIGHT - BOTTOM}`} />
                )}
            </svg>
            {point === undefined ? null : (
                <Tip point={point} left={Math.max(0, Math.min(width - 150, x(point.t) + 12))} />
            )}
        </div>
    );
}

function short(value: number): string {
    return value < 1_000 ? String(value) : `${value / 1000}k`;
}

interface LayerPathsProps {
    layer: Layer;
    points: readonly Point[];
    x: Scale;
    y: Scale;
}

function LayerPaths({ layer, points, x, y }: LayerPathsProps) {
    type Bounds = readonly [number, number] | null;
    const across = (_: Bounds, i: number) => x(points[i]?.t ?? 0);
    const isKnown = (bounds: Bounds) => bounds !== null;
    const fill = area<Bounds>()
        .x(across)
        .y0((bounds) => y(bounds?.[0] ?? 0))
        .y1((bounds) => y(bounds?.[1] ?? 0))
        .defined(isKnown)
        .digits(1);
    const top = line<Bounds>()
        .x(across)
        .y((bounds) => y(bounds?.[1] ?? 0))
        .defined(isKnown)
        .digits(1);
    return (
        <g className={layer.outcome}>
            <path className="layer" d={fill(layer.bounds) ?? ""} />
            {layer.outcome === "hit" ? (
                <path className="layer-top" d={top(layer.bounds) ?? ""} />
            ) : null}
        </g>
    );
}

function nearest(t: number, { points, end, windowMs }: Series): number {
    const place = ((t - (end - windowMs)) / windowMs) * points.length - 1;
    return Math.max(0, Math.min(points.length - 1, Math.round(place)));
}

function valuesAt({ t, rates }: Point): string {
    const values = OUTCOMES.map(
        (outcome, i) => `${OUTCOME_NAMES[outcome]} ${perSecond(rates?.[i] ?? null)}`,
    );
    return `${clock(t)}: ${values.join(", ")}`;
}

function Tip({ point, left }: { point: Point; left: number }) {
    return (
        <div className="chart-tip" style={{ left }}>
            <b>{clock(point.t)}</b>
            {OUTCOMES.map((outcome, i) => (
                <span key={outcome}>
                    <i className={`key ${outcome}`} />
                    {OUTCOME_NAMES[outcome]}
                    <b>{perSecond(point.rates?.[i] ?? null)}</b>
                </span>
            ))}
        </div>
    );
}
