import { type RefObject, useEffect, useMemo, useRef, useState } from "react";
import { perSecond } from "../domain/format";
import { originOf } from "../domain/routes";
import { OUTCOME_NAMES, OUTCOMES } from "../domain/traffic";
import type { Traffic } from "../domain/trafficNow";
import { FlowAnimation, type Shown } from "../flow/animation";
import {
    edgeBox,
    edgeMark,
    heightFor,
    isDownward,
    layoutFlow,
    originBox,
    originMark,
} from "../flow/geometry";
import { currentPalette } from "../flow/palette";
import { type Scene, sceneOf } from "../flow/scene";
import { useDashboard, useView } from "../store/hooks";
import { linkTo } from "../store/location";
import { Link } from "./Link";
import { useReducedMotion } from "./media";
import { useThemeKey } from "./theme";
import { useSize } from "./useSize";

const MAX_ORIGINS = { down: 3, side: 6 };

interface TrafficFlowProps {
    traffic: Traffic;
    /** The request rate at which the traffic bands reach their full width. */
    peak: number;
    purgedAt: number | null;
    /**
     * Whether the data is accurate for the displayed time. The animation stops when the data is
     * outdated.
     */
    isCurrent: boolean;
}

/**
 * Draws an animated diagram of requests flowing from the clients through the nodes to the
 * origins.
 */
export function TrafficFlow({ traffic, peak, purgedAt, isCurrent }: TrafficFlowProps) {
    const view = useView();
    const holder = useRef<HTMLDivElement>(null);
    const { width } = useSize(holder);
    const theme = useThemeKey();
    const [focus, setFocus] = useState<string | null>(null);
    const reducesMotion = useReducedMotion();
    const scene = useMemo(
        () => sceneOf(traffic, isDownward(width) ? MAX_ORIGINS.down : MAX_ORIGINS.side),
        [traffic, width],
    );
    const height = heightFor(scene, width);
    // biome-ignore lint/correctness/useExhaustiveDependencies: the palette depends on the theme.
    const palette = useMemo(currentPalette, [theme]);
    const shown: Shown = {
        scene,
        isKnown: traffic.isKnown,
        size: { width, height },
        peak,
        palette,
        focus,
        isMoving: isCurrent && !reducesMotion && (view.isLive || view.isPlaying),
        isStill: reducesMotion || !isCurrent,
        t: traffic.t,
        purgedAt,
    };
    const canvas = useRef<HTMLCanvasElement>(null);
    useAnimation(canvas, shown);
    return (
        <div ref={holder} className="stage" style={{ height }}>
            <canvas ref={canvas} role="img" aria-label={useSummary(scene, traffic)} />
            {width === 0 ? null : <Areas shown={shown} onFocus={setFocus} />}
        </div>
    );
}

function useAnimation(canvas: RefObject<HTMLCanvasElement | null>, shown: Shown): void {
    const dashboard = useDashboard();
    const animation = useRef<FlowAnimation | null>(null);
    const latest = useRef(shown);
    latest.current = shown;
    useEffect(() => {
        const context = canvas.current?.getContext("2d");
        if (!canvas.current || !context) return;
        const made = new FlowAnimation(canvas.current, context);
        animation.current = made;
        // Redraw when a font finishes loading, because canvas text is not updated automatically.
        const redraw = () => made.show(latest.current);
        document.fonts.addEventListener("loadingdone", redraw);
        const stop = dashboard.onAdvance((events) => {
            const { origins } = dashboard.current().state;
            for (const event of events) {
                if (event.type !== "prefetch") continue;
                made.prefetch(event.node, originOf(origins, event.key) ?? "");
            }
        });
        return () => {
            stop();
            document.fonts.removeEventListener("loadingdone", redraw);
            made.stop();
        };
    }, [canvas, dashboard]);
    useEffect(() => animation.current?.show(shown));
}

/**
 * Returns a text summary of the diagram for screen readers. Its numbers are updated only every ten
 * seconds.
 */
function useSummary(scene: Scene, traffic: Traffic): string {
    const period = Math.floor(traffic.t / 10_000);
    // biome-ignore lint/correctness/useExhaustiveDependencies: recompute only every ten seconds.
    return useMemo(() => {
        const rates = OUTCOMES.map(
            (outcome) => `${OUTCOME_NAMES[outcome]} ${perSecond(traffic.by[outcome])}`,
        );
        const edges = scene.edges.map((edge) =>
            edge.isUp ? `${edge.name} ${perSecond(edge.total)}` : `${edge.name} unreachable`,
        );
        const origins = scene.origins.map((origin) =>
            origin.isFailing
                ? `${origin.name} failing`
                : `${origin.name} ${perSecond(origin.ok + origin.errors)}`,
        );
        return `Requests per second. ${rates.join(", ")}. Nodes: ${edges.join("; ")}. Origins: ${origins.join("; ")}.`;
    }, [period, scene.edges.length, scene.origins.length, traffic.isKnown]);
}

interface AreasProps {
    shown: Shown;
    onFocus: (mark: string | null) => void;
}

/**
 * Places an invisible link over each card on the canvas. Hovering over or focusing a link dims the
 * traffic that does not involve its card.
 */
function Areas({ shown, onFocus }: AreasProps) {
    const { scene, size, peak } = shown;
    const layout = layoutFlow(scene, size, peak);
    const areas = [
        ...scene.edges.map((edge, i) => ({
            mark: edgeMark(edge.id),
            href: linkTo("/cluster", { node: edge.name }),
            label: `Node ${edge.name}`,
            box: edgeBox(layout, i),
        })),
        ...scene.origins.map((origin, i) => ({
            mark: originMark(origin.origin),
            href: linkTo("/cache"),
            label: `Origin ${origin.name}`,
            box: originBox(layout, i),
        })),
    ];
    return areas.map(({ mark, href, label, box }) => (
        <Link
            key={mark}
            href={href}
            className="area"
            aria-label={label}
            style={{ left: box.x, top: box.y, width: box.width, height: box.height }}
            onPointerEnter={() => onFocus(mark)}
            onPointerLeave={() => onFocus(null)}
            onFocus={() => onFocus(mark)}
            onBlur={() => onFocus(null)}
        />
    ));
}
