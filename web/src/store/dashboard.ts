import { history, JOURNAL_BYTES } from "../api/http";
import type { WireEvent } from "../api/wire";
import { type Connection, WireStream } from "../api/wireStream";
import { DEFAULT_CAPACITY, EventLog } from "../domain/eventLog";
import { findIdlePeriods, type IdlePeriod, isImportant } from "../domain/importance";
import { BEFORE_MS, isRecorded, type Past, pastEvents } from "../domain/pastEvents";
import { readRecording, writeRecording } from "../domain/recording";
import { fetchPast, nearestEvent } from "./past";
import { Player, SPEEDS } from "./player";
import { FIRST_VIEW, type View } from "./view";

/**
 * The interval at which new events are published to React, which limits rendering to ten times per
 * second. Canvas animations run independently.
 */
const PUBLISH_MS = 100;
/** How far back the events must reach before a point in time for its rates to be computed. */
const LEAD_MS = 15_000;
/** The span of events that the one-minute figures need before a moment. */
const FULL_LEAD_MS = 75_000;
/**
 * How long a hidden tab keeps its connection open. It disconnects after that because browsers allow
 * only six connections per host.
 */
export const HIDDEN_MS = 60_000;
const CLOCK_TOLERANCE_MS = 2_000;

type AdvanceListener = (events: readonly WireEvent[]) => void;

/**
 * The dashboard's central store. It owns the event stream and the event log, tracks which position
 * in the log is displayed, and notifies React of changes.
 */
export class Dashboard {
    /** The events received from the live stream or loaded from a recording. */
    journal: EventLog;
    /**
     * The events being displayed. This is either `journal` or a log reconstructed from the node's
     * history.
     */
    log: EventLog;
    private view: View = FIRST_VIEW;
    private readonly listeners = new Set<() => void>();
    private readonly advanceListeners = new Set<AdvanceListener>();
    private readonly stream: WireStream;
    private readonly player = new Player();
    private publishTimer: ReturnType<typeof setTimeout> | undefined;
    private frame = 0;
    private firstVersion: string | null = null;
    /** The journal, once it has all the events that the node still had. */
    private wholeJournal: EventLog | null = null;
    private isLoadingPast = false;
    private mayHaveGap = false;
    private idleCache: { revision: number; periods: readonly IdlePeriod[] } | null = null;

    constructor(private readonly capacity = DEFAULT_CAPACITY) {
        this.journal = new EventLog(capacity);
        this.log = this.journal;
        this.stream = new WireStream(
            {
                onEvents: (events) => this.receive(events),
                onReset: (reason) => this.reset(reason),
                onConnection: (connection) => this.setConnection(connection),
            },
            () => this.journal.lastSeq,
        );
    }

    readonly subscribe = (listener: () => void): (() => void) => {
        this.listeners.add(listener);
        return () => this.listeners.delete(listener);
    };

    readonly current = (): View => this.view;

    /**
     * Registers a listener that receives events as they are displayed, either live or during
     * playback. Seeking does not notify the listener.
     */
    onAdvance(listener: AdvanceListener): () => void {
        this.advanceListeners.add(listener);
        return () => this.advanceListeners.delete(listener);
    }

    // --- Event sources ---

    start(pendingTime: number | null): void {
        this.view = { ...this.view, pendingTime, isLive: pendingTime === null };
        this.stream.start();
    }

    reconnect(): void {
        this.stream.start();
    }

    /** Reconnects when the tab is visible again. */
    resume(): void {
        if (this.view.source.kind === "live") this.stream.start();
    }

    /**
     * Closes the connection but keeps the events, so that `resume` can continue where the stream
     * left off.
     */
    suspend(): void {
        if (this.view.source.kind === "live") this.stream.close();
    }

