// GET /admin/traffic of the fake node: two sites, and a scraper.

const BROWSER = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
const PHONE = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) Safari/604.1";

/** Equal requests, and how many there are. */
export const REQUESTS = [
    ["shop.example/", "198.51.100.4", BROWSER, 200, "cached", "", 41_200],
    ["shop.example/", "2001:db8:7::/64", PHONE, 200, "origin", "expired", 310],
    ["shop.example/img/hero-winter.avif", "2001:db8:7::/64", PHONE, 200, "cached", "", 30_900],
    ["shop.example/product/aurora-lamp", "198.51.100.9", BROWSER, 304, "cached", "", 12_400],
    ["shop.example/search", "203.0.113.7", "PriceBot/2.1", 200, "origin", "first", 9_800],
    ["shop.example/search", "203.0.113.7", "PriceBot/2.1", 429, "local", "", 1_600],
    ["shop.example/cart", "198.51.100.4", BROWSER, 200, "origin", "uncacheable", 4_100],
    ["shop.example/cart", "198.51.100.9", BROWSER, 502, "errors", "", 86],
    ["shop.example/wp-login.php", "192.0.2.66", "", 404, "origin", "uncacheable", 240],
    ["docs.example/start", "198.51.100.4", BROWSER, 200, "cached", "", 5_300],
].map(([url, client, agent, status, kind, reason, count]) => ({
    url: `https://${url}`,
    client,
    agent,
    status: String(status),
    kind,
    reason,
    count,
}));

const SITES = ["shop.example", "docs.example"];
const FILTERS = ["url", "client", "agent", "status", "reason"];
const BYTES = 21_000;
const ORIGIN_MS = 48;

function entry(name, group) {
    const sum = (kind) =>
        group.reduce((all, each) => all + (kind === "" || each.kind === kind ? each.count : 0), 0);
    return {
        name,
        requests: sum(""),
        cached: sum("cached"),
        origin: sum("origin"),
        errors: sum("errors"),
        bytes: sum("") * BYTES,
        origin_ms: sum("origin") * ORIGIN_MS,
    };
}

export function traffic(requests, query, now) {
    const sites = SITES.filter((site) => [site, ""].includes(query.get("site") ?? ""));
    const of = (site) => requests.filter(({ url }) => url.startsWith(`https://${site}/`));
    const shown = sites
        .flatMap(of)
        .filter((each) => FILTERS.every((name) => each[name] === (query.get(name) ?? each[name])));
    const by = (query.get("by") ?? "requests").replace("time", "origin_ms");
    const top = (field) =>
        [...new Set(shown.map((each) => each[field]))]
            .map((name) =>
                entry(
                    name,
                    shown.filter((each) => each[field] === name),
                ),
            )
            .filter((each) => each[by] > 0)
            .sort((a, b) => b[by] - a[by])
            .slice(0, Number(query.get("limit")));
    return {
        seconds: query.get("window") === "5m" ? 280 : 3_420,
        estimated: true,
        missing_nodes: [],
        sites: sites.map((site) => {
            const total = entry(site, of(site));
            const days = site === SITES[0] ? 61.5 : 9.5;
            const host = { host: site, origins: ["http://app:9001"], certificate: "by ACME" };
            return {
                ...total,
                site,
                saved_bytes: total.cached * BYTES,
                saved_ms: total.cached * ORIGIN_MS,
                hosts: [{ ...host, expires_ms: now + days * 86_400_000 }],
            };
        }),
        paths: top("url"),
        clients: top("client"),
        agents: top("agent"),
        statuses: top("status"),
        reasons: top("reason").filter(({ name }) => name !== ""),
    };
}
