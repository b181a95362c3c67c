import { drawBand, drawStreaks, type Stage } from "./bands";
import { drawClients, drawEdges, drawOrigins, drawPeers } from "./cards";
import { alongBand, inboundBands, outboundBands, pointAt } from "./geometry";
import type { Scene } from "./scene";

/** A purge runs from the leader to every edge. */
const PURGE_SECONDS = 3.2;
const PURGE_REACH_SECONDS = 1.1;
export const PREFETCH_SECONDS = 2.6;
/** Streaks in flight for one request per second, and the most requests per second that get any. */
const STREAKS = 1 / 2.2;
const MOST_STREAKS_AT = 500;

/** An object on its way from an origin to an edge before a client requested it. */
export interface Prefetch {
    edge: number;
    origin: string;
    /** Seconds since it started. */
    age: number;
}

export interface Picture extends Omit<Stage, "context" | "density"> {
    scene: Scene;
    /** Whether there are rates yet. */
    isKnown: boolean;
    /** Seconds since the last purge; null without one. */
    purgeAge: number | null;
    prefetches: readonly Prefetch[];
}

function stageOf(context: CanvasRenderingContext2D, picture: Picture): Stage {
    const density = STREAKS * Math.min(1, MOST_STREAKS_AT / Math.max(1, picture.scene.total));
    return { ...picture, context, density };
}

/** Returns whether a purge is on its way, for which the background changes in each frame. */
export function isPurging({ purgeAge }: Picture): boolean {
    return purgeAge !== null && purgeAge >= 0 && purgeAge < PURGE_SECONDS;
}

/** Draws all that changes only with the numbers: the bands and the cards. */
export function paintBackground(context: CanvasRenderingContext2D, picture: Picture): void {
    const { scene, layout, palette } = picture;
    const stage = stageOf(context, picture);
    // A context keeps what the last frame set.
    context.lineCap = "butt";
    context.fillStyle = palette.panel;
    context.fillRect(0, 0, layout.width, layout.height);
    for (const band of inboundBands(scene, layout)) drawBand(stage, band);
    for (const band of outboundBands(scene, layout)) drawBand(stage, band);
    drawPeers(stage, scene);
    const age = isPurging(picture) ? picture.purgeAge : null;
    if (age !== null) drawPurge(stage, scene, age);
    drawClients(stage, picture.isKnown ? scene.total : null);
    drawEdges(stage, scene, (id) => (age === null ? 0 : purgeGlow(scene, id, age)));
    drawOrigins(stage, scene);
}

/** Draws what moves all the time. Everything follows from the picture, so any moment can be redrawn. */
export function paintMotion(context: CanvasRenderingContext2D, picture: Picture): void {
    if (picture.isStill) return;
    const { scene, layout } = picture;
    const stage = stageOf(context, picture);
    for (const band of inboundBands(scene, layout)) drawStreaks(stage, band);
    for (const band of outboundBands(scene, layout)) drawStreaks(stage, band);
    for (const prefetch of picture.prefetches) drawPrefetch(stage, scene, prefetch);
}

function drawPrefetch({ context, layout, palette }: Stage, scene: Scene, prefetch: Prefetch) {
    const edge = scene.edges.findIndex(({ id }) => id === prefetch.edge);
    const origin = scene.origins.findIndex((each) => each.origin === prefetch.origin);
    const [from, to] = [layout.edges[edge], layout.origins[origin]];
    if (from === undefined || to === undefined) return;
    const way = {
        from: { along: layout.edgesAt + layout.edgeDepth, across: from.from + from.size / 2 },
        to: { along: layout.originsAt, across: to.from + to.size / 2 },
    };
    const { along, across } = alongBand(way, 1 - prefetch.age / PREFETCH_SECONDS);
    const [x, y] = pointAt(layout, along, across);
    context.beginPath();
    context.moveTo(x, y - 5);
    context.lineTo(x + 5, y);
    context.lineTo(x, y + 5);
    context.lineTo(x - 5, y);
    context.closePath();
    context.fillStyle = palette.panel;
    context.fill();
    context.strokeStyle = palette.text;
    context.lineWidth = 1.5;
    context.stroke();
}

function drawPurge({ context, layout, palette }: Stage, scene: Scene, age: number): void {
    const leader = scene.edges.findIndex((edge) => edge.isLeader);
    const middle = (i: number) => {
        const span = layout.edges[i];
        return span === undefined ? 0 : span.from + span.size / 2;
    };
    if (leader < 0) return;
    const along = layout.edgesAt + layout.edgeDepth / 2;
    const reach = Math.min(1, age / PURGE_REACH_SECONDS);
    context.strokeStyle = palette.text;
    context.lineWidth = 2;
    context.globalAlpha = Math.min(1, PURGE_SECONDS - age);
    context.setLineDash([2, 5]);
    scene.edges.forEach((edge, i) => {
        if (i === leader || !edge.isUp) return;
        const end = middle(leader) + (middle(i) - middle(leader)) * reach;
        context.beginPath();
        context.moveTo(...pointAt(layout, along, middle(leader)));
        context.lineTo(...pointAt(layout, along, end));
        context.stroke();
    });
    context.setLineDash([]);
    context.globalAlpha = 1;
}

/** An edge lights up when it has applied the purge: the leader first, then the others. */
function purgeGlow(scene: Scene, id: number, age: number): number {
    const isLeader = scene.edges.some((edge) => edge.id === id && edge.isLeader);
    const peak = isLeader ? 0.2 : PURGE_REACH_SECONDS;
    return Math.max(0, 1 - Math.abs(age - peak) / PURGE_REACH_SECONDS);
}
