/** Compiles and checks `spec.network.standby`, the centres that host a second, standby cluster. */
import type { ControlPlaneModel } from "../cluster/model/control-plane.ts";
import type { Problems } from "../kube/read/problems.ts";
import type { Topology } from "../topology/topology.ts";
import { addAssumption, DECIDING } from "./assumptions.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "./shape.ts";

/**
 * Returns the ids of the standby centres. `place` is the location of `spec.network.standby` in the scenario
 * file.
 */
export function compileStandby(
  input: readonly string[],
  { centres, nodes }: Topology,
  place: Place,
  problems: Problems,
): number[] {
  const known = centres.map(({ name }) => name);
  const ids = input.flatMap((name, index) => {
    const id = known.indexOf(name);
    if (id < 0) addUnknown(place, [index], { what: "a centre", value: name, known }, problems);
    else if (nodes.some(({ centre }) => centre === id)) {
      const message = "expected a centre without nodes, because a standby centre hosts another cluster";
      addProblem(place, [index], { message, value: name }, problems);
    }
    return id < 0 ? [] : [id];
  });
  if (ids.length === centres.length)
    addProblem(place, [], { message: "expected at least one centre that is not a standby centre" }, problems);
  if (ids.length > 0) {
    const text =
      "the standby cluster carries any load; its capacity and cost are unknown until spec.clusters describes it";
    addAssumption(place, [], text, problems, DECIDING);
  }
  return ids;
}

/**
 * Checks that no control plane component of the simulated cluster is in a standby centre. `place` points to
 * `spec`.
 */
export function checkStandby(
  standby: readonly number[],
  { centres }: Topology,
  { etcd, apiServers, controllerManager, scheduler }: ControlPlaneModel,
  place: Place,
  problems: Problems,
): void {
  const used = [
    ...[...etcd.members, ...apiServers.instances].map(({ name, centre }) => ({ name, centre })),
    ...controllerManager.instances.map((centre) => ({ name: "kube-controller-manager", centre })),
    ...scheduler.instances.map((centre) => ({ name: "kube-scheduler", centre })),
  ];
  for (const { name, centre } of used) {
    if (!standby.includes(centre)) continue;
    const message = `expected no control plane component in ${centres[centre]?.name}, because it is listed in network.standby`;
    addProblem(placeBelow(place, "controlPlane"), [], { message, value: name }, problems);
  }
}
