/** Explains the shapes and colours of the nodes. */
import { colouredWorkloads } from "../../playback/node-layout.js";
import { shownResources } from "../../playback/resources.js";
import { NODE_LOOKS } from "../../playback/status.js";
import { nameText } from "../../words.js";
import { Chip, type MapContext } from "./chip.js";
import type { Colouring } from "./draw-nodes.js";

const LOOKS = ["stale", "lost", "cordoned"] as const;

export function Legend({ map, colouring }: { readonly map: MapContext; readonly colouring: Colouring }) {
  const { playback } = map.state;
  if (colouring === "workload") {
    const coloured = colouredWorkloads(playback);
    return (
      <div class="topology-legend">
        {coloured.map((workload, rank) => {
          const name = playback.workloads[workload] ?? "";
          return (
            <Chip
              key={name}
              map={map}
              class="topology-key"
              item={{ selection: { kind: "workload", name }, text: "", health: "ok" }}
            >
              <i class="topology-key-pod" style={{ "--colour": `var(--series-${rank + 1})` }} />
              {nameText(name)}
            </Chip>
          );
        })}
        {playback.workloads.length > coloured.length && <Key shape="pod">others</Key>}
      </div>
    );
  }
  const resources = shownResources(playback);
  return (
    <div class="topology-legend">
      {colouring === "health" ? (
        <>
          <Key shape="serving">pod</Key>
          <Key shape="idle">not serving</Key>
          {resources.length > 0 && (
            <Key shape="bar">{`${resources
              .slice(0, 3)
              .map(({ label }) => label)
              .join(", ")} requested`}</Key>
          )}
        </>
      ) : (
        <Key shape="ramp">0 to 100 % requested</Key>
      )}
      {playback.controlPlane !== "ideal" && (
        <>
          {LOOKS.map((look) => (
            <Key key={look} shape={look}>
              {look === "lost" ? "NotReady" : NODE_LOOKS[look].text}
            </Key>
          ))}
          <span class="topology-key">★ leader</span>
        </>
      )}
    </div>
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
