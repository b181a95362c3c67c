// The admin API of the fake node.

import { traffic } from "./serverTraffic.mjs";

export function json(response, status, body) {
    response.writeHead(status, { "content-type": "application/json" });
    response.end(JSON.stringify(body));
}

function topObjects(journal) {
    const counts = new Map();
    for (const line of journal) {
        if (line.type === "fill") counts.set(line.key, (counts.get(line.key) ?? 0) + 40);
    }
    return [...counts]
        .sort((a, b) => b[1] - a[1])
        .map(([key, requests], i) => ({
            key,
            size: 1800 + ((i * 7919) % 90_000),
            requests,
            expires_ms: i % 5 === 4 ? null : (journal.at(-1)?.t ?? 0) + 30_000 * (i + 2),
            edges: i % 3 === 0 ? [1, 2, 3] : [1 + (i % 3)],
            hash: (i + 1).toString(16).padStart(8, "5fe310ab"),
        }));
}

const SITES = [
    { host: "shop.example", url: "https://shop.example/", origins: ["http://10.0.0.21:9000"] },
];

const SLAB = {
    page_bytes: 65_536,
    pages: 512,
    classes: [
        { class_bytes: 256, pages: 74, slots: 18_944, used_slots: 14_012 },
        { class_bytes: 1024, pages: 74, slots: 4_736, used_slots: 3_702 },
        { class_bytes: 4096, pages: 74, slots: 1_184, used_slots: 1_001 },
        { class_bytes: 16_384, pages: 73, slots: 292, used_slots: 188 },
        { class_bytes: 65_536, pages: 74, slots: 74, used_slots: 61 },
    ],
};

/** The response to GET /admin/explain, as by a real node. */
function explanation(key, now) {
    return {
        key,
        verdict: "not-cached",
        code: "set-cookie",
        title: "Not stored",
        text: "The response sets a cookie, which is meant for one visitor.",
        change: {
            text: "Leave it if the page is personal, such as a cart. If all visitors get the same, stop setting the cookie there, or let the edge drop it:",
            line: '- { path: "/cart", set-cookie: strip, pass-cookies: none }',
            in: "routes",
            place: '/etc/neurocache/origins.yaml:9, in the list "routes:" of the site',
        },
        decided_by: { field: "Set-Cookie", value: "session=…", of: "response" },
        site: "shop.example",
        route: {
            pattern: "**",
            file: "/etc/neurocache/origins.yaml",
            line: 9,
            origins: ["http://app:9001"],
            rules: [
                {
                    pattern: "**",
                    conditions: "",
                    line: 9,
                    preset: "",
                    keys: { compress: "on", origin: "http://app:9001" },
                },
            ],
        },
        origin: { address: "app:9001", time_ms: now - 2_000, status: 200, took_ms: 48 },
        stored: null,
        forecast: {
            lifetime_s: 0,
            chance: 0,
            worth: 0,
            price: 0.4,
            decision: "not-cacheable",
            files: [],
            text: "No forecast, because there is no lifetime to refresh.",
            decision_text:
                "Not refreshed: its response is not cacheable, or its last refresh failed.",
        },
        response: [
            { name: "Set-Cookie", value: "session=…" },
            { name: "ETag", value: '"b81f"' },
            { name: "Content-Type", value: "text/html" },
        ],
        outcomes: Array.from({ length: 90 }, (_, i) => (i === 40 ? "error" : "origin")),
        node: 1,
        edges: [1, 2, 3].map((id) => ({ id, stored: false })),
    };
}

export function answerAdmin(server, request, url, response) {
    if (server.isBroken) {
        json(response, 500, { error: { code: "Internal", message: "The disk is full." } });
        return;
    }
    if (request.method !== "GET") {
        write(server, request, url, response);
        return;
    }
    const isZero = !server.journal.some((line) => line.type === "hit");
    const top = isZero ? [] : topObjects(server.journal);
    if (url.pathname === "/admin/sites") json(response, 200, { sites: SITES });
    else if (url.pathname === "/admin/top") json(response, 200, { objects: top.slice(0, 50) });
    else if (url.pathname === "/admin/traffic")
        json(
            response,
            200,
            isZero
                ? traffic([], url.searchParams, 0)
                : server.traffic(url.searchParams, server.journal.at(-1).t),
        );
    else if (url.pathname === "/admin/slab")
        json(response, 200, isZero ? { ...SLAB, classes: [] } : SLAB);
    else if (url.pathname === "/admin/explain") {
        const asked = url.searchParams.get("url");
        if (asked === "word") {
            response.writeHead(400, { "content-type": "text/plain" });
            response.end("Invalid URL: enter a URL such as https://example.com/page.\n");
        } else json(response, 200, explanation(asked, server.journal.at(-1).t));
    } else if (url.pathname === "/admin/purge") {
        if (server.isSilent) return;
        const key = url.searchParams.get("key");
        const prefix = url.searchParams.get("prefix");
        const found = top.filter((each) =>
            prefix === null ? each.key === key : each.key.startsWith(prefix),
        );
        json(response, 200, {
            objects: found.length,
            bytes: found.reduce((sum, { size, edges }) => sum + size * edges.length, 0),
            edges: [...new Set(found.flatMap(({ edges }) => edges))].sort(),
            complete: true,
        });
    } else if (url.pathname === "/admin/object") {
        const found = top.find((each) => each.key === url.searchParams.get("key"));
        const stored = server.journal.at(-1).t - 90_000;
        const isHere = found?.edges.includes(server.journal[0].node);
        const here = isHere ? { fresh: true, stored, bytes: found.size } : null;
        if (found === undefined)
            json(response, 404, {
                error: { code: "NotFound", message: "No such object." },
            });
        else json(response, 200, { ...found, here });
    } else if (url.pathname === "/admin/findings")
        json(response, 200, { findings: [], missing_nodes: [] });
    else if (url.pathname === "/admin/config/history") json(response, 200, { versions: [] });
    else json(response, 404, { error: { code: "NotFound", message: "No such resource." } });
}

async function write(server, request, url, response) {
    let body = "";
    for await (const chunk of request) body += chunk;
    server.calls.push({ method: request.method, path: url.pathname, body });
    if (!server.canWrite) {
        json(response, 403, {
            error: { code: "Unauthorized", message: "This session is read-only." },
        });
        return;
    }
    json(response, 200, url.pathname === "/purge" ? { index: 1, found: true } : { ok: true });
}
