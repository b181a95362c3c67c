import { call } from "../api/http";
import type { Dashboard } from "./dashboard";

/** The scopes of a session. Each one includes those before it. */
const SCOPES = ["read", "purge", "admin"] as const;

export type Scope = (typeof SCOPES)[number];

let scope: Scope = "read";
const listeners = new Set<() => void>();

export function subscribeScope(listener: () => void): () => void {
    listeners.add(listener);
    return () => listeners.delete(listener);
}

/** Returns whether the node has confirmed that this browser's session has the given scope. */
export function hasScope(needed: Scope): boolean {
    return SCOPES.indexOf(scope) >= SCOPES.indexOf(needed);
}

export async function loadScope(): Promise<void> {
    const outcome = await call("/admin/session");
    scope = outcome.ok ? (outcome.value as { scope: Scope }).scope : "read";
    for (const listener of listeners) listener();
}

/** Loads the scope whenever the event stream opens, which includes each sign-in. */
export function followScope(dashboard: Dashboard): void {
    let wasOpen = false;
    dashboard.subscribe(() => {
        const isOpen = dashboard.current().connection.phase === "open";
        if (isOpen && !wasOpen) void loadScope();
        wasOpen = isOpen;
    });
}
