/** Exchanges a token, or the code in the link, for a session, and reloads the requested page. */
const form = document.querySelector("form");
const token = document.querySelector("#token");
const problem = document.querySelector("#problem");

async function signIn(secret, ifRejected) {
    problem.textContent = "";
    try {
        const response = await fetch("/admin/session", {
            method: "POST",
            headers: { authorization: `Bearer ${secret}` },
        });
        if (response.ok) {
            localStorage.setItem("neurocache-session", response.headers.get("neurocache-session"));
            window.location.reload();
        } else if (response.status === 401) {
            problem.textContent = ifRejected;
        } else {
            problem.textContent = `The node responded with status ${response.status}. Try again.`;
        }
    } catch {
        problem.textContent = "The node does not respond. Try again.";
    }
}

/** Uses the code in the link, and removes it from the address bar. Also in api/http.ts. */
function followLink() {
    const code = /^#code=([\w-]+)$/.exec(window.location.hash)?.[1];
    if (code === undefined) return;
    window.history.replaceState(null, "", window.location.pathname + window.location.search);
    signIn(code, "This link was used before, or has expired.");
}

if (window.isSecureContext) {
    form.addEventListener("submit", (event) => {
        event.preventDefault();
        signIn(token.value.trim(), "Invalid token.");
    });
    window.addEventListener("hashchange", followLink);
    followLink();
} else {
    // Others could read a token that is sent over http. The node has https on the same port.
    form.remove();
    window.location.replace(window.location.href.replace(/^http:/, "https:"));
}
