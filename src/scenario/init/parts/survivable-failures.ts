/**
 * Lists the failures that the objective of a generated scenario covers.
 *
 * `--each-failure` also tries failures that no manifest can survive, such as the loss of the only region. An objective that
 * covered those would fail every application. One that covered only the loss of a zone would pass an application that a
 * failed link takes down. It therefore covers each class of failure that the topology lets a sound design survive. The
 * scenario gets failures of each of these classes too, because an objective whose class never occurs is not tested.
 *
 * For example, three zones in one region give `anyNode`, `anyCentre` and `anyLink`. Two zones do not give `anyLink`, since
 * no third zone offers another route. An isolated zone is never covered, because its clients are isolated with it.
 */
import type { FailureClass } from "../../../base/failures/failure-selectors.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { ownersOf, PodIndex } from "../../../kube/rules/pod-index.ts";
import { isWorkload, subjectOf, workloadSize } from "../../../kube/rules/workload-kinds.ts";
import type { FailureInput } from "../../schema/failures.ts";

export interface SurvivableClass {
  readonly failureClass: FailureClass;
  /** The failures that test it, besides the loss of each zone, or of each node if there is only one zone. */
  readonly failures: readonly Pick<FailureInput, "name" | "kind" | "scope">[];
  /** How many failures those stand for, once their scopes are expanded. */
  readonly targetCount: number;
}

/**
 * The smallest failures come first. The scenario of a snapshot gets no further failures, because they would more than double
 * the runs of a whole cluster. Its objective covers the zones, and the loss of a part of one still gives a WARN if it misses.
 */
export function survivableClasses(
  model: Model,
  isSnapshot: boolean,
  mainService?: string,
): SurvivableClass[] {
  return classesOfTopology(model, mainService).filter(({ failures }) => !isSnapshot || failures.length === 0);
}

function classesOfTopology(model: Model, mainService: string | undefined): SurvivableClass[] {
  const { sites, centres, racks, nodes, routing } = model.topology;
  const hasZones = centres.length > 1;
  const losses = (
    failureClass: FailureClass,
    places: readonly Pick<FailureInput, "name" | "scope">[],
  ): SurvivableClass => ({
    failureClass,
    failures: places.map(({ name, scope }) => ({ name, kind: "power", scope })),
    targetCount: places.length,
  });
  const nodesByRack = Map.groupBy(nodes, ({ rack }) => rack);
  // The loss of a rack with one node is that of the node, and a rack with all nodes leaves nothing.
  const rack = racks.find(({ id }) => {
    const count = nodesByRack.get(id)?.length ?? 0;
    return count > 1 && count < nodes.length;
  });
  // The loss of a site with one zone is that of the zone.
  const largeSites = sites.filter(({ id }) => centres.filter(({ site }) => site === id).length > 1);
  const links: SurvivableClass = {
    failureClass: "anyLink",
    failures: [{ name: "link-down", kind: "linkDown", scope: { eachLink: true } }],
    targetCount: (centres.length * (centres.length - 1)) / 2,
  };
  return [
    losses(
      "anyNode",
      hasZones ? exampleNode(model, mainService).map((scope) => ({ name: "node-lost", scope })) : [],
    ),
    ...(rack ? [losses("anyRack", [{ name: "rack-lost", scope: { rack: rack.name } }])] : []),
    ...(hasZones ? [losses("anyCentre", [])] : []),
    ...(sites.length > 1
      ? [
          losses(
            "anySite",
            largeSites.map(({ name }) => ({ name: `region-${name}-lost`, scope: { site: name } })),
          ),
        ]
      : []),
    ...(routing === undefined ? [] : [links]),
  ];
}

/**
 * Each node is lost with its zone, so one serves as an example. It is named by a workload if possible, so that the failure
 * stays valid when the user replaces the nodes. The workload of the main Service is preferred, because that gives the headline.
 */
function exampleNode({ objects, topology }: Model, mainService: string | undefined): FailureInput["scope"][] {
  const index = new PodIndex(objects);
  const backends = objects.flatMap((object) =>
    object.kind === "Service" && subjectOf(object) === mainService ? ownersOf(index.behind(object)) : [],
  );
  const workload = [...backends, ...objects]
    .filter(isWorkload)
    .find(
      (object) =>
        (object.kind === "Deployment" || object.kind === "StatefulSet") &&
        object.metadata.namespace !== "kube-system" &&
        workloadSize(object) !== 0,
    );
  if (workload !== undefined) return [{ nodeOf: subjectOf(workload) }];
  return topology.nodes.slice(0, 1).map(({ name }) => ({ node: name }));
}
