/** Keeps the nodes that are not Ready in a snapshot out of service. A simulated kubelet would make them healthy. */
import { counted } from "../../base/text-table.ts";
import type { ControlPlaneModel } from "../../cluster/model/control-plane.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Node } from "../../kube/api/nodes.ts";
import type { Topology } from "../../topology/topology.ts";
import { addAssumption } from "../assumptions.ts";
import type { ObjectContext } from "./objects.ts";

/** An ideal control plane has no kubelets, so there only the nodes' taints keep pods away. */
export function compileDownNodes(
  nodes: readonly Node[],
  topology: Topology,
  mode: ControlPlaneModel["mode"],
  { place, problems }: ObjectContext,
): Pick<Model, "downNodes"> {
  const names = new Set(nodes.flatMap(({ ready, metadata }) => (ready ? [] : [metadata.name])));
  if (names.size === 0 || mode === "ideal") return {};
  const [first] = names;
  const text = `no recovery for ${counted(names.size, "NotReady node")} (${first}${names.size > 1 ? ", …" : ""})`;
  addAssumption(place, ["workload", "manifests"], text, problems);
  return { downNodes: topology.nodes.flatMap(({ id, name }) => (names.has(name) ? [id] : [])) };
}
