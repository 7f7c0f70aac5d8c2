/** Builds the scenario that a plan tries. It has the user's workload, the fields from the generator of designs, and the plan's nodes. */

import { formatDuration, MINUTE } from "../../base/units/time.ts";
import type { Model } from "../../cluster/model/model.ts";
import { compileAndValidate } from "../../experiments/input/open-scenario.ts";
import { ETCD_DEFAULTS } from "../../scenario/defaults.ts";
import { hasOneCluster, isBuiltLater } from "../../scenario/designs/arrangement.ts";
import { designClusters, standbyName } from "../../scenario/designs/clusters.ts";
import {
  designApplications,
  designData,
  designNetwork,
  designOverrides,
} from "../../scenario/designs/fields.ts";
import { actorsOf, runbooksOf } from "../../scenario/designs/runbooks.ts";
import { isRecoveryRunbook } from "../../scenario/designs/times.ts";
import type { ActorInput, StepInput } from "../../scenario/schema/actors.ts";
import type { Scenario, ScenarioSpec } from "../../scenario/schema/scenario.ts";
import type { LocatedPool } from "../pools.ts";
import { lossUs, withCounts, withScenario } from "../variant.ts";
import { type DesignBasis, withPools } from "./basis.ts";
import type { Design, DesignNodes } from "./design.ts";
import { withRequirements } from "./design-requirements.ts";
import { withFixes } from "./fixes.ts";
import type { Goal } from "./goal.ts";

/** The scenario has no failures, and the shortest horizon, which the trials extend. */
export function scenarioOf(design: Design, nodes: DesignNodes, basis: DesignBasis, given: Goal): Scenario {
  const goal = { ...given, capacity: nodes.capacity ?? given.capacity };
  const { fixes, ...plain } = design;
  const { scenario } = basis.opened.parsed;
  if (fixes) {
    const { files } = withFixes(scenarioOf(plain, nodes, basis, goal), fixes, basis);
    return { ...scenario, spec: files.field([]) as ScenarioSpec };
  }
  const { replications, ...own } = scenario.spec;
  const spec = {
    ...own,
    horizon: formatDuration(lossUs(basis.model) + MINUTE),
    failures: [],
    objectives: [...goal.inputs],
    // A manual action at a fixed time belongs to the failures of the file.
    actors: own.actors?.filter(({ at }) => at === undefined),
  };
  if (design.layout === "today") return { ...scenario, spec: withRequirements(spec, basis, goal) };
  const { placement, ...workload } = spec.workload ?? {};
  const { joining, ...topology } = spec.topology ?? {};
  const designed = {
    ...withPools({ ...spec, topology }, poolsOfDesign(design, basis)),
    controlPlane: controlPlaneOf(design, basis),
    clusters: designClusters(design, basis, goal),
    network: designNetwork(design, basis),
    workload: { ...workload, overrides: designOverrides(design, basis) },
    applications: designApplications(design, basis),
    storage: storageOf(basis),
    data: designData(design, basis),
    actors: [
      ...(spec.actors ?? []).flatMap((actor) => keptActor(actor, design, basis)),
      ...actorsOf(design, runbooksOf(design, basis, goal), addNodesSteps(design, nodes, basis), basis),
    ],
    plan: { allowPending: spec.plan?.allowPending, allowPendingIfEvicted: spec.plan?.allowPendingIfEvicted },
  };
  const counts = poolsOfDesign(design, basis).map(({ name }) => [name, nodes.standing[name] ?? 0]);
  return withCounts(
    { ...scenario, spec: withRequirements(designed, basis, goal) },
    Object.fromEntries(counts),
  );
}

export async function modelOfDesign(scenario: Scenario, { opened }: DesignBasis): Promise<Model> {
  return (await compileAndValidate(withScenario(opened, scenario))).compiled.model;
}

