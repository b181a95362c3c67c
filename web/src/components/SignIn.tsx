import { type FormEvent, useState } from "react";
import { signIn } from "../api/http";
import { useDashboard } from "../store/hooks";
import { Modal } from "./Modal";

/**
 * The sign-in dialog, which exchanges a token for an HttpOnly session cookie. The token itself is
 * never stored.
 */
export function SignIn({ isOpen, onClose }: { isOpen: boolean; onClose: () => void }) {
    const dashboard = useDashboard();
    const [token, setToken] = useState("");
    const [problem, setProblem] = useState("");
    const onSubmit = async (event: FormEvent) => {
        event.preventDefault();
        const outcome = await signIn(token.trim());
        if (!outcome.ok) {
            setProblem(outcome.status === 401 ? "Invalid token." : outcome.message);
            return;
        }
        setToken("");
        setProblem("");
        onClose();
        dashboard.reconnect();
    };
    return (
        <Modal isOpen={isOpen} title="Sign in to this node" onClose={onClose}>
            <p>
                Open the link that <code>neuroctl ui</code> prints, or enter a token from{" "}
                <code>neuroctl token create</code>.
            </p>
            <form onSubmit={onSubmit} className="stack">
                <label>
                    Token
                    <input
                        type="password"
                        autoComplete="current-password"
                        value={token}
                        onChange={(event) => setToken(event.target.value)}
                    />
                </label>
                {problem === "" ? null : (
                    <p className="message" role="alert">
                        {problem}
                    </p>
                )}
                <div className="dialog-end">
                    <button type="button" onClick={onClose}>
                        Cancel
                    </button>
                    <button type="submit" className="primary" disabled={token.trim() === ""}>
                        Sign in
                    </button>
                </div>
            </form>
        </Modal>
    );
}
