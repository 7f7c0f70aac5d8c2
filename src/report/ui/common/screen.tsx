import "./screen.css";
import type { ComponentChildren } from "preact";

type ScreenProps = Readonly<Record<"verdict" | "topology" | "inspector" | "timeline", ComponentChildren>>;

/**
 * Fills the window below the top bar. The verdict and the timeline take the height that they need, and the topology
 * and the inspector share the rest. In a narrow window the four are stacked.
 */
export function Screen({ verdict, topology, inspector, timeline }: ScreenProps) {
  return (
    <div class="screen">
      <div class="screen-verdict">{verdict}</div>
      <section class="card screen-topology" aria-label="Topology">
        {topology}
      </section>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a panel that scrolls must be reachable by keyboard */}
      <section class="card screen-inspector" aria-label="Inspector" tabIndex={0}>
        {inspector}
      </section>
      <section class="card screen-timeline" aria-label="Timeline">
        {timeline}
      </section>
    </div>
  );
}
