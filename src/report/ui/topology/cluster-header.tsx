/** The state of a cluster's control plane, and the heading above the centres of one of several clusters. */
import { capitalised } from "../../../base/words.ts";
import { clusterName } from "../../playback/clusters.ts";
import { clusterFailure, mapControlPlane, mapProcesses } from "../../playback/map-data.ts";
import { ControlPlaneRow } from "./centre-card.tsx";
import { Chip, type MapContext } from "./chip.tsx";

interface ClusterProps {
  readonly map: MapContext;
  readonly cluster: number;
}

export function ClusterHeader({ map, cluster }: ClusterProps) {
  const name = clusterName(map.state.playback, cluster) ?? "";
  const failure = clusterFailure(map.state, cluster);
  const selection = { kind: "cluster", name } as const;
  return (
    <div class="topology-cluster" data-failure={failure?.health}>
      <Chip map={map} class="topology-name" item={{ selection, text: failure?.text ?? "", health: "ok" }}>
        Cluster {name}
      </Chip>
      {failure && <strong>{capitalised(failure.text)}</strong>}
      {failure?.text !== "down" && <ControlPlane map={map} cluster={cluster} />}
    </div>
  );
}

export function ControlPlane({ map, cluster }: ClusterProps) {
  const { state } = map;
  const outside = mapProcesses(state).filter(
    (one, id) => one.cluster === cluster && state.playback.processes[id]?.centre === -1,
  );
  const item = mapControlPlane(state, cluster);
  return (
    <div>
      <Chip map={map} item={state.playback.clusters === undefined ? item : { ...item, text: item.brief }} />
      {outside.length > 0 && <ControlPlaneRow map={map} processes={outside} />}
    </div>
  );
}
