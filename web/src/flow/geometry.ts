import { OUTCOMES, type Outcome } from "../domain/traffic";
import type { Scene } from "./scene";

/** A part of the axis across the traffic. */
export interface Span {
    from: number;
    size: number;
}

export interface Size {
    width: number;
    height: number;
}

/**
 * Places of everything. `along` runs with the traffic and `across` it; narrow pages flow downward.
 * Distances are in CSS pixels.
 */
export interface Layout extends Size {
    isDown: boolean;
    /** Whether there is room for long labels. */
    isWide: boolean;
    margin: number;
    /** Where the clients end, and where the edges and origins begin. */
    clientsAt: number;
    edgesAt: number;
    edgeDepth: number;
    originsAt: number;
    originDepth: number;
    /** Pixels for one request per second. */
    scale: number;
    clients: Span;
    edges: readonly Span[];
    origins: readonly Span[];
}

export interface Box {
    x: number;
    y: number;
    width: number;
    height: number;
}

const SIDEWAYS = { margin: 20, gap: 24, maxGap: 46, card: 68, frame: 14, originCard: 84 };
const DOWNWARD = { margin: 12, gap: 8, maxGap: 16, card: 62, frame: 8, originCard: 120 };
/** For more edges than fit otherwise. */
const COMPACT = { ...SIDEWAYS, gap: 10, card: 46 };
const MANY_EDGES = 4;
const DOWN_BELOW = 560;
/** The most that all traffic takes of the space. */
const MAX_SHARE = 0.57;

export function isDownward(width: number): boolean {
    return width < DOWN_BELOW;
}

function sizesFor(scene: Scene, isDown: boolean): Sizes {
    if (isDown) return DOWNWARD;
    return scene.edges.length > MANY_EDGES ? COMPACT : SIDEWAYS;
}

/** The height that a scene needs at a width. */
export function heightFor(scene: Scene, width: number): number {
    if (isDownward(width)) return 440;
    const { margin, gap, card, originCard } = sizesFor(scene, false);
    const edges = scene.edges.length * (card + gap);
    const origins = scene.origins.length * (originCard + 12);
    return Math.max(424, 2 * margin + Math.max(edges + 40, origins));
}

/** @param peak the rate that fills the space; all bands share it */
export function layoutFlow(scene: Scene, size: Size, peak: number): Layout {
    const isDown = isDownward(size.width);
    const [along, across] = isDown ? [size.height, size.width] : [size.width, size.height];
    const isWide = size.width > 780;
    const sizes = sizesFor(scene, isDown);
    const clientsAt = isDown ? 72 : isWide ? 148 : 106;
    const edgeDepth = isDown ? 62 : isWide ? 168 : 122;
    const originDepth = isDown ? 74 : isWide ? 190 : 136;
    const originsAt = along - sizes.margin - originDepth;
    const edgesAt = clientsAt + (originsAt - clientsAt - edgeDepth) * (isDown ? 0.5 : 0.55);
    const rates = scene.edges.map((edge) => edge.total);
    const { scale, spans } = placeEdges(rates, across, peak, sizes);
    const clients = { from: (across - scene.total * scale) / 2, size: scene.total * scale };
    return {
        ...size,
        isDown,
        isWide,
        margin: sizes.margin,
        clientsAt,
        edgesAt,
        edgeDepth,
        originsAt,
        originDepth,
        scale,
        clients,
        edges: spans,
        origins: placeOrigins(scene.origins.length, across, sizes),
    };
}

type Sizes = typeof SIDEWAYS;

/** The height of a card grows with its traffic. */
function placeEdges(rates: readonly number[], across: number, peak: number, sizes: Sizes) {
    const room = across - 2 * sizes.margin;
    const gaps = Math.max(0, rates.length - 1);
    const smallest = Math.min(sizes.card, (room - gaps * sizes.gap) / Math.max(1, rates.length));
    const free = room - gaps * sizes.gap - (rates.length > 1 ? smallest : 0) - gaps * sizes.frame;
    let scale = Math.max(0, Math.min(free, across * MAX_SHARE)) / peak;
    const sizesAt = () => rates.map((rate) => Math.max(smallest, sizes.frame + rate * scale));
    const sum = () => sizesAt().reduce((a, b) => a + b, 0);
    // If one edge has nearly all traffic, the others still need their smallest card.
    while (scale * peak > 1 && sum() + gaps * sizes.gap > room + 0.5) scale *= 0.95;
    const gap = Math.min(sizes.maxGap, gaps === 0 ? 0 : (room - sum()) / gaps);
    let from = (across - sum() - gaps * gap) / 2;
    const spans = sizesAt().map((size): Span => {
        const span = { from, size };
        from += size + gap;
        return span;
    });
    return { scale, spans };
}

