/**
 * Exchanges a token, or the one-time code in a sign-in link, for a session, and then reloads the
 * requested page.
 */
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
        } else if (response.status === 403) {
            // The token is valid, but only for one site or for uploads.
            problem.textContent = `${await response.text()} It cannot open the dashboard.`;
        } else {
            problem.textContent = `The node responded with status ${response.status}. Try again.`;
        }
    } catch {
        problem.textContent = "The node is not responding. Try again.";
    }
}

/**
 * Signs in with the one-time code in the URL, and removes the code from the address bar.
 * api/http.ts contains the same logic.
 */
function followLink() {
    const code = /^#code=([\w-]+)$/.exec(window.location.hash)?.[1];
    if (code === undefined) return;
    window.history.replaceState(null, "", window.location.pathname + window.location.search);
    signIn(code, "This link has expired or has already been used.");
}

if (window.isSecureContext) {
    form.addEventListener("submit", (event) => {
        event.preventDefault();
        signIn(token.value.trim(), "Invalid token.");
    });
    window.addEventListener("hashchange", followLink);
    followLink();
} else {
    // Switch to HTTPS, because a token sent over plain HTTP could be intercepted. The node serves
    // both protocols on the same port.
    form.remove();
    window.location.replace(window.location.href.replace(/^http:/, "https:"));
}
