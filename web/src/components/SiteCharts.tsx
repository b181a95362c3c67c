import { area, line } from "d3-shape";
import { type KeyboardEvent, memo, type PointerEvent, useRef, useState } from "react";
import { duration } from "../domain/format";
import { roundTicks, type Scale, scaleLinear } from "../domain/scale";
import { CHARTS, type Chart, intervalName, stepOf, wholePeriod } from "../domain/siteCharts";
import type { SitePoint } from "../domain/siteTraffic";
import { tickLabel, timeTicks } from "../domain/timeAxis";
import { useSize } from "./useSize";

const TOP = 20;
const BOTTOM = 20;

/** The horizontal space, in pixels, that a label on the time axis needs. */
const LABEL_WIDTH = 44;

/**
 * Shows a site's hit ratio, requests, origin requests and waiting time. The number above each chart
 * covers the whole period. While the user points at an interval, all four numbers describe that
 * interval instead.
 */
export const SiteCharts = memo(function SiteCharts({ history }: { history: readonly SitePoint[] }) {
    const [cursor, setCursor] = useState<number | null>(null);
    const selected = cursor === null ? undefined : history[cursor];
    const shown = selected ?? wholePeriod(history);
    const when = selected === undefined ? "" : intervalName(selected.start_ms, stepOf(history));
    return (
        <div className="site-charts">
            {CHARTS.map((chart) => {
                const value = chart.format(chart.value(shown));
                const reading =
                    when === "" ? "Use the arrow keys to read values." : `${when}: ${value}`;
                return (
                    <figure key={chart.title} className={chart.color}>
                        <figcaption title={chart.meaning}>
                            <span>{chart.title}</span> <b>{value}</b>{" "}
                            <small>{chart.note(shown)}</small>
                        </figcaption>
                        <Plot
                            chart={chart}
                            history={history}
                            label={`${chart.title} over time. ${reading}`}
                            when={when}
                            cursor={cursor}
                            onCursor={setCursor}
                        />
                    </figure>
                );
            })}
        </div>
    );
});

interface PlotProps {
    chart: Chart;
    history: readonly SitePoint[];
    label: string;
    /** The name of the selected interval, or an empty string if none is selected. */
    when: string;
    /** The index of the selected interval. */
    cursor: number | null;
    onCursor: (index: number | null) => void;
}

function Plot({ chart, history, label, when, cursor, onCursor }: PlotProps) {
    const holder = useRef<HTMLDivElement>(null);
    const { width, height } = useSize(holder);
    const values = history.map(chart.value);
    const top = Math.max(...roundTicks(Math.max(chart.minTop, ...values.map(Number))));
    const x = scaleLinear([0, history.length], [0, width]);
    const y = scaleLinear([0, top], [Math.max(TOP, height - BOTTOM), TOP]);
    const select = (index: number) => onCursor(Math.max(0, Math.min(history.length - 1, index)));
    const onPoint = ({ clientX, currentTarget }: PointerEvent<HTMLDivElement>) =>
        select(Math.floor(x.invert(clientX - currentTarget.getBoundingClientRect().left)));
    const onKey = (event: KeyboardEvent) => {
        const by = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
        if (by === undefined) return;
        event.preventDefault();
        select((cursor ?? history.length) + by);
    };
    const unit = chart.bars === undefined ? "" : ` in ${duration(stepOf(history))}`;
    return (
        <div
            ref={holder}
            className="plot"
            role="img"
            tabIndex={0}
            aria-label={label}
            onPointerDown={onPoint}
            onPointerMove={onPoint}
            onPointerLeave={() => onCursor(null)}
            onBlur={() => onCursor(null)}
            onKeyDown={onKey}
        >
            <svg width={width} height={height} aria-hidden="true">
                <path className="grid-line" d={`M0 ${TOP}H${width}M0 ${y(0)}H${width}`} />
                <text className="tick" x={width} y={TOP - 5} textAnchor="end">
                    {when || chart.format(top) + unit}
                </text>
                {chart.bars === undefined ? (
                    <Curve values={values} x={x} y={y} />
                ) : (
                    <Bars stacks={history.map(chart.bars)} x={x} y={y} />
                )}
                <TimeAxis history={history} width={width} y={height - 4} />
                {cursor === null ? null : (
                    <path className="cross-hair" d={`M${x(cursor + 0.5)} ${TOP}V${y(0)}`} />
                )}
            </svg>
        </div>
    );
}

function Curve({ values, x, y }: { values: (number | null)[]; x: Scale; y: Scale }) {
    const across = (_: number | null, i: number) => x(i + 0.5);
    const up = (value: number | null) => y(value ?? 0);
    const isKnown = (value: number | null | undefined) => typeof value === "number";
    // Draw an isolated value as a dot, because a line needs two points.
    const isAlone = (value: number | null, i: number) =>
        isKnown(value) && !isKnown(values[i - 1]) && !isKnown(values[i + 1]);
    return (
        <>
            <path className="area" d={area(across, y(0), up).defined(isKnown)(values) ?? ""} />
            <path className="curve" d={line(across, up).defined(isKnown)(values) ?? ""} />
            <path className="curve dots" d={line(across, up).defined(isAlone)(values) ?? ""} />
        </>
    );
}

function Bars({ stacks, x, y }: { stacks: Record<string, number>[]; x: Scale; y: Scale }) {
    const paths = new Map<string, string>();
    stacks.forEach((stack, i) => {
        let below = 0;
        for (const [outcome, size] of Object.entries(stack).filter(([, each]) => each > 0)) {
            const bar = `M${x(i + 0.1)} ${y(below)}V${y(below + size)}H${x(i + 0.9)}V${y(below)}Z`;
            paths.set(outcome, (paths.get(outcome) ?? "") + bar);
            below += size;
        }
    });
    return [...paths].map(([outcome, d]) => (
        <path key={outcome} className={`column ${outcome}`} d={d} />
    ));
}

function TimeAxis({
    history,
    width,
    y,
}: {
    history: readonly SitePoint[];
    width: number;
    y: number;
}) {
    const from = history[0]?.start_ms ?? 0;
    const to = from + history.length * stepOf(history);
    const x = scaleLinear([from, to], [0, width]);
    const ticks = timeTicks(from, to, width, LABEL_WIDTH + width / 20);
    return ticks
        .filter((t) => x(t) >= LABEL_WIDTH / 2 && x(t) <= width - LABEL_WIDTH / 2)
        .map((t) => (
            <text key={t} className="tick" x={x(t)} y={y} textAnchor="middle">
                {tickLabel(ticks)(t)}
            </text>
        ));
}
