/** The inspection of one of several clusters. */
import { termFor } from "../../base/topology-terms.ts";
import { capitalised } from "../../base/words.ts";
import { clusterName, clusterOfPod } from "./clusters.ts";
import { type Findings, type Item, itemList, podList } from "./findings.ts";
import { centreItem, fillFacts, placeStatus } from "./inspect-places.ts";
import { scalableItems } from "./inspect-workloads.ts";
import { clusterFailure, mapControlPlane, placeFailure, quorumAlarm, trafficOf } from "./map-data.ts";
import { nodesIn, type Selection } from "./selection.ts";
import type { ClusterState } from "./state.ts";
import { processStatus, type Status } from "./status.ts";

export function inspectCluster(state: ClusterState, place: Selection, cluster: number): Findings {
  const { playback } = state;
  const centres = centresIn(state, cluster);
  const term = termFor("centre", playback.terms);
  const nodes = nodesIn(playback, place).filter((node) => state.nodes.of(node).ready !== "absent");
  const traffic = trafficOf(state, centres);
  const controlPlane = mapControlPlane(state, cluster);
  const isLostAlone =
    placeFailure(state, place)?.health === "down" && centres.every((id) => state.centres.of(id).isPowered);
  const primaries = playback.applications.map((_, id) => state.applications.of(id));
  return {
    status: clusterStatus(state, cluster),
    explanation: isLostAlone
      ? [`Only the cluster's own machines are affected. The ${term}s still have power.`]
      : [],
    facts: [
      { label: "Control plane", value: controlPlane.text, selection: controlPlane.selection },
      ...(traffic === undefined ? [] : [{ label: "Users", value: traffic.text }]),
      ...fillFacts(state, nodes),
    ],
    lists: [
      podList(
        state,
        "Primaries",
        primaries.filter((pod) => clusterOfPod(playback, pod) === place.name),
      ),
      itemList(
        `${capitalised(term)}s`,
        centres.map((id) => centreItem(state, playback.centres[id]?.name ?? "")),
      ),
      itemList("Replicas", scalableItems(state, [cluster])),
    ],
  };
}

/** Lists the clusters with their states. It is empty unless there are several. */
export function clusterItems(state: ClusterState): Item[] {
  return (state.playback.clusters ?? []).map(({ name }, cluster) => {
    const { text, health } = clusterStatus(state, cluster);
    const traffic = trafficOf(state, centresIn(state, cluster));
    const detail = traffic === undefined ? text : `${text}; ${traffic.text}`;
    return { selection: { kind: "cluster", name }, text: name, detail, health };
  });
}

function clusterStatus(state: ClusterState, cluster: number): Status {
  const place = { kind: "cluster", name: clusterName(state.playback, cluster) ?? "" } as const;
  const failure = clusterFailure(state, cluster);
  if (failure !== undefined) return failure;
  if (quorumAlarm(state, cluster) !== undefined) return { text: "etcd quorum lost", health: "down" };
  const own = placeStatus(
    state,
    place,
    nodesIn(state.playback, place).filter((node) => state.nodes.of(node).ready !== "absent"),
  );
  const isImpaired = state.playback.processes.some(
    (one, id) => one.cluster === cluster && processStatus(one.kind, state.processes.of(id)).health === "down",
  );
  return own.health === "ok" && isImpaired
    ? { text: "control plane processes down", health: "degraded" }
    : own;
}

function centresIn({ playback }: ClusterState, cluster: number): number[] {
  return playback.centres.flatMap((centre, id) => (centre.cluster === cluster ? id : []));
}
