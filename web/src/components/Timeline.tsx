import { type ChangeEvent, type PointerEvent, useState } from "react";
import { describeEvent } from "../domain/describeEvent";
import { clock, duration, exactTime } from "../domain/format";
import { useDashboard, useDisplayedTime, useIsCurrent, useView } from "../store/hooks";
import type { View } from "../store/view";
import { Icon } from "./Icons";
import { PlaybackOptions } from "./PlaybackOptions";
import { TimeStrip } from "./TimeStrip";

/** The time spans that the timeline can cover, from 15 minutes to 7 days. */
const SPANS_MS = [900_000, 21_600_000, 86_400_000, 604_800_000];

/**
 * The timeline, which lets the user move through time. It is a thin strip in the live view, and
 * expands to show playback controls when the user opens it or views the past.
 */
export function Timeline() {
    const view = useView();
    const [isOpen, setOpen] = useState(false);
    const [first, last] = useDashboard().journal.range;
    const [chosenMs, setChosenMs] = useState(0);
    const neededMs = Math.max(chosenMs, view.isLoaded && !view.isLive ? last - view.state.t : 0);
    const spanMs = SPANS_MS.find((each) => each >= neededMs) ?? Math.max(...SPANS_MS);
    // Widen the span to include the displayed time, but never narrow it automatically, because the
    // scale would change while the user is dragging.
    if (spanMs > chosenMs) setChosenMs(spanMs);
    if (!view.isLoaded) return null;
    const isRecording = view.source.kind === "recording";
    // Round the end time down, so that a live timeline is redrawn only once per second.
    const to = isRecording ? last : Math.floor(last / 1000) * 1000;
    const from = isRecording ? first : to - spanMs;
    const isPast = !view.isLive;
    const isTall = isOpen || isPast;
    return (
        <section
            className={`timeline${isTall ? " tall" : ""}${isPast ? " past" : ""}`}
            aria-label="Time"
        >
            <LiveButton view={view} />
            {isTall ? <Controls view={view} /> : null}
            <Track view={view} from={from} to={to} isTall={isTall} />
            <DisplayedClock view={view} />
            {isTall && !isRecording ? (
                <select
                    aria-label="Timeline range"
                    value={spanMs}
                    onChange={(event) => setChosenMs(Number(event.target.value))}
                >
                    {SPANS_MS.map((each) => (
                        <option key={each} value={each}>
                            {duration(each)}
                        </option>
                    ))}
                </select>
            ) : null}
            {isTall ? <PlaybackOptions view={view} /> : null}
            {isPast ? null : (
                <button
                    type="button"
                    className="quiet square"
                    aria-expanded={isOpen}
                    aria-label="Show the timeline"
                    onClick={() => setOpen(!isOpen)}
                >
                    <Icon name={isOpen ? "down" : "up"} />
                </button>
            )}
        </section>
    );
}

function LiveButton({ view }: { view: View }) {
    const dashboard = useDashboard();
    const isCurrent = useIsCurrent();
    if (view.source.kind === "recording") {
        return (
            <a className="button" href="/ui/">
                Close recording
            </a>
        );
    }
    if (!view.isLive) {
        return (
            <button
                type="button"
                className="primary"
                onClick={() => dashboard.goLive()}
                title="Back to live (l)"
            >
                Back to live
            </button>
        );
    }
    return (
        <span className={`live ${isCurrent ? "good" : "soft"}`} data-testid="connection">
            <i />
            {isCurrent ? "Live" : "Not live"}
        </span>
    );
}

function Controls({ view }: { view: View }) {
    const dashboard = useDashboard();
    const isMoving = view.isLive || view.isPlaying;
    return (
        <div className="controls">
            <button
                type="button"
                className="square"
                onClick={() => void dashboard.jump(-1)}
                aria-label="Previous important event"
                title="Previous important event ({)"
            >
                <Icon name="back" />
            </button>
            <button
                type="button"
                onClick={() => dashboard.toggle()}
                title={`${isMoving ? "Pause" : "Play"} (space)`}
            >
                {isMoving ? (
                    "Pause"
                ) : (
                    <span>
                        Play<span className="wide-only"> from here</span>
                    </span>
                )}
            </button>
            <button
                type="button"
                className="square"
                onClick={() => void dashboard.jump(1)}
                aria-label="Next important event"
                title="Next important event (})"
            >
                <Icon name="forward" />
            </button>
        </div>
    );
}

/**
 * The fraction of the track, at its right end, where clicking or dragging returns to the live view.
 */
const LIVE_SHARE = 0.005;

interface TrackProps {
    view: View;
    from: number;
    to: number;
    isTall: boolean;
}

/**
 * The timeline's track, which the user clicks or drags to select a time. An underlying range input
 * supports keyboards and screen readers.
 */
function Track({ view, from, to, isTall }: TrackProps) {
    const dashboard = useDashboard();
    const { events, length } = dashboard.log;
    const event = events[view.position];
    const onPointer = (pointer: PointerEvent<HTMLDivElement>) => {
        if ((pointer.buttons & 1) === 0) return;
        const element = pointer.currentTarget;
        element.setPointerCapture(pointer.pointerId);
        const box = element.getBoundingClientRect();
        const share = Math.max(0, Math.min(1, (pointer.clientX - box.left) / box.width));

        if (share > 1 - LIVE_SHARE && view.source.kind === "live") dashboard.goLive();
        else void dashboard.goTo(from + (to - from) * share);
    };
    const onChange = (change: ChangeEvent<HTMLInputElement>) =>
        dashboard.seek(Number(change.target.value));
    const what = event === undefined ? "" : describeEvent(event);
    return (
        <div className="track" onPointerDown={onPointer} onPointerMove={onPointer}>
            <TimeStrip from={from} to={to} at={Math.min(view.state.t, to)} isTall={isTall} />
            <input
                type="range"
                min={0}
                max={Math.max(0, length - 1)}
                step={1}
                value={view.position}
                onChange={onChange}
                aria-label="Displayed event"
                aria-valuetext={`event ${view.position + 1} of ${length}, ${clock(view.state.t)}, ${what}`}
                data-testid="slider"
            />
        </div>
    );
}

function DisplayedClock({ view }: { view: View }) {
    const now = useDisplayedTime();
    const isCurrent = useIsCurrent();
    const t = isCurrent ? now : view.state.t;
    return (
        <time className="clock" dateTime={new Date(t).toISOString()} title={exactTime(t)}>
            {clock(t)}
        </time>
    );
}
