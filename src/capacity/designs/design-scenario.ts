/** Builds the scenario of a design. It has the user's workload, and the design's nodes, clusters, stores and runbooks. */

import { formatDuration, MINUTE } from "../../base/units/time.js";
import type { Model } from "../../cluster/model/model.js";
import { compileAndValidate } from "../../experiments/input/open-scenario.js";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.js";
import { STANDALONE } from "../../scenario/applications/single-stores.js";
import {
  clustersPerCentre,
  equalWeights,
  globalServicesOf,
  type PlacedReplicas,
  running,
  storesIn,
  WARM_FRACTION,
} from "../../scenario/cluster-layouts.js";
import { ETCD_DEFAULTS } from "../../scenario/defaults.js";
import { fullReference } from "../../scenario/scalars.js";
import type { ActorInput, StepInput } from "../../scenario/schema/actors.js";
import type { ClusterInput } from "../../scenario/schema/clusters.js";
import type { Scenario, ScenarioSpec } from "../../scenario/schema/scenario.js";
import type { OverrideInput } from "../../scenario/schema/workload.js";
import type { LocatedPool } from "../pools.js";
import { lossUs, withCounts, withScenario } from "../variant.js";
import { type DesignBasis, withPools } from "./basis.js";
import { type Design, type DesignNodes, hasOneCluster, isBuiltLater } from "./design.js";
import { withRequirements } from "./design-requirements.js";
import { withFixes } from "./fixes.js";
import { type Goal, recoversHome } from "./goal.js";
import { acrossClustersOf, movedPrimary, replicationOf } from "./replication.js";
import { actorsOf, runbooksOf, standbyName } from "./runbooks.js";
import { isRecoveryRunbook } from "./times.js";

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
  const isPlaced = (of: string): boolean =>
    design.stores.some(({ store, centres }) => centres && store.of === fullReference(of));
  const overrides = [
    ...(workload.overrides ?? []).map((one) => (isPlaced(one.of) ? { ...one, centres: undefined } : one)),
    ...storeOverrides(design),
  ];
  const designed = {
    ...withPools({ ...spec, topology }, poolsOfDesign(design, basis)),
    controlPlane: controlPlaneOf(design, basis),
    clusters: clustersOf(design, basis, goal),
    network: networkOf(design, basis),
    workload: { ...workload, overrides: overrides.length > 0 ? overrides : undefined },
    applications: applicationsOf(design, basis),
    storage: storageOf(basis),
    data: dataOf(design, basis),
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

function storeOverrides(design: Design): OverrideInput[] {
  return design.stores.flatMap(({ store, centres, replicas }) => {
    const own = {
      ...(replicas !== store.replicas && { replicas }),
      ...(centres && hasOneCluster(design) && { centres: [...centres] }),
    };
    return Object.keys(own).length === 0 ? [] : { of: store.of, ...own };
  });
}

function clustersOf(design: Design, basis: DesignBasis, goal: Goal): ClusterInput[] | undefined {
  const { layout, etcd, stores } = design;
  const { home, remote, homeSite, model } = basis;
  if (hasOneCluster(design)) return undefined;
  const placed = stores.flatMap((choice): PlacedReplicas | [] => {
    const { store, centres, replicas } = choice;
    const standbyReplicas = acrossClustersOf(choice, design, basis)?.standbyReplicas ?? replicas;
    return centres === undefined ? [] : { of: store.of, centres, replicas, standbyReplicas };
  });
  if (layout === "clusterPerCentre") {
    // The remote clusters carry the load when the home site is lost.
    const ofHomeSite = recoversHome(basis, goal) ? goal.capacity / remote.length : 0;
    return clustersPerCentre([...home, ...remote], placed, (name) =>
      remote.includes(name) ? ofHomeSite : 0,
    );
  }
  const kinds = new Set(model.objects.filter(isScalable).map((one) => `${subjectOf(one).split("/")[0]}/*`));
  const fraction = layout === "coldStandby" ? 0 : layout === "warmStandby" ? WARM_FRACTION : goal.capacity;
  return [
    {
      name: homeSite,
      centres: [homeSite],
      ...(etcd && { controlPlane: { etcd: { members: etcd } } }),
      ...storesIn(placed),
    },
    {
      name: standbyName(basis),
      centres: [...remote],
      ...(layout === "backups"
        ? { replicas: Object.fromEntries([...kinds].map((kind) => [kind, 0])) }
        : running(fraction)),
      ...(isBuiltLater(design) && { controlPlane: { price: 0 } }),
      ...storesIn(placed, remote),
    },
  ];
}

/** Global DNS can send users to every centre that has nodes. With a standby, it prefers the home site. */
function networkOf(design: Design, basis: DesignBasis): ScenarioSpec["network"] {
  const { opened, homeSite, stores, model } = basis;
  const { standby, globalServices, entryPoints, ...network } = opened.parsed.scenario.spec.network ?? {};
  const isPlace = (name: string): boolean =>
    [...model.topology.sites, ...model.topology.centres].some((one) => one.name === name);
  const isAtHome = design.layout === "homeOnly" || design.layout === "witness";
  const hasDns = entryPoints?.some(({ kind }) => kind === "dns") === true;
  // Without any entry point, the users of one cluster move to another centre by themselves.
  const needsDns =
    !hasDns && (!hasOneCluster(design) || (design.layout === "stretched" && entryPoints !== undefined));
  // Users must not return to a site whose stores are fenced.
  const added = {
    name: "global-dns",
    kind: "dns",
    ...(basis.times.decide !== undefined && { failback: "manual" as const }),
  } as const;
  const all = [...(needsDns ? [added] : []), ...(entryPoints ?? [])];
  const entries = all.map((entry): (typeof all)[number] => {
    if (entry.kind !== "dns") return entry;
    const {
      in: _,
      prefer,
      weights,
      ...dns
    } = { in: undefined, prefer: undefined, weights: undefined, ...entry };
    if (isAtHome) return { ...dns, in: [homeSite] };
    if (design.layout === "clusterPerCentre")
      return { ...dns, weights: equalWeights(model.topology.centres.map(({ name }) => name)) };
    if (!hasOneCluster(design)) return { ...dns, prefer: [homeSite] };
    return {
      ...dns,
      ...(prefer?.every(isPlace) && { prefer }),
      ...(weights && Object.keys(weights).every(isPlace) && { weights }),
    };
  });
  return {
    ...network,
    ...(entries.length > 0 && { entryPoints: entries }),
    ...(design.layout === "clusterPerCentre" &&
      globalServicesOf(stores.map(({ application }) => application))),
  };
}

/** Only a rule lets a database with one pod have a standby cluster, to which it is restored. */
export function applicationsToPlace(
  design: Design,
  { opened, stores }: DesignBasis,
): ScenarioSpec["applications"] {
  const { applications } = opened.parsed.scenario.spec;
  const rules = stores.flatMap(({ of, isStandalone }) => (isStandalone ? { of, ...STANDALONE.rule } : []));
  return rules.length === 0 || design.layout === "today" || hasOneCluster(design)
    ? applications
    : { ...applications, rules: [...(applications?.rules ?? []), ...rules] };
}

/** A rule without a profile changes only the settings that it names. */
function applicationsOf(design: Design, basis: DesignBasis): ScenarioSpec["applications"] {
  const applications = applicationsToPlace(design, basis);
  const rules = design.stores.flatMap((choice) => {
    const { of } = choice.store;
    const { setting } = replicationOf(choice, design, basis);
    const primaryIn = movedPrimary(choice, design, basis);
    const own = { ...(setting && { replication: setting }), ...(primaryIn && { primaryIn }) };
    return Object.keys(own).length === 0 ? [] : { of, ...own };
  });
  return rules.length === 0
    ? applications
    : { ...applications, rules: [...(applications?.rules ?? []), ...rules] };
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

function dataOf(design: Design, basis: DesignBasis): ScenarioSpec["data"] {
  const items = [...(basis.opened.parsed.scenario.spec.data ?? [])];
  const isItemOf = (of: string, { application }: DesignBasis["stores"][number]): boolean =>
    application.members.some(({ workload }) => workload === fullReference(of));
  const missing = design.stores.filter(({ store }) => !items.some(({ of }) => isItemOf(of, store)));
  return [...items, ...missing.map(({ store }): (typeof items)[number] => ({ of: store.of }))].flatMap(
    ({ acrossClusters: today, ...item }) => {
      const choice = design.stores.find(({ store }) => isItemOf(item.of, store));
      const across = choice && acrossClustersOf(choice, design, basis);
      if (across !== undefined) {
        const { mode, promoteAfter } = across;
        return {
          ...item,
          acrossClusters: { mode, promoteAfter, lag: mode === "none" ? undefined : today?.lag },
        };
      }
      if (today?.mode === "independent" && !hasOneCluster(design)) return { ...item, acrossClusters: today };
      return Object.keys(item).length > 1 ? item : [];
    },
  );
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