function placeOrigins(count: number, across: number, sizes: Sizes): Span[] {
    const room = across - 2 * sizes.margin;
    const fitting = (room - (count - 1) * Math.min(sizes.gap, 12)) / count;
    const size = Math.min(sizes.originCard, fitting);
    const space = (room - count * size) / (count + 1);
    return Array.from({ length: count }, (_, i) => ({
        from: sizes.margin + space + i * (size + space),
        size,
    }));
}

/** Converts a place along and across the traffic to x and y. */
export function pointAt({ isDown }: Layout, along: number, across: number): [number, number] {
    return isDown ? [across, along] : [along, across];
}

export function boxAt({ isDown }: Layout, along: number, depth: number, span: Span): Box {
    return isDown
        ? { x: span.from, y: along, width: span.size, height: depth }
        : { x: along, y: span.from, width: depth, height: span.size };
}

export function edgeBox(layout: Layout, index: number): Box {
    const span = layout.edges[index] ?? { from: 0, size: 0 };
    return boxAt(layout, layout.edgesAt, layout.edgeDepth, span);
}

export function originBox(layout: Layout, index: number): Box {
    const span = layout.origins[index] ?? { from: 0, size: 0 };
    return boxAt(layout, layout.originsAt, layout.originDepth, span);
}

/** A stream of requests between two places. */
export interface Band {
    from: { along: number; across: number };
    to: { along: number; across: number };
    thickness: number;
    /** Requests per second. */
    rate: number;
    outcome: Outcome;
    /** Different for each band, to place its streaks. */
    seed: number;
    /** The cards that it touches: `edge 1`, `origin http://app:9001`. */
    touches: readonly string[];
    /** Share of the way after which the requests fail. */
    end: number;
}

/** From the clients to the edges, one band for each outcome. */
export function inboundBands(scene: Scene, layout: Layout): Band[] {
    const bands: Band[] = [];
    let across = layout.clients.from;
    scene.edges.forEach((edge, i) => {
        const span = layout.edges[i] ?? { from: 0, size: 0 };
        let end = span.from + (span.size - edge.total * layout.scale) / 2;
        OUTCOMES.forEach((outcome, k) => {
            const thickness = edge.by[outcome] * layout.scale;
            bands.push({
                from: { along: layout.clientsAt, across },
                to: { along: layout.edgesAt, across: end },
                thickness,
                rate: edge.by[outcome],
                outcome,
                seed: edge.id * 10 + k,
                touches: [edgeMark(edge.id)],
                end: 1,
            });
            across += thickness;
            end += thickness;
        });
    });
    return bands;
}

/** From the edges to the origins: what was served, and what failed. */
export function outboundBands(scene: Scene, layout: Layout): Band[] {
    const { scale } = layout;
    const ends = scene.origins.map((origin, k) => {
        const span = layout.origins[k] ?? { from: 0, size: 0 };
        return span.from + (span.size - (origin.ok + origin.errors) * scale) / 2;
    });
    return scene.edges.flatMap((edge, i) => {
        const span = layout.edges[i] ?? { from: 0, size: 0 };
        const all = edge.calls.reduce((sum, { ok, errors }) => sum + ok + errors, 0);
        let start = span.from + (span.size - all * scale) / 2;
        const along = layout.edgesAt + layout.edgeDepth;
        return edge.calls.flatMap((calls, k) =>
            (["ok", "errors"] as const).map((kind, n): Band => {
                const rate = calls[kind];
                const thickness = rate * scale;
                const band: Band = {
                    from: { along, across: start },
                    to: { along: layout.originsAt, across: ends[k] ?? 0 },
                    thickness,
                    rate,
                    outcome: kind === "ok" ? "origin" : "error",
                    seed: 1_000 + edge.id * 100 + k * 2 + n,
                    touches: [edgeMark(edge.id), originMark(scene.origins[k]?.origin ?? "")],
                    end: kind === "ok" ? 1 : 0.9,
                };
                start += thickness;
                ends[k] = (ends[k] ?? 0) + thickness;
                return band;
            }),
        );
    });
}

export function edgeMark(id: number): string {
    return `edge ${id}`;
}

export function originMark(origin: string): string {
    return `origin ${origin}`;
}

/** A point on a cubic curve with horizontal ends, at the share `s` of its way. */
export function alongBand({ from, to }: Pick<Band, "from" | "to">, s: number) {
    const r = 1 - s;
    const middle = (from.along + to.along) / 2;
    const [a, b, c, d] = [r * r * r, 3 * r * r * s, 3 * r * s * s, s * s * s];
    return {
        along: a * from.along + (b + c) * middle + d * to.along,
        across: (a + b) * from.across + (c + d) * to.across,
    };
}