    openRecording(text: string, name: string, t: number | null = null): string | null {
        const outcome = readRecording(text);
        if (!outcome.ok) {
            this.set({ problem: outcome.error });
            return outcome.error;
        }
        this.stream.stop();
        const { events, malformed } = outcome.recording;
        this.journal = new EventLog(Math.max(this.capacity, events.length));
        this.log = this.journal;
        for (const event of events) this.log.append(event);
        this.firstVersion = null;
        this.set({
            ...FIRST_VIEW,
            source: { kind: "recording", name, malformed },
            connection: { phase: "closed" },
            isLoaded: true,
            isLive: false,
            speed: this.view.speed,
            revision: this.view.revision + 1,
        });
        this.seek(t === null ? this.log.length - 1 : this.log.indexAt(t));
        return null;
    }

    showProblem(problem: string): void {
        this.set({ problem });
    }

    recording(): string {
        return writeRecording(this.log.events, this.view.state.self, this.view.state.version);
    }

    private receive(events: readonly WireEvent[]): void {
        const isFirst = this.journal.length === 0;
        const fresh = events.filter((event) => this.addEvent(event));
        if (fresh.length === 0) return;
        this.mayHaveGap = false;
        this.adjustClock(fresh[fresh.length - 1]);
        this.view = {
            ...this.view,
            // If the URL specifies a time, stay in the loading state instead of briefly showing
            // live data.
            isLoaded: this.view.isLoaded || this.view.isLive,
            newCount: this.view.isLive ? 0 : this.view.newCount + fresh.length,
            revision: this.view.revision + 1,
        };
        if (isFirst) void this.backfill();
        if (this.view.isLive) {
            this.notifyAdvance(fresh);
            if (isFirst) this.publish();
        }
        this.publishSoon();
    }

    private addEvent(event: WireEvent): boolean {
        const last = this.journal.lastSeq;
        if (event.type === "gap") this.countDropped(event.dropped);
        else if (event.type === "snapshot") this.compareVersion(event.version);
        else if (last !== null && event.seq > last + 1 && !this.mayHaveGap) {
            this.countDropped(event.seq - last - 1);
        }
        const removedBefore = this.journal.removed;
        const isNew = this.journal.append(event);
        const shift = this.journal.removed - removedBefore;
        if (shift > 0 && this.log === this.journal) {
            const position = Math.max(0, this.view.position - shift);
            this.view = { ...this.view, position };
        }
        return isNew;
    }

    private countDropped(count: number): void {
        this.view = { ...this.view, dropped: this.view.dropped + count };
    }

    private compareVersion(version: string): void {
        this.firstVersion ??= version;
        const isSame = this.firstVersion === version;
        const skew = isSame ? null : { from: this.firstVersion, to: version };
        this.view = { ...this.view, skew };
    }

    private adjustClock(event: WireEvent | undefined): void {
        const offset = (event?.t ?? 0) - Date.now();
        const clockOffset = Math.abs(offset) > CLOCK_TOLERANCE_MS ? offset : 0;
        this.view = { ...this.view, clockOffset };
    }

    private reset(reason: string): void {
        this.mayHaveGap = true;
        if (reason !== "future") {
            this.set({
                notice: "Some events are missing because the node has already discarded them.",
            });
            return;
        }
        this.journal = new EventLog(this.capacity);
        this.log = this.journal;
        this.set({
            notice: "The node started a new journal, so earlier events were cleared from this page.",
            isLoaded: false,
            past: null,
            pendingTime: null,
            isLive: true,
            position: 0,
        });
    }

    private setConnection(connection: Connection): void {
        this.set({ connection });
    }

    /** Loads events from before the page was opened, to fill the charts and the timeline. */
    private async backfill(): Promise<void> {
        const { journal } = this;
        const outcome = await history(JOURNAL_BYTES);
        if (this.journal !== journal) return;
        this.prepend(outcome.ok ? outcome.value : []);
        if (this.view.pendingTime !== null) await this.goTo(this.view.pendingTime);
    }

