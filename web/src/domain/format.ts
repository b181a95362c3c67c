/** The placeholder that is shown for a missing value. */
export const NO_DATA = "—";

const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

/**
 * Number formats, indexed by the number of decimal places. They are reused because they are
 * expensive to create.
 */
const FORMATS = [0, 1, 2].map(
    (digits) =>
        new Intl.NumberFormat("en-GB", {
            minimumFractionDigits: digits,
            maximumFractionDigits: digits,
        }),
);

function trimmed(value: number, digits: number): string {
    return FORMATS[digits]?.format(value) ?? "";
}

export function bytes(value: number | null): string {
    if (value === null) return NO_DATA;
    let size = Math.max(0, value);
    let unit = 0;
    while (size >= 1024 && unit < BYTE_UNITS.length - 1) {
        size /= 1024;
        unit++;
    }
    const digits = unit === 0 || size >= 100 ? 0 : 1;
    return `${trimmed(size, digits)} ${BYTE_UNITS[unit]}`;
}

export function percent(share: number | null, digits = 1): string {
    return share === null ? NO_DATA : `${trimmed(share * 100, digits)} %`;
}

export function count(value: number | null): string {
    return value === null ? NO_DATA : trimmed(Math.round(value), 0);
}

/**
 * Formats a Raft log index. An index of 0 means unknown, as in historical data, and is shown as a
 * dash.
 */
export function logIndex(index: number | null): string {
    return count(index || null);
}

/** Formats a number with its noun, such as "1 error" or "2 errors". */
export function counted(value: number, one: string, many = `${one}s`): string {
    return `${count(value)} ${value === 1 ? one : many}`;
}

/** Formats a number with up to two decimal places, using fewer for larger numbers. */
export function rate(value: number | null): string {
    if (value === null) return NO_DATA;
    return trimmed(value, value >= 100 || value === 0 ? 0 : value >= 10 ? 1 : 2);
}

/**
 * Formats a rate with low precision, so that small fluctuations do not make the display flicker.
 */
export function perSecond(value: number | null): string {
    if (value === null) return NO_DATA;
    return value < 0.05 ? "0" : trimmed(value, value >= 9.95 ? 0 : 1);
}

export function millis(value: number | null): string {
    return value === null ? NO_DATA : `${rate(value)} ms`;
}

/**
 * Splits a duration into its largest unit and a remainder in the next smaller unit, such as "2 h"
 * and " 5 min".
 */
function inUnits(ms: number): { whole: string; part: string } {
    const seconds = Math.max(0, Math.round(ms / 1000));
    const [days, hours, minutes] = [86_400, 3_600, 60].map((unit) => Math.floor(seconds / unit));
    const part = (value: number, unit: string) => (value === 0 ? "" : ` ${value} ${unit}`);
    if (days) return { whole: `${days} d`, part: part((hours ?? 0) % 24, "h") };
    if (hours) return { whole: `${hours} h`, part: part((minutes ?? 0) % 60, "min") };
    if (minutes) return { whole: `${minutes} min`, part: part(seconds % 60, "s") };
    return { whole: `${seconds} s`, part: "" };
}

export function duration(ms: number): string {
    const { whole, part } = inUnits(ms);
    return whole + part;
}

/** Formats a total waiting time, which may be negative or less than a second. */
export function waitingTime(seconds: number): string {
    const size = Math.abs(seconds);
    const text = size < 0.05 || size >= 9.95 ? duration(size * 1000) : `${trimmed(size, 1)} s`;
    return seconds <= -0.05 ? `-${text}` : text;
}

/** Describes how long an object stays fresh. */
export function freshness(ms: number): string {
    return ms <= 0 ? "expired" : `fresh for ${inUnits(ms).whole}`;
}

/**
 * Formats how long ago `t` was. A time in the future is shown as "now", because node clocks may
 * differ.
 */
export function ago(t: number, now: number): string {
    return now - t < 1000 ? "now" : `${inUnits(now - t).whole} ago`;
}

export function clock(t: number): string {
    return new Date(t).toLocaleTimeString("en-GB", { hour12: false });
}

/** Formats a time of day, adding the date unless `other` is on the same day. */
export function clockOn(t: number, other: number): string {
    const isSameDay = new Date(t).toDateString() === new Date(other).toDateString();
    return isSameDay ? clock(t) : `${clock(t)} on ${dayAndMonth(t)}`;
}

function dayAndMonth(t: number): string {
    return new Date(t).toLocaleDateString("en-GB", { day: "numeric", month: "short" });
}

/** Formats a timestamp as hours and minutes. */
export function timeOfDay(t: number): string {
    return clock(t).slice(0, 5);
}

/**
 * Formats a timestamp as hours and minutes, adding the date if it is at least 12 hours before
 * `now`.
 */
export function timeBefore(t: number, now: number): string {
    return now - t < 12 * 3_600_000 ? timeOfDay(t) : `${timeOfDay(t)}, ${dayAndMonth(t)}`;
}

export function exactTime(t: number): string {
    return new Date(t).toISOString().replace("T", " ").replace("Z", " UTC");
}

export function nodeName(id: number): string {
    return `n${id}`;
}

export function nodeNames(ids: readonly number[]): string {
    return ids.map(nodeName).join(", ");
}
