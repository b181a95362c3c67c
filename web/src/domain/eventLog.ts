import type { WireEvent } from "../api/wire";
import { reduce } from "./reduce";
import { type ClusterState, EMPTY_STATE } from "./state";

/** The maximum number of events that a seek has to reduce. */
export const KEYFRAME_EVERY = 256;
export const DEFAULT_CAPACITY = 10_000;
export const MAX_CAPACITY = 50_000;
/** An idle node sends its metrics every ten seconds. */
const MAX_SILENCE_MS = 25_000;

/**
 * The most recent events in order of their ids, with a keyframe of the state every 256 events, so
 * that the state at any position is cheap to compute. Above `capacity`, the oldest 256 are dropped.
 */
export class EventLog {
    private list: WireEvent[] = [];
    /** `keyframes[k]` is the state before `list[k * KEYFRAME_EVERY]`. */
    private keyframes: ClusterState[] = [EMPTY_STATE];
    private latest: ClusterState = EMPTY_STATE;
    /** Number of events dropped from the front, by which the remaining positions have shifted. */
    removed = 0;

    constructor(readonly capacity = DEFAULT_CAPACITY) {}

    get events(): readonly WireEvent[] {
        return this.list;
    }

    get length(): number {
        return this.list.length;
    }

    /** The state after the last event. */
    get state(): ClusterState {
        return this.latest;
    }

    get firstSeq(): number | null {
        return this.list[0]?.seq ?? null;
    }

    get lastSeq(): number | null {
        return this.list[this.list.length - 1]?.seq ?? null;
    }

    /** The times of the first and the last event. */
    get range(): readonly [number, number] {
        return [this.list[0]?.t ?? 0, this.list[this.list.length - 1]?.t ?? 0];
    }

    /** Returns the index of the last event up to a time, or 0. Clocks differ between nodes. */
    indexAt(t: number): number {
        return Math.max(
            0,
            this.list.findLastIndex((event) => event.t <= t),
        );
    }

    /** Returns false for a time before the first event or in a gap, as while the tab was hidden. */
    covers(t: number): boolean {
        const age = Math.min(t, this.range[1]) - (this.list[this.indexAt(t)]?.t ?? 0);
        return age >= 0 && age < MAX_SILENCE_MS;
    }

    /** Appends an event. Returns false if it is already known. */
    append(event: WireEvent): boolean {
        const last = this.lastSeq;
        // A snapshot has the id of the last event that it includes, so it is not a duplicate.
        const isRepeat = last !== null && event.seq <= last && event.type !== "snapshot";
        if (isRepeat) return false;
        this.push(event);
        if (this.list.length >= this.capacity + KEYFRAME_EVERY) this.dropOldest();
        return true;
    }

    /** Inserts older events at the front and recomputes the states. */
    prepend(older: readonly WireEvent[]): void {
        const first = this.list[0];
        // The first snapshot of a stream has the id of the last event that it includes.
        const bound =
            (first?.seq ?? Number.POSITIVE_INFINITY) + (first?.type === "snapshot" ? 1 : 0);
        const before = older.filter((event) => event.seq < bound);
        const room = Math.max(0, MAX_CAPACITY - this.list.length);
        const fitting = room === 0 ? [] : before.slice(-room);
        this.rebuild([...fitting, ...this.list]);
        this.removed -= fitting.length;
    }

    /** Returns the state after the event at `index`, or the initial state for -1. */
    stateAt(index: number): ClusterState {
        if (index >= this.list.length - 1) return this.latest;
        const frame = Math.floor((index + 1) / KEYFRAME_EVERY);
        let state = this.keyframes[frame] ?? EMPTY_STATE;
        for (let i = frame * KEYFRAME_EVERY; i <= index; i++) {
            const event = this.list[i];
            if (event !== undefined) state = reduce(state, event);
        }
        return state;
    }

    /** Returns the index of the last event with an id up to `seq`, or 0 if all are later. */
    indexOf(seq: number): number {
        let low = 0;
        let high = this.list.length;
        while (low < high) {
            const middle = (low + high) >> 1;
            if ((this.list[middle]?.seq ?? 0) <= seq) low = middle + 1;
            else high = middle;
        }
        return Math.max(0, low - 1);
    }

    private push(event: WireEvent): void {
        this.list.push(event);
        this.latest = reduce(this.latest, event);
        if (this.list.length % KEYFRAME_EVERY === 0) this.keyframes.push(this.latest);
    }

    private rebuild(events: readonly WireEvent[]): void {
        this.list = [];
        this.latest = EMPTY_STATE;
        this.keyframes = [EMPTY_STATE];
        for (const event of events) this.push(event);
    }

    /** The state before the new first event is already a keyframe, so nothing is recomputed. */
    private dropOldest(): void {
        this.list = this.list.slice(KEYFRAME_EVERY);
        this.keyframes.shift();
        this.removed += KEYFRAME_EVERY;
    }
}
