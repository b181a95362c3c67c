/** The options for where a site is served. */
export type ListenChoice = "unchanged" | "standard" | "local" | "port";

/** The listeners on the ports that browsers and certificate authorities expect. */
const STANDARD = ["http://0.0.0.0:80", "https://0.0.0.0:443"];

const LOOPBACK = /^https?:\/\/(127\.[\d.]+|\[::1]|(.*\.)?localhost):\d+$/;
const WILDCARD = /^(0\.0\.0\.0|\[::])$/;

/** Returns the listeners of a place other than the current one, as URLs. */
export function listenersAt(
    place: Exclude<ListenChoice, "unchanged">,
    isHttps: boolean,
    port: string,
) {
    if (place === "standard") return STANDARD;
    const address = place === "local" ? "127.0.0.1" : "0.0.0.0";
    return [`${isHttps ? "https" : "http"}://${address}:${port.trim()}`];
}

export function isStandard(listeners: readonly string[]): boolean {
    return listeners.join() === STANDARD.join();
}

export function hasHttps(listeners: readonly string[]): boolean {
    return listeners.some((url) => url.startsWith("https:"));
}

export function isPublic(listeners: readonly string[]): boolean {
    return listeners.some((url) => !LOOPBACK.test(url));
}

/** Describes listeners in words, such as "ports 80 and 443 on all interfaces". */
export function describeListeners(listeners: readonly string[]): string {
    if (listeners.length === 0) return "the node's own port";
    const phrases = [...new Set(listeners.map(addressOf))].map((address) => {
        const urls = listeners.filter((url) => addressOf(url) === address);
        const ports = urls.map((url) => url.slice(url.lastIndexOf(":") + 1));
        return `${ports.length > 1 ? "ports" : "port"} ${ports.join(" and ")} on ${address}`;
    });
    return phrases.join(", and ");
}

function addressOf(url: string): string {
    const address = url.slice(url.indexOf("//") + 2, url.lastIndexOf(":"));
    return WILDCARD.test(address) ? "all interfaces" : address;
}
