import { expect, test } from "vitest";
import { roundTicks, scaleLinear } from "./scale";

test("a scale maps values to pixels and back, also if its range is empty", () => {
    const y = scaleLinear([10, 20], [100, 0]);
    expect([y(10), y(15), y(30), y.invert(25)]).toEqual([100, 50, -100, 17.5]);
    expect(scaleLinear([5, 5], [0, 100])(5)).toBe(50);
});

test.each([
    [1, [0, 0.5, 1]],
    [4, [0, 1, 2, 3, 4]],
    [312, [0, 100, 200, 300, 400]],
    [401, [0, 200, 400, 600]],
    [9_000, [0, 5_000, 10_000]],
])("the ticks up to %d are round", (top, ticks) => {
    expect(roundTicks(top)).toEqual(ticks);
});