export function poolsOfDesign(
  { layout }: Pick<Design, "layout">,
  { pools, home }: DesignBasis,
): readonly LocatedPool[] {
  return layout === "homeOnly" || layout === "witness"
    ? pools.filter(({ zone }) => home.includes(zone))
    : pools;
}

/** The number of control plane machines that the design pays for, or of managed control planes. */
export function controlPlanes(design: Design, { hasEtcd, home, remote }: DesignBasis): number {
  const others =
    design.layout === "clusterPerCentre"
      ? home.length + remote.length - 1
      : Number(!hasOneCluster(design) && !isBuiltLater(design));
  const perCluster = hasEtcd ? ETCD_DEFAULTS.membersCount : 1;
  const primary = design.etcd
    ? Object.values(design.etcd).reduce((sum, members) => sum + members, 0)
    : perCluster;
  return primary + others * perCluster;
}

/** The control plane gets machines of its own, so everything that names today's machines is left out. */
function controlPlaneOf(
  design: Design,
  { opened, controlPlanePrice: price, hasEtcd }: DesignBasis,
): ScenarioSpec["controlPlane"] {
  const { controlPlane, clusters } = opened.parsed.scenario.spec;
  const { nodes, apiServers, etcd, controllerManager, scheduler, ...settings } = {
    ...controlPlane,
    ...clusters?.[0]?.controlPlane,
  };
  const members = hasOneCluster(design) ? design.etcd : undefined;
  const placed = hasEtcd && (etcd !== undefined || members !== undefined);
  return {
    ...settings,
    price,
    etcd: placed ? { ...etcd, nodes: undefined, learners: undefined, members } : etcd,
    controllerManager: controllerManager && { ...controllerManager, instances: undefined },
    scheduler: scheduler && { ...scheduler, instances: undefined },
  };
}

/** With an entry for each replicated class, a design in which its replicas have no known places is invalid. */
function storageOf({ opened, model }: DesignBasis): ScenarioSpec["storage"] {
  const { storage = [] } = opened.parsed.scenario.spec;
  const added = [...new Set(model.storage?.map(({ className }) => className))]
    .filter((name) => storage.every((one) => one.class !== name))
    .map((name) => {
      const namesZones = model.objects.some(
        (one) => one.kind === "StorageClass" && one.metadata.name === name && one.replicas,
      );
      const ids = model.placedStores?.find((one) => one.name === `storageclass/${name}`)?.centres;
      if (namesZones || ids === undefined) return { class: name };
      // A Ceph pool stays in today's centres, although its class names none.
      return {
        class: name,
        centres: model.topology.centres.flatMap((one) => (ids.includes(one.id) ? one.name : [])),
      };
    });
  return storage.length + added.length > 0 ? [...storage, ...added] : undefined;
}

/** The user's other operators, such as one who taints a failed node, stay. They work on the primary cluster. */
function keptActor(actor: ActorInput, design: Design, { homeSite, home }: DesignBasis): ActorInput | [] {
  const usesEtcd = actor.do.some(
    (step) => step.forceNewCluster ?? step.restore ?? step.addMember ?? step.promote,
  );
  if (isRecoveryRunbook(actor) || usesEtcd) return [];
  const cluster = hasOneCluster(design)
    ? undefined
    : design.layout === "clusterPerCentre"
      ? home[0]
      : homeSite;
  return { ...actor, cluster, do: actor.do.map(({ cluster: _, ...step }) => step) };
}

/** All nodes arrive together. */
function addNodesSteps(design: Design, { added }: DesignNodes, basis: DesignBasis): StepInput[] {
  const wanted = Object.entries(added).filter(([, count]) => count > 0);
  return wanted.map(([like, count], index) => ({
    addNodes: { like, count, name: `${like.split("/")[1]}-added` },
    ...(!hasOneCluster(design) && { cluster: standbyName(basis) }),
    duration: index === 0 ? basis.times.addNodes : "0s",
  }));
}