    private prepend(older: readonly WireEvent[]): void {
        const { journal } = this;
        const lengthBefore = journal.length;
        journal.prepend(older);
        const added = this.log === journal ? journal.length - lengthBefore : 0;
        this.set({ revision: this.view.revision + 1, position: this.view.position + added });
    }

    // --- Displayed position ---

    seek(index: number): void {
        if (!this.view.isLoaded) return;
        const position = Math.max(0, Math.min(index, this.log.length - 1));
        this.stopPlaying();
        const state = this.log.stateAt(position);
        this.set({ position, state, isLive: false, isPlaying: false, pendingTime: null });
    }

    /**
     * Displays the given time. It is shown from actual events for as long as the node has them, and
     * from the history after that, so a link shows the same in every tab.
     */
    async goTo(time: number): Promise<void> {
        const { journal } = this;
        const isRecording = this.view.source.kind === "recording";
        if (journal.length === 0) {
            this.set({ pendingTime: time, isLive: false });
            return;
        }
        const t = Math.max(0, Math.round(time));
        const [first, last] = this.log.range;
        const { past } = this.view;
        if (isRecording || this.isInJournal(t)) {
            this.show(journal, t, null);
        } else if (past?.failure === null && t >= first + BEFORE_MS / 2 && t <= last) {
            this.show(this.log, t, past);
        } else {
            await this.load(t);
        }
    }

    private isInJournal(t: number): boolean {
        const { journal } = this;
        const lead = this.wholeJournal === journal ? LEAD_MS : FULL_LEAD_MS;
        return journal.covers(t) && journal.covers(t - lead);
    }

    private async load(t: number): Promise<void> {
        // Dragging the timeline requests many moments, so load only the latest.
        this.set({ pendingTime: t });
        if (this.isLoadingPast) return;
        this.isLoadingPast = true;
        const { journal } = this;
        if (this.wholeJournal !== journal) {
            const older = await history();
            if (older.ok && this.journal === journal) {
                this.wholeJournal = journal;
                this.prepend(older.value);
            }
        }
        const past = this.isInJournal(t) ? null : await fetchPast(t, journal.state);
        this.isLoadingPast = false;
        const { pendingTime } = this.view;
        if (pendingTime === null) return;
        if (pendingTime !== t || this.journal !== journal) await this.goTo(pendingTime);
        else if (past === null || (!isRecorded(past, t) && journal.covers(t))) {
            this.show(journal, t, null);
        } else {
            const log = new EventLog(Number.POSITIVE_INFINITY);
            for (const event of pastEvents(past, t)) log.append(event);
            this.show(log, t, past);
        }
    }

    private show(log: EventLog, t: number, past: Past | null): void {
        this.log = log;
        this.view = { ...this.view, isLoaded: true, past, revision: this.view.revision + 1 };
        this.seek(log.indexAt(t));
    }

    seekTo(seq: number): void {
        this.seek(this.log.indexOf(seq));
    }

    step(by: number): void {
        this.seek(this.view.position + by);
    }

    goLive(): void {
        this.stopPlaying();
        const isRecording = this.view.source.kind === "recording";
        if (isRecording) this.seek(this.log.length - 1);
        else {
            this.log = this.journal;
            this.set({
                isLoaded: this.journal.length > 0,
                pendingTime: null,
                isLive: true,
                isPlaying: false,
                newCount: 0,
                past: null,
                revision: this.view.revision + 1,
            });
        }
    }

    pause(): void {
        if (!this.view.isLoaded) return;
        this.stopPlaying();
        this.set({ isLive: false, isPlaying: false, newCount: 0 });
    }

    /** Switches between paused and playing. */
    toggle(): void {
        if (this.view.isLive || this.view.isPlaying) this.pause();
        else this.play();
    }

