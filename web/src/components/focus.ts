import { useEffect, useRef } from "react";

export function focusPage(): void {
    document.querySelector("main")?.focus({ preventScroll: true });
}

/** A ref callback that moves the focus to the page when its element is removed. */
export function handOverFocus(element: HTMLElement): () => void {
    return () => {
        if (element.contains(document.activeElement)) focusPage();
    };
}

/**
 * Returns a ref for the element that takes the focus whenever `outcome` changes to something other
 * than null. The button that has led to an outcome is disabled or gone, and cannot keep the focus.
 */
export function useFocusAfter(outcome: unknown) {
    const element = useRef<HTMLButtonElement>(null);
    useEffect(() => {
        if (outcome !== null) element.current?.focus();
    }, [outcome]);
    return element;
}

/** Gives the focus to the new screen if the link that had it has disappeared with the old one. */
export function useFocusAfterLink(path: string) {
    const main = useRef<HTMLElement>(null);
    const previous = useRef(path);
    useEffect(() => {
        if (previous.current !== path && document.activeElement === document.body) {
            main.current?.focus({ preventScroll: true });
        }
        previous.current = path;
    }, [path]);
    return main;
}
