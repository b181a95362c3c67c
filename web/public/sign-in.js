/** Exchanges the token for a session, and reloads the requested page. */
const form = document.querySelector("form");
const token = document.querySelector("#token");
const problem = document.querySelector("#problem");

// Others could read a token that is sent over http. The node has https on the same port.
if (!window.isSecureContext) {
    form.remove();
    window.location.replace(window.location.href.replace(/^http:/, "https:"));
}

form.addEventListener("submit", async (event) => {
    event.preventDefault();
    problem.textContent = "";
    try {
        const response = await fetch("/admin/session", {
            method: "POST",
            headers: { authorization: `Bearer ${token.value.trim()}` },
        });
        if (response.ok) {
            localStorage.setItem("neurocache-session", response.headers.get("neurocache-session"));
            window.location.reload();
        } else if (response.status === 401) {
            problem.textContent = "Invalid token.";
        } else {
            problem.textContent = `The node responded with status ${response.status}. Try again.`;
        }
    } catch {
        problem.textContent = "The node does not respond. Try again.";
    }
});