    play(): void {
        if (!this.view.isLoaded) return;
        const isAtEnd = this.view.position >= this.log.length - 1;
        if (isAtEnd && this.view.source.kind === "live") {
            this.playOn();
            return;
        }
        if (isAtEnd) this.seek(0);
        this.player.begin(this.log.events, this.view.position);
        this.set({ isLive: false, isPlaying: true });
        let before = performance.now();
        const run = (now: number) => {
            this.playFrame(now - before);
            before = now;
            if (this.view.isPlaying) this.frame = requestAnimationFrame(run);
        };
        this.frame = requestAnimationFrame(run);
    }

    private playFrame(elapsedMs: number): void {
        const { position, speed, skipsIdle } = this.view;
        const idle = skipsIdle ? this.idle() : [];
        const next = this.player.advance(this.log.events, position, elapsedMs, speed, idle);
        if (next > position) {
            this.view = { ...this.view, position: next };
            this.notifyAdvance(this.log.events.slice(position + 1, next + 1));
            this.publishSoon();
        }
        if (next < this.log.length - 1) return;
        if (this.view.source.kind === "live") this.playOn();
        else this.pause();
    }

    /**
     * Continues playback past the end of the displayed log, either by going live or by loading the
     * next period of history.
     */
    private playOn(): void {
        if (this.log === this.journal) {
            this.goLive();
            return;
        }
        this.pause();
        const t = this.log.range[1] + 1_000;
        void this.goTo(t).then(() => {
            if (Math.abs(this.view.state.t - t) < LEAD_MS) this.play();
        });
    }

    private stopPlaying(): void {
        cancelAnimationFrame(this.frame);
    }

    setSpeed(change: number): void {
        const now = SPEEDS.indexOf(this.view.speed);
        const next = SPEEDS[Math.max(0, Math.min(SPEEDS.length - 1, now + change))];
        if (next !== undefined) this.set({ speed: next });
    }

    setSkipsIdle(skipsIdle: boolean): void {
        this.set({ skipsIdle });
    }

    /** Goes to the next (1) or previous (-1) important event, or says that there is none. */
    async jump(direction: 1 | -1): Promise<void> {
        const { isLoaded, position, state, source } = this.view;
        if (!isLoaded) return;
        const events = this.log.events;
        for (let i = position + direction; i >= 0 && i < events.length; i += direction) {
            const event = events[i];
            if (event !== undefined && isImportant(event)) {
                this.seek(i);
                return;
            }
        }
        const found = source.kind === "live" ? await nearestEvent(state.t, direction) : null;
        if (found?.ok === false) {
            this.set({ notice: `The events could not be loaded. ${found.message}` });
        } else if (found === null || found.value === null) {
            this.set({
                notice: `There is no ${direction > 0 ? "later" : "earlier"} important event.`,
            });
        } else {
            await this.goTo(found.value);
        }
    }

    idle(): readonly IdlePeriod[] {
        if (this.idleCache?.revision !== this.view.revision) {
            const periods = findIdlePeriods(this.log.events);
            this.idleCache = { revision: this.view.revision, periods };
        }
        return this.idleCache?.periods ?? [];
    }

    dismissNotices(): void {
        this.set({ dropped: 0, notice: null });
    }

    // --- Notifying the page ---

    private notifyAdvance(events: readonly WireEvent[]): void {
        for (const listener of this.advanceListeners) listener(events);
    }

    private set(change: Partial<View>): void {
        this.view = { ...this.view, ...change };
        this.publish();
    }

    private publishSoon(): void {
        this.publishTimer ??= setTimeout(() => this.publish(), PUBLISH_MS);
    }

    private publish(): void {
        clearTimeout(this.publishTimer);
        this.publishTimer = undefined;
        const { isLive, isPlaying } = this.view;
        if (isLive) {
            const position = Math.max(0, this.log.length - 1);
            this.view = { ...this.view, position, state: this.log.state };
        } else if (isPlaying) {
            this.view = { ...this.view, state: this.log.stateAt(this.view.position) };
        } else {
            this.view = { ...this.view };
        }
        for (const listener of this.listeners) listener();
    }
}
