import { type ReactNode, useEffect, useRef } from "react";
import { focusPage } from "./focus";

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
