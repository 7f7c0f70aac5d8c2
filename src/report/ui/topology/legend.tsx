/** Explains the shapes and colours of the nodes. */

import { nameText } from "../../../base/words.ts";
import { colouredWorkloads } from "../../playback/node-layout.ts";
import { shownResources } from "../../playback/resources.ts";
import { NODE_LOOKS } from "../../playback/status.ts";
import { Chip, type MapContext } from "./chip.tsx";
import type { Colouring } from "./draw-nodes.ts";

interface LegendProps {
  readonly map: MapContext;
  readonly colouring: Colouring;
  /** Whether the nodes are large enough to show their pods. */
  readonly showsPods: boolean;
}

export function Legend({ map, colouring, showsPods }: LegendProps) {
  const { playback } = map.state;
  const resources = shownResources(playback)
    .slice(0, 3)
    .map(({ label }) => label);
  return (
    <div class="topology-legend" data-small={!showsPods}>
      {colouring === "workload" && <WorkloadKeys map={map} />}
      {typeof colouring === "number" && <Key shape="ramp">0 to 100 % requested</Key>}
      {colouring === "health" && !showsPods && <Key shape="filled">node, filled by requests</Key>}
      {colouring === "health" && showsPods && (
        <>
          <Key shape="serving">pod</Key>
          <Key shape="starting">starting</Key>
          <Key shape="idle">not serving</Key>
          {resources.length > 0 && <Key shape="bar">{`${resources.join(", ")} requested`}</Key>}
        </>
      )}
      {colouring !== "workload" && playback.controlPlane !== "ideal" && (
        <>
          <Key shape="stale">{NODE_LOOKS.stale.text}</Key>
          <Key shape="lost">NotReady</Key>
          <Key shape="cordoned">{NODE_LOOKS.cordoned.text}</Key>
          <span class="topology-key">★ leader</span>
        </>
      )}
      {playback.links.length > 0 && <span class="topology-key">ms: round trip</span>}
    </div>
  );
}

function WorkloadKeys({ map }: { readonly map: MapContext }) {
  const { workloads } = map.state.playback;
  const coloured = colouredWorkloads(map.state.playback).map((workload) => workloads[workload] ?? "");
  return (
    <>
      {coloured.map((name, rank) => (
        <Chip
          key={name}
          map={map}
          class="topology-key"
          item={{ selection: { kind: "workload", name }, text: "", health: "ok" }}
        >
          <i class="topology-key-pod" style={{ "--colour": `var(--series-${rank + 1})` }} />
          {nameText(name)}
        </Chip>
      ))}
      {workloads.length > coloured.length && <Key shape="pod">others</Key>}
    </>
  );
}

function Key({ shape, children }: { readonly shape: string; readonly children: string }) {
  return (
    <span class="topology-key">
      <i class={`topology-key-${shape}`} />
      {children}
    </span>
  );
}
