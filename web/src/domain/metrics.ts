import { isObject } from "../api/wire";
import type { Metrics } from "../api/wire.gen";

/**
 * Returns a number from /metrics.json by its path, such as `cache.hit_ms.p99`, or null if the node
 * does not report it.
 */
export function metric(metrics: Metrics | null, name: string): number | null {
    const value = valueAt(metrics, name);
    return typeof value === "number" && Number.isFinite(value) ? value : null;
}

/**
 * Returns the counters with the given paths as the history records them: a counter with labels is
 * summed, and a missing counter is 0.
 */
export function counters(metrics: Metrics, names: readonly string[]): number[] {
    return names.map((name) => {
        const value = valueAt(metrics, name) ?? 0;
        return (isObject(value) ? Object.values(value) : [value])
            .map(Number)
            .reduce((a, b) => a + b, 0);
    });
}

function valueAt(metrics: Metrics | null, name: string): unknown {
    return name
        .split(".")
        .reduce<unknown>((value, part) => (isObject(value) ? value[part] : null), metrics);
}

export function metricText(metrics: Metrics | null, section: string, name: string): string {
    const part = metrics?.[section];
    const value = isObject(part) ? part[name] : undefined;
    return typeof value === "string" ? value : "";
}

/** Divides `part` by `whole`. Returns null if either value is missing or `whole` is zero. */
export function ratio(part: number | null, whole: number | null): number | null {
    return part === null || whole === null || whole === 0 ? null : part / whole;
}
