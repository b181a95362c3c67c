import { useEffect, useRef } from "react";
import { SCREENS } from "../screens/screens";
import type { Dashboard } from "./dashboard";
import { linkTo, navigate } from "./location";

/** The maximum delay between the two keys of a navigation shortcut, such as `g` followed by `o`. */
const CHORD_MS = 1_200;

function isTyping(target: EventTarget | null): boolean {
    if (!(target instanceof HTMLElement)) return false;
    // Keep shortcuts enabled on a slider, because it does not accept text.
    if (target instanceof HTMLInputElement) return target.type !== "range";
    return target.isContentEditable || ["TEXTAREA", "SELECT"].includes(target.tagName);
}

/**
 * Returns whether the target is a control that should receive the space key. Anywhere else, the
 * space key pauses or resumes the dashboard.
 */
function isPressable(target: EventTarget | null): boolean {
    return (
        target instanceof HTMLElement &&
        target.closest("button, a, summary, [role=button]") !== null
    );
}

function keysOf(dashboard: Dashboard, onHelp: () => void): Record<string, () => void> {
    return {
        " ": () => dashboard.toggle(),
        "[": () => dashboard.step(-1),
        "]": () => dashboard.step(1),
        "{": () => void dashboard.jump(-1),
        "}": () => void dashboard.jump(1),
        ",": () => dashboard.setSpeed(-1),
        ".": () => dashboard.setSpeed(1),
        l: () => dashboard.goLive(),
        "/": focusFilter,
        "?": onHelp,
    };
}

function focusFilter(): void {
    const focus = () => document.querySelector<HTMLElement>("[data-filter]")?.focus();
    if (document.querySelector("[data-filter]") === null) {
        navigate(linkTo("/events"));
        requestAnimationFrame(focus);
    } else focus();
}

export function useKeyboard(dashboard: Dashboard, onHelp: () => void): void {
    // Keep the time of the `g` press in a ref, because an incoming event may re-render the page and
    // rerun the effect before the second key is pressed.
    const chordAt = useRef(Number.NEGATIVE_INFINITY);
    useEffect(() => {
        const keys = keysOf(dashboard, onHelp);
        const onKey = (event: KeyboardEvent) => {
            const hasModifier = event.ctrlKey || event.metaKey || event.altKey;
            if (hasModifier || event.defaultPrevented || isTyping(event.target)) return;
            if (document.querySelector("dialog[open]") !== null) return;
            if (event.key === " " && isPressable(event.target)) return;
            const isChord = event.timeStamp - chordAt.current < CHORD_MS;
            chordAt.current = event.key === "g" ? event.timeStamp : Number.NEGATIVE_INFINITY;
            const screen = SCREENS.find((each) => each.key === event.key);
            const act =
                isChord && screen !== undefined
                    ? () => navigate(linkTo(screen.path))
                    : keys[event.key];
            if (act === undefined) return;
            event.preventDefault();
            act();
        };
        window.addEventListener("keydown", onKey);
        return () => window.removeEventListener("keydown", onKey);
    }, [dashboard, onHelp]);
}
