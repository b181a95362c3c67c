import { type ReactNode, useEffect, useRef } from "react";

interface ModalProps {
    isOpen: boolean;
    title: string;
    onClose: () => void;
    children: ReactNode;
}

/** A modal dialog built on the native element, which closes on Esc and traps the keyboard focus. */
export function Modal({ isOpen, title, onClose, children }: ModalProps) {
    const dialog = useRef<HTMLDialogElement>(null);
    useEffect(() => {
        const element = dialog.current;
        if (element === null) return;
        if (isOpen && !element.open) {
            element.showModal();
            element.querySelector<HTMLElement>("[data-autofocus]")?.focus();
        }
        if (!isOpen && element.open) element.close();
    }, [isOpen]);
    const closed = () => {
        // The button that opened the dialog may have gone, together with the site that it removed.
        if (document.activeElement === document.body) focusPage();
        onClose();
    };
    return (
        <dialog ref={dialog} onClose={closed} aria-label={title}>
            {isOpen ? (
                <div className="dialog-body">
                    <h2>{title}</h2>
                    {children}
                </div>
            ) : null}
        </dialog>
    );
}

function focusPage(): void {
    document.querySelector("main")?.focus({ preventScroll: true });
}

/** A ref for an element that an action removes. It passes the focus to the page before it goes. */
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
