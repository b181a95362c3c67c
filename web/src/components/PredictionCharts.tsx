import { line } from "d3-shape";
import { type ReactNode, useRef } from "react";
import { count, percent } from "../domain/format";
import type { ForecastBin } from "../domain/prediction";
import { roundTicks, type Scale, scaleLinear } from "../domain/scale";
import { tickLabel, timeTicks } from "../domain/timeAxis";
import type { Series } from "../store/traffic";
import { useSize } from "./useSize";

const HEIGHT = 220;
const TOP = 10;
const BASE = HEIGHT - 40;
const LEFT = 52;
/** The room, in pixels, that a label on the time axis needs on each side. */
const HALF_LABEL = 28;

interface FrameProps {
    /** A description of the chart for screen readers. */
    label: string;
    /** The names of the main series and of the series that it is compared with. */
    names: readonly [string, string];
    levels: readonly number[];
    format: (level: number) => string;
    children: (width: number, y: Scale) => ReactNode;
}

/** Draws the legend and the vertical scale of a chart that compares two series. */
function Frame({ label, names, levels, format, children }: FrameProps) {
    const holder = useRef<HTMLDivElement>(null);
    const width = Math.max(LEFT + 1, useSize(holder).width);
    const y = scaleLinear([0, Math.max(...levels)], [BASE, TOP]);
    return (
        <div ref={holder} className="comparison" role="img" aria-label={label}>
            <p className="soft">
                <span>
                    <i className="key hit" /> {names[0]}
                </span>
                <span>
                    <i className="key baseline" /> {names[1]}
                </span>
            </p>
            <svg width={width} height={HEIGHT} aria-hidden="true">
                {levels.map((level) => (
                    <g key={level}>
                        <path className="grid-line" d={`M${LEFT} ${y(level)}H${width}`} />
                        <text className="tick" x={LEFT - 8} y={y(level) + 4} textAnchor="end">
                            {format(level)}
                        </text>
                    </g>
                ))}
                {children(width, y)}
            </svg>
        </div>
    );
}

interface LinesProps extends Omit<FrameProps, "levels" | "children"> {
    series: Series;
    /** Computes the value of each line from the rates of an interval. Null leaves a gap. */
    read: (rates: readonly number[]) => readonly (number | null)[];
    /** The lowest value at which the scale may end. */
    minTop: number;
}

/** Charts two values over time, on a scale that starts at zero. */
export function Lines({ series, read, minTop, ...frame }: LinesProps) {
    const { points, end, windowMs } = series;
    const values = points.map(({ rates }) => (rates === null ? [] : read(rates)));
    return (
        <Frame {...frame} levels={roundTicks(Math.max(minTop, ...values.flat().map(Number)))}>
            {(width, y) => {
                const x = scaleLinear([end - windowMs, end], [LEFT, width - 2]);
                const ticks = timeTicks(end - windowMs, end, width - LEFT);
                const path = (k: number) =>
                    line<number | null>(
                        (_, i) => x(points[i]?.t ?? end),
                        (value) => y(value ?? 0),
                    ).defined((value) => value !== null)(values.map((each) => each[k] ?? null)) ??
                    "";
                return (
                    <>
                        <path className="curve baseline" d={path(1)} />
                        <path className="curve hit" d={path(0)} />
                        {ticks
                            .filter((t) => x(t) < width - HALF_LABEL)
                            .map((t) => (
                                <text
                                    key={t}
                                    className="tick"
                                    x={x(t)}
                                    y={BASE + 18}
                                    textAnchor="middle"
                                >
                                    {tickLabel(ticks)(t)}
                                </text>
                            ))}
                    </>
                );
            }}
        </Frame>
    );
}

/** Sets the mean forecast of each range of chances beside the share of objects that were visited. */
export function ForecastBars({ bins }: { bins: readonly ForecastBin[] }) {
    const label = bins
        .filter(({ checked }) => checked > 0)
        .map(
            ({ forecast, visited }) =>
                `${percent(forecast, 0)} forecast, ${percent(visited, 0)} visited.`,
        )
        .join(" ");
    return (
        <Frame
            label={label}
            names={["forecast chance", "share visited"]}
            levels={[0, 0.25, 0.5, 0.75, 1]}
            format={(level) => percent(level, 0)}
        >
            {(width, y) => {
                const x = scaleLinear([0, bins.length], [LEFT, width]);
                const bar = (at: number, share: number | null) =>
                    share === null
                        ? ""
                        : `M${x(at)} ${BASE + 1}V${y(share)}H${x(at + 0.28)}V${BASE + 1}Z`;
                return (
                    <g className="tick" textAnchor="middle">
                        <text y={BASE + 18} textAnchor="start">
                            range
                        </text>
                        <text y={BASE + 36} textAnchor="start">
                            checked
                        </text>
                        {bins.map(({ range, checked, forecast, visited }, i) => (
                            <g key={range}>
                                <path className="column hit" d={bar(i + 0.2, forecast)} />
                                <path className="column baseline" d={bar(i + 0.52, visited)} />
                                <text x={x(i + 0.5)} y={BASE + 18}>
                                    {range.replace("-", "–")}
                                </text>
                                <text x={x(i + 0.5)} y={BASE + 36}>
                                    {count(checked)}
                                </text>
                            </g>
                        ))}
                    </g>
                );
            }}
        </Frame>
    );
}
