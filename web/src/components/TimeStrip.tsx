import { area } from "d3-shape";
import { memo, useMemo, useRef } from "react";
import { clock } from "../domain/format";
import { happenings } from "../domain/happenings";
import type { Happening } from "../domain/originChanges";
import { samplesIn } from "../domain/samples";
import { scaleLinear } from "../domain/scale";
import { tickLabel, timeTicks } from "../domain/timeAxis";
import { outcomeCounts } from "../domain/traffic";
import { type Point, ratesOver } from "../domain/trafficSeries";
import { useDashboard, useDisplayedSecond, useView } from "../store/hooks";
import type { View } from "../store/view";
import { useSize } from "./useSize";

const HEIGHT = 40;
const TALL = 84;
const LABELS = 20;
const POINTS = 120;
const MAX_MARKS = 100;

interface Content {
    marks: readonly Happening[];
    misses: readonly Point[];
}

/** The loaded events in real time: marks for what happened, misses as height. */
export function TimeStrip({ view, isTall }: { view: View; isTall: boolean }) {
    const { log } = useDashboard();
    const second = useDisplayedSecond();
    // biome-ignore lint/correctness/useExhaustiveDependencies: the strip moves once per second.
    const range = useMemo(() => log.range, [log, second, log.firstSeq]);
    return <Strip range={range} at={Math.min(view.state.t, range[1])} isTall={isTall} />;
}

interface StripProps {
    range: readonly [number, number];
    /** The displayed time. */
    at: number;
    isTall: boolean;
}

const Strip = memo(function Strip({ range: [from, to], at, isTall }: StripProps) {
    const holder = useRef<HTMLDivElement>(null);
    const { width } = useSize(holder);
    const height = isTall ? TALL : HEIGHT;
    const base = isTall ? height - LABELS : height;
    const x = scaleLinear([from, Math.max(from + 1, to)], [0, width]);
    const { marks, misses } = useContent(isTall);
    const ticks = timeTicks(from, to, width);
    const label = tickLabel(ticks);
    return (
        <div ref={holder} className="strip">
            <svg width={width} height={height} aria-hidden="true">
                {isTall ? <Misses points={misses} x={x} base={base} /> : null}
                {marks.map(({ seq, text, t, kind }) => (
                    <path
                        key={`${seq} ${text}`}
                        className={`time-mark ${kind}`}
                        d={`M${x(t).toFixed(1)} ${isTall ? 4 : 0}V${isTall ? base : 10}`}
                    >
                        <title>
                            {clock(t)} {text}
                        </title>
                    </path>
                ))}
                {ticks
                    .filter((t) => x(t) > 24 && x(t) < width - 24)
                    .map((t) => (
                        <text
                            key={t}
                            className="tick"
                            x={x(t)}
                            y={height - (isTall ? 5 : 9)}
                            textAnchor="middle"
                        >
                            {label(t)}
                        </text>
                    ))}
                <path
                    className="time-now"
                    d={`M${Math.max(1, Math.min(width - 1, x(at))).toFixed(1)} 0V${base}`}
                />
            </svg>
        </div>
    );
});

/** Finding the marks reads all events, so they are updated less often while live. */
function useContent(isTall: boolean): Content {
    const { log } = useDashboard();
    const { isLive } = useView();
    const { events, length, firstSeq } = log;
    const coarse = isLive ? Math.floor(length / 40) : length;
    // biome-ignore lint/correctness/useExhaustiveDependencies: see above.
    return useMemo(() => {
        const [from, to] = log.range;
        const marks = happenings(events, length - 1, MAX_MARKS);
        if (!isTall || to <= from) return { marks, misses: [] };
        const samples = samplesIn(events, length - 1, to - from);
        const span = { end: to, windowMs: to - from, points: POINTS };
        return { marks, misses: ratesOver(samples, span, outcomeCounts) };
    }, [log, coarse, firstSeq, isTall]);
}

interface MissesProps {
    points: readonly Point[];
    x: (t: number) => number;
    base: number;
}

function Misses({ points, x, base }: MissesProps) {
    const missesAt = ({ rates }: Point) =>
        rates === null ? 0 : rates.slice(1).reduce((sum, rate) => sum + rate, 0);
    const errorsAt = ({ rates }: Point) => rates?.[4] ?? 0;
    const top = Math.max(1, ...points.map(missesAt));
    const shape = (read: (point: Point) => number) =>
        area<Point>()
            .x((point) => x(point.t))
            .y0(base)
            .y1((point) => base - (read(point) / top) * (base - 8))
            .defined((point) => point.rates !== null)
            .digits(1)(points) ?? "";
    return (
        <>
            <path className="layer faint origin" d={shape(missesAt)} />
            <path className="layer error" d={shape(errorsAt)} />
        </>
    );
}
