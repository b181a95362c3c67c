import { expect, test } from "vitest";
import { visitCommand } from "./firstRun";

test("the command reaches the node without DNS, and without a certificate", () => {
    expect(visitCommand("https://shop.example/", false)).toMatch(
        / -k --connect-to shop\.example::127\.0\.0\.1: https:\/\/shop\.example\/$/,
    );
    expect(visitCommand("https://shop.example/", true)).not.toContain("-k");
    expect(visitCommand("http://localhost:8000/", false)).not.toMatch(/-k|--connect-to/);
});
