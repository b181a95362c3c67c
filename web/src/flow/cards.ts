import { count, NO_DATA, perSecond } from "../domain/format";
import { narrowOrigin } from "../domain/routes";
import { OUTCOMES } from "../domain/traffic";
import { isDimmed, type Stage } from "./bands";
import { type Box, edgeBox, edgeMark, originBox, pointAt } from "./geometry";
import type { Scene, SceneEdge, SceneOrigin } from "./scene";

const CROWN = "M0 2.2 3.4 5.4 6.5 0 9.6 5.4 13 2.2 11.7 10H1.3Z";

interface Font {
    size?: number;
    weight?: number;
    color: string;
    /** The maximum width in pixels. Longer text is truncated with an ellipsis. */
    max?: number;
}

/** Draws text on the canvas and returns its width in pixels. */
function write(
    { context }: Stage,
    text: string,
    x: number,
    y: number,
    { size = 13, weight = 400, color, max = Number.POSITIVE_INFINITY }: Font,
): number {
    context.font = `${weight} ${size}px Geist, system-ui, sans-serif`;
    context.fillStyle = color;
    let shown = text;
    while (shown.length > 2 && context.measureText(shown).width > max) {
        shown = `${shown.slice(0, -2)}…`;
    }
    context.fillText(shown, x, y);
    return context.measureText(shown).width;
}

function drawCard({ context, palette }: Stage, box: Box, border: string, isDashed = false): void {
    context.beginPath();
    context.roundRect(box.x, box.y, box.width, box.height, 8);
    context.fillStyle = palette.raised;
    context.fill();
    context.strokeStyle = border;
    context.lineWidth = 1;
    context.setLineDash(isDashed ? [4, 4] : []);
    context.stroke();
    context.setLineDash([]);
}

export function drawClients(stage: Stage, total: number | null): void {
    const { context, layout, palette } = stage;
    const { from, size } = layout.clients;
    const along = layout.clientsAt - 5;
    context.beginPath();
    if (layout.isDown) context.roundRect(from, along, size, 4, 2);
    else context.roundRect(along, from, 4, size, 2);
    context.fillStyle = palette.text;
    context.fill();
    const text = total === null ? NO_DATA : perSecond(total);
    const unit = { color: palette.soft };
    if (layout.isDown) {
        const font = { size: 34, weight: 600, color: palette.text };
        const width = write(stage, text, layout.margin, 40, font);
        write(stage, "requests/s from clients", layout.margin + width + 8, 40, unit);
        return;
    }
    const middle = layout.height / 2;
    const size44 = layout.isWide ? 44 : 30;
    const max = layout.clientsAt - layout.margin - 14;
    context.font = `600 ${size44}px Geist, system-ui, sans-serif`;
    const fitting = Math.min(1, max / context.measureText(text).width);
    const font = { size: Math.floor(size44 * fitting), weight: 600, color: palette.text };
    write(stage, text, layout.margin + 4, middle + 4, font);
    write(stage, "requests/s", layout.margin + 5, middle + 25, unit);
}

export function drawEdges(stage: Stage, scene: Scene, purgeGlow: (id: number) => number): void {
    const { context, layout, palette } = stage;
    scene.edges.forEach((edge, i) => {
        const box = edgeBox(layout, i);
        const glow = edge.isUp ? purgeGlow(edge.id) : 0;
        const border = edge.isUp ? (glow > 0 ? palette.text : palette.strong) : palette.bad;
        drawCard(stage, box, border, !edge.isUp);
        if (glow > 0.05) drawGlow(stage, box, glow);
        if (edge.isUp) drawOutcomes(stage, edge, i, box);
        context.globalAlpha = isDimmed(stage.focus, [edgeMark(edge.id)]) ? 0.75 : 1;
        drawEdgeText(stage, edge, box);
        context.globalAlpha = 1;
    });
}

function drawGlow({ context, palette }: Stage, box: Box, strength: number): void {
    context.save();
    context.globalAlpha = strength;
    context.shadowColor = palette.text;
    context.shadowBlur = 22;
    context.strokeStyle = palette.text;
    context.beginPath();
    context.roundRect(box.x, box.y, box.width, box.height, 8);
    context.stroke();
    context.restore();
}

/**
 * Draws a stripe along the client-facing side of a node's card, colored by outcome to match the
 * incoming traffic bands.
 */
function drawOutcomes({ context, layout, palette }: Stage, edge: SceneEdge, i: number, box: Box) {
    const span = layout.edges[i];
    if (span === undefined) return;
    let across = span.from + (span.size - edge.total * layout.scale) / 2;
    for (const outcome of OUTCOMES) {
        const thickness = edge.by[outcome] * layout.scale;
        context.fillStyle = palette[outcome];
        if (layout.isDown) context.fillRect(across, box.y, thickness, 4);
        else context.fillRect(box.x, across, 4, thickness);
        across += thickness;
    }
}

