import { percent } from "../domain/format";
import type { EvictionRule } from "../domain/prediction";

/** The smallest range of the scale, so that tiny differences do not look large. */
const LEAST_RANGE = 0.04;

/**
 * Plots the hit ratio of each eviction policy on a shared scale. The scale is fitted to the values,
 * so it usually does not start at zero.
 */
export function EvictionRules({ rules }: { rules: readonly EvictionRule[] }) {
    const ratios = rules.map(({ hitRatio }) => hitRatio);
    const low = Math.max(0, Math.floor((Math.min(...ratios) - 0.01) * 50) / 50);
    const high = Math.min(1, Math.max(low + LEAST_RANGE, Math.ceil(Math.max(...ratios) * 50) / 50));
    const place = (ratio: number) => `${((ratio - low) / (high - low)) * 100}%`;
    return (
        <>
            <ul className="rules">
                {rules.map(({ name, isLive, hitRatio }) => (
                    <li key={name} className={isLive ? "live" : ""}>
                        <span>{name}</span>
                        <small>{isLive ? "in use" : "shadow"}</small>
                        <i>
                            <b style={{ left: place(hitRatio) }} />
                        </i>
                        <span>{percent(hitRatio)}</span>
                    </li>
                ))}
            </ul>
            <p className="soft">
                The scale runs from {percent(low, 0)} to {percent(high, 0)}. Shadow policies are
                simulated on a sample of the same requests. If the learned policy (PPO) falls
                behind, the best alternative takes over.
            </p>
        </>
    );
}