function drawEdgeText(stage: Stage, edge: SceneEdge, box: Box): void {
    const { context, layout, palette } = stage;
    const x = box.x + (layout.isDown ? 9 : 16);
    const max = box.x + box.width - x - 4;
    const middle = box.y + box.height / 2;
    const isCompact = !layout.isDown && box.height < 60;
    const y = layout.isDown ? box.y + 25 : middle - (isCompact ? 4 : 5);
    const color = edge.isUp ? palette.text : palette.bad;
    const width = write(stage, edge.name, x, y, { size: 15, weight: 600, color, max });
    if (edge.isLeader) {
        context.save();
        context.translate(x + width + 7, y - 10.5);
        context.fillStyle = palette.crown;
        context.fill(new Path2D(CROWN));
        context.restore();
    }
    const small = { size: layout.isDown ? 12 : 13, max };
    const second = y + (isCompact ? 17 : 20);
    if (!edge.isUp) write(stage, "unreachable", x, second, { ...small, color: palette.bad });
    else if (layout.isDown) {
        write(stage, `${perSecond(edge.total)}/s`, x, second, { ...small, color: palette.soft });
    } else {
        const rate = `${perSecond(edge.total)} req/s`;
        write(stage, rate, x, second, { ...small, color: palette.text });
    }
}

export function drawOrigins(stage: Stage, scene: Scene): void {
    const { layout, palette } = stage;
    const names = scene.origins.map(({ name }) => name);
    scene.origins.forEach((origin, i) => {
        const box = originBox(layout, i);
        drawCard(stage, box, origin.isFailing ? palette.bad : palette.strong);
        const name = layout.isDown ? narrowOrigin(origin.name, names) : origin.name;
        drawOriginText(stage, { ...origin, name }, box);
        if (origin.isContacted) drawSign(stage, origin.isFailing, box);
    });
}

function drawOriginText(stage: Stage, origin: SceneOrigin, box: Box): void {
    const { layout, palette } = stage;
    const { isDown, isWide } = layout;
    const x = box.x + (isDown ? 9 : 16);
    const y = box.y + (isDown ? 23 : box.height / 2 - 9);
    const max = box.x + box.width - x - 6;
    const title = { size: isWide ? 14 : 13, weight: 600, color: palette.text };
    write(stage, origin.name, x, y, { ...title, max: max - 22 });
    const small = { size: isDown ? 12 : 13, max };
    const [first, second] = originFacts(origin, isDown, isWide);
    const color = origin.isFailing ? palette.bad : palette.text;
    write(stage, first, x, y + 21, { ...small, color, weight: origin.isFailing ? 500 : 400 });
    write(stage, second, x, y + 38, {
        ...small,
        color: origin.isFailing ? palette.bad : palette.soft,
    });
}

function originFacts(origin: SceneOrigin, isDown: boolean, isWide: boolean): [string, string] {
    if (origin.isFailing) {
        const errors = perSecond(origin.errors);
        return isWide
            ? [`${errors} errors/s`, origin.reason || "failing"]
            : ["failing", `${errors} err/s`];
    }
    const rate = perSecond(origin.ok + origin.errors);
    const p95 = origin.p95 === null ? NO_DATA : `${count(origin.p95)} ms`;
    return [isDown ? `${rate}/s` : `${rate} req/s`, isWide ? `p95 ${p95}` : p95];
}

/** Draws a check mark in the corner of an origin's card, or a cross if the origin is failing. */
function drawSign({ context, layout, palette }: Stage, isFailing: boolean, box: Box): void {
    const x = box.x + box.width - 17;
    const y = box.y + (layout.isDown ? 17 : 19);
    context.beginPath();
    context.lineWidth = 2;
    context.lineCap = "round";
    if (isFailing) {
        context.moveTo(x - 4, y - 4);
        context.lineTo(x + 4, y + 4);
        context.moveTo(x + 4, y - 4);
        context.lineTo(x - 4, y + 4);
    } else {
        context.moveTo(x - 5, y);
        context.lineTo(x - 1.5, y + 4);
        context.lineTo(x + 5, y - 4);
    }
    context.strokeStyle = isFailing ? palette.bad : palette.good;
    context.stroke();
}

/**
 * Draws a line between adjacent nodes' cards. Its thickness shows how much the two nodes fetch from
 * peers.
 */
export function drawPeers(stage: Stage, scene: Scene): void {
    const { context, layout, palette } = stage;
    const up = scene.edges.map((_, i) => i).filter((i) => scene.edges[i]?.isUp);
    const along = layout.edgesAt + layout.edgeDepth / 2;
    for (let k = 1; k < up.length; k++) {
        const [a, b] = [up[k - 1] ?? 0, up[k] ?? 0];
        const [first, second] = [scene.edges[a], scene.edges[b]];
        const [from, to] = [layout.edges[a], layout.edges[b]];
        if (!first || !second || !from || !to) continue;
        const thickness = (first.by.peer + second.by.peer) * layout.scale;
        const touches = [edgeMark(first.id), edgeMark(second.id)];
        context.beginPath();
        context.moveTo(...pointAt(layout, along, from.from + from.size));
        context.lineTo(...pointAt(layout, along, to.from));
        context.strokeStyle = thickness > 0 ? palette.peer : palette.strong;
        context.globalAlpha = isDimmed(stage.focus, touches) ? 0.2 : 0.9;
        context.lineWidth = thickness > 0 ? Math.max(3, Math.min(18, thickness)) : 1;
        context.stroke();
        context.globalAlpha = 1;
    }
}
