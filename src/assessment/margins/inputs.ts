/** The table of the inputs that have a margin: when each takes part in an outage, and how to make it worse. */

import type { AssumptionCondition } from "../../base/assumption.js";
import type { CauseKindName } from "../../base/metrics/cause-kinds.js";
import type { CAPACITY_STAGES } from "../../base/metrics/recovery-breakdown.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { ApplicationModel } from "../../cluster/applications/rules/model.js";
import { storeRulesOf } from "../../cluster/applications/rules/places.js";
import { clustersOf } from "../../cluster/model/clusters.js";
import type { Model, ScenarioModel } from "../../cluster/model/model.js";
import { usesEntryFailover } from "../../cluster/model/network.js";
import { gracePeriodsOf } from "../../cluster/results/grace-periods.js";
import { mean } from "../../engine/variates.js";
import type { OutageStage } from "../../outages/diagnosis/stages.js";
import { firstFailureUs } from "../../outages/recovery-time.js";
import { placeholderPath } from "../../scenario/assumptions.js";
import { fractionOf, fullReference } from "../../scenario/scalars.js";
import type { ScenarioSpec } from "../../scenario/schema/scenario.js";
import * as changes from "./changes.js";
import type { MarginOutage } from "./outage.js";
import type { InputValue } from "./types.js";

export interface MarginInputRow extends InputValue {
  tookPart(outage: MarginOutage): boolean;
  /** The value at which the outage would be longer by `spareSeconds`. By default, they add to `value`. */
  estimate?(outage: MarginOutage, spareSeconds: number): number;
  /** Returns false only if the run never read the input, so that it need not be repeated. */
  canAffect?(run: CompactRun): boolean;
  /** The highest value to try. By default, it follows from the estimate. */
  readonly max?: number;
  /** Set if the input can only be a multiple of this. */
  readonly step?: number;
  /** The time to which the input adds, if `value` is only the addition. */
  readonly offset?: number;
  /** It is applied to the scenario, and to each of its clusters. */
  inModel?(model: Model, value: number): Model;
  inSpec?(spec: ScenarioSpec, value: number): ScenarioSpec;
}

export interface MarginSources extends Pick<ScenarioModel, "model" | "assumptions"> {
  readonly spec: ScenarioSpec;
  /** One for each run that the objective covers. */
  readonly outages: readonly MarginOutage[];
}

const TABLE: readonly ((sources: MarginSources) => MarginInputRow[])[] = [
  people,
  podStart,
  nodeStart,
  nodeDetection,
  storeDetection,
  storeFailover,
  entryDetection,
  rerouting,
  lag,
  backups,
  load,
];

/** Returns the inputs that took part in any of the outages. */
export function inputsOf(sources: MarginSources): MarginInputRow[] {
  const { spec } = sources;
  const guessed = (spec.assumptions ?? []).flatMap(({ field, placeholder }) => {
    if (field === undefined || placeholder === undefined) return field ?? [];
    // One input can stand for several fields, such as the times of all actors.
    return placeholderPath(spec, field, placeholder)
      ? field
          .replace(/^(actors|workload\.load|topology\.routing)[.[].*/, "$1")
          .replace(/\[ttl\]\.check\..*/, "[].check")
      : [];
  });
  return TABLE.flatMap((row) => row(sources))
    .filter((input) => sources.outages.some(input.tookPart))
    .map((input) =>
      guessed.some((field) => input.field === field || input.field.startsWith(`${field}[]`))
        ? { ...input, isAssumed: true }
        : input,
    );
}

function people(sources: MarginSources): MarginInputRow[] {
  const spans = sources.outages.flatMap(({ run }) => run.failures).flatMap(({ users = [] }) => users);
  const responders = new Set(spans.flatMap(({ runbook }) => runbook ?? []));
  // The steps of the way back follow the outage, and are left out.
  const secondsIn = ({ run, seconds }: MarginOutage): number => {
    const fromUs = firstFailureUs(run);
    const spentUs = (run.runbooks ?? []).map(({ sinceUs, steps }) => {
      const last = steps.findLast(({ actedUs = Infinity }) => actedUs <= fromUs + (seconds + 1) * SECOND);
      return (last?.actedUs ?? 0) - Math.max(fromUs, sinceUs);
    });
    return Math.max(0, ...spentUs) / SECOND;
  };
  return [
    {
      ...general("people", "actors", "factor", 1),
      tookPart: (outage) =>
        secondsIn(outage) > 0 || hasStage(outage, "triggered", "reacted", "step", "shifted"),
      estimate: (outage, spare) => 1 + spare / (secondsIn(outage) || outage.seconds),
      canAffect: ({ runbooks }) => runbooks !== undefined,
      inModel: (model, factor) => changes.withSlowerPeople(model, factor, responders, startUs(sources)),
    },
  ];
}

function podStart(sources: MarginSources): MarginInputRow[] {
  const tookPart = (outage: MarginOutage): boolean =>
    hasStage(outage, "podsReady", "serving", "started", "ready", "primary") ||
    hasCause(outage, "starting", "noReadinessProbe");
  const workloads = sources.outages
    .filter(tookPart)
    .flatMap(({ causes, run }) =>
      causes.length > 0 ? causes.map(({ object }) => object) : run.failures.map((row) => row.workload),
    );
  const { kubelet } = sources.model;
  const startsUs = [...new Set(workloads)].map((of) => {
    const { start, readyUs } = kubelet.timings?.get(of) ?? { start: kubelet.start };
    const parts = [start.sandboxUs, start.imagePullUs, start.containerUs, readyUs ?? start.readinessUs];
    return parts.reduce((sum, part) => sum + mean(part), 0);
  });
  const fromUs = startUs(sources);
  return [
    {
      ...time("podStart", "workload.timings", 0, (model, us) => changes.withSlowerPods(model, us, fromUs)),
      isAssumed: workloads.some((of) => isDefault(sources, "podStart", of)),
      offset: Math.max(0, ...startsUs) / SECOND,
      tookPart,
    },
  ];
}

function nodeStart(sources: MarginSources): MarginInputRow[] {
  const { model, spec } = sources;
  const provisioningUs = clustersOf(model).flatMap(
    (one) => one.model.autoscaling?.nodes?.provisioningUs ?? [],
  );
  const deliveriesUs = model.actors.flatMap(({ steps }) =>
    steps.flatMap(({ kind, takesUs }) => (kind === "addNodes" ? (takesUs ?? []) : [])),
  );
  const isAboutPods = ({ services, stages }: MarginOutage): boolean => services.length + stages.length > 0;
  const isDelivered = (outage: MarginOutage): boolean =>
    isAboutPods(outage) && hasStep(outage.run, "addNodes");
  const isLaunched = (outage: MarginOutage): boolean =>
    isAboutPods(outage) &&
    provisioningUs.length > 0 &&
    !isDelivered(outage) &&
    (outage.run.conditions ?? []).some(({ condition }) => condition === "nodesAdded");
  const isRepaired = (outage: MarginOutage): boolean =>
    hasStage(outage, "restarted", "terminated", "clusterUp");
  return [
    {
      ...time(
        "nodeStart",
        "autoscaling.nodes.provisioning",
        Math.max(0, ...provisioningUs.map(mean)),
        changes.withProvisioning,
      ),
      isAssumed: [spec, ...(spec.clusters ?? [])].every(
        (one) => one.autoscaling?.nodes?.provisioning === undefined,
      ),
      tookPart: (outage) =>
        hasStage(outage, "launched") || (isLaunched(outage) && hasStage(outage, "scheduled", "load")),
    },
    {
      ...time(
        "nodeStart",
        "actors[].do[].duration",
        Math.max(0, ...deliveriesUs.map(mean)),
        changes.withDelivery,
      ),
      tookPart: isDelivered,
      canAffect: (run) => hasStep(run, "addNodes"),
    },
    {
      ...time("nodeBoot", "kubelet.boot", mean(model.kubelet.bootUs), changes.withBoot),
      isAssumed: spec.kubelet?.boot === undefined,
      tookPart: (outage) =>
        isRepaired(outage) || (hasStage(outage, "repaired") && hasStage(outage, "podsReady")),
    },
    {
      ...general("newNodes", "providerOutage", "flag", 0),
      isAssumed: model.providerOutage === undefined,
      max: 1,
      tookPart: (outage) => isLaunched(outage) || isDelivered(outage) || hasStage(outage, "terminated"),
      estimate: () => 1,
      inModel: (one) => changes.withoutProvider(one, startUs(sources)),
    },
  ];
}

function nodeDetection(sources: MarginSources): MarginInputRow[] {
  const field = "controlPlane.controllerManager.nodeMonitorGracePeriod";
  return [
    {
      ...time("nodeDetection", field, Math.max(...gracePeriodsOf(sources.model)), changes.withGracePeriod),
      isAssumed: isDefault(sources, "nodeDetection"),
      tookPart: (outage) => hasStage(outage, "noticed") || hasCause(outage, "nodeFailure", "allReplicasLost"),
    },
  ];
}

function storeDetection({ model }: MarginSources): MarginInputRow[] {
  return (model.applications ?? [])
    .filter(({ serves, election }) => serves !== "primary" || election !== "none")
    .map((store) => ({
      ...time("storeDetection", `${fieldOf(store)}.detection`, mean(store.detectionUs), (one, us) =>
        changes.withDetection(one, store.name, us),
      ),
      of: store.name,
      isAssumed: store.hasDefaultDetection === true,
      canAffect: (run) =>
        !losesOneNode(model, run) ||
        run.failures.some(({ workload, capacity }) => capacity?.lostPods && isMember(store, workload)) ||
        (run.conditions ?? []).some(({ of }) => isMember(store, of)),
      // A primary that is cut off accepts writes until it notices that, or is replaced.
      tookPart: (outage) =>
        isCause(store, outage) ||
        (outage.losses.has(store.name) &&
          outage.run.metrics.some(
            ({ metric, of, value }) => metric === "writesStranded" && of === store.name && value > 0,
          )),
    }));
}

function storeFailover(sources: MarginSources): MarginInputRow[] {
  return storeRulesOf(sources.model).flatMap((store): MarginInputRow | [] => {
    const ownUs = mean(store.detectionUs) + mean(store.promotionUs);
    if (!store.isPlaced || ownUs === 0) return [];
    return {
      ...time("storeFailover", `${fieldOf(store)}.failover`, ownUs, (one, us) =>
        changes.withSlowerFailover(one, store.name, us / ownUs),
      ),
      of: store.name,
      isAssumed: writtenStore(sources, store.name)?.failover === undefined,
      tookPart: (outage) => isCause(store, outage),
    };
  });
}

function entryDetection(sources: MarginSources): MarginInputRow[] {
  const { entryPoints = [], entryFailoverUs } = sources.model.network;
  const movedUsers = (outage: MarginOutage): boolean =>
    hasStage(outage, "clients", "name") || hasCause(outage, "entryFailover");
  if (usesEntryFailover(sources.model.network)) {
    const input = time(
      "entryDetection",
      "network.entryFailover",
      mean(entryFailoverUs),
      changes.withEntryFailover,
    );
    return [{ ...input, isAssumed: isDefault(sources, "entryFailover"), tookPart: movedUsers }];
  }
  return entryPoints.flatMap((entry): MarginInputRow[] => {
    const [of, ownUs] = [`entryPoint/${entry.name}`, changes.detectingUs(entry)];
    if (ownUs === 0) return [];
    const written = sources.spec.network?.entryPoints?.find(({ name }) => name === entry.name) ?? {};
    const tookPart = (outage: MarginOutage): boolean =>
      outage.causes.some(({ object }) => object === of) ||
      (entry.kind === "dns" ? movedUsers(outage) : hasStage(outage, "door", "balancer"));
    const timer = (
      kind: MarginInputRow["input"],
      key: string,
      us: Micros,
      change: typeof changes.detectingIn,
    ): MarginInputRow => ({
      ...time(kind, `network.entryPoints[].${key}`, us, (model, newUs) =>
        changes.withEntryPoint(model, entry.name, (one) => change(one, newUs)),
      ),
      of,
      isAssumed: !(key in written),
      tookPart,
    });
    const key =
      entry.kind === "vrrp" ? "advert" : entry.kind !== "bgp" ? "check" : entry.bfd ? "bfd" : "hold";
    const checks = timer("entryDetection", key, ownUs, changes.detectingIn);
    if (entry.kind !== "dns") return [checks];
    const ttl = timer("dnsTtl", "ttl", entry.ttlUs, (one, ttlUs) =>
      one.kind === "dns" ? { ...one, ttlUs } : one,
    );
    const checksOnlyCentres = entry.checkedService === undefined && entryPoints.length === 1;
    const canAffect = (run: CompactRun): boolean => !checksOnlyCentres || !losesOneNode(sources.model, run);
    return [
      { ...checks, canAffect, step: entry.check.everyUs / SECOND },
      { ...ttl, canAffect },
    ];
  });
}

function rerouting({ model }: MarginSources): MarginInputRow[] {
  const { routing } = model.topology;
  if (routing === undefined) return [];
  const input = time("rerouting", "topology.routing", changes.reroutingUs(routing), changes.withRerouting);
  return [
    {
      ...input,
      tookPart: (outage) => hasStage(outage, "rerouted"),
      canAffect: (run) => !losesOneNode(model, run),
    },
  ];
}

const ACROSS_CLUSTERS = "data[].acrossClusters.lag";

function lag(sources: MarginSources): MarginInputRow[] {
  const { model, outages } = sources;
  const ofStore = (of: string, lags: readonly (readonly [field: string, us: Micros])[]): MarginInputRow[] => {
    const lostUs = outages.reduce((max, { losses }) => Math.max(max, losses.get(of) ?? 0), 0) * SECOND;
    const [nearest] = lags.toSorted(([, a], [, b]) => Math.abs(a - lostUs) - Math.abs(b - lostUs));
    if (nearest === undefined) return [];
    const [field, lagUs] = nearest;
    const store = model.applications?.find(({ name }) => name === of);
    // Patroni promotes no asynchronous replica that is too many bytes behind.
    const limitsFailover =
      store?.lock && store.writeBytes !== undefined && store.replication.confirmations === 0;
    return [
      {
        ...time("lag", field, lagUs, (one, us) => changes.withLag(one, of, us)),
        of,
        isAssumed: isLagAssumed(sources, of, field),
        tookPart: (outage) =>
          (outage.losses.has(of) && !hasStep(outage.run, "restoreData", of)) ||
          (limitsFailover === true && isCause(store, outage)),
      },
    ];
  };
  return [
    ...storeRulesOf(model).flatMap((store) => {
      const { name, serves, partitions, replication, acrossClusters, isPlaced } = store;
      const own = [`${fieldOf(store)}.replication.lag`, replication.lagUs] as const;
      const standby = isPlaced ? `${fieldOf(store)}.standby.lag` : ACROSS_CLUSTERS;
      return ofStore(name, [
        ...(acrossClusters ? [[standby, acrossClusters.lagUs] as const] : []),
        ...(serves === "quorum" || partitions ? [] : [own]),
      ]);
    }),
    ...(model.data ?? []).flatMap(({ of, source }) => {
      const copies = source?.copies.filter(({ mode }) => mode === "async") ?? [];
      return ofStore(
        of,
        copies.map(({ lagUs }) => ["data[].copies[].lag", lagUs]),
      );
    }),
  ];
}

function isLagAssumed(sources: MarginSources, of: string, field: string): boolean {
  if (field === ACROSS_CLUSTERS)
    return sources.spec.data?.find((one) => fullReference(one.of) === of)?.acrossClusters?.lag === undefined;
  const placed = writtenStore(sources, of);
  if (placed === undefined) return isDefault(sources, "dataLoss", of);
  return field.endsWith("replication.lag") && placed.replication?.lag === undefined;
}

function backups({ model }: MarginSources): MarginInputRow[] {
  return storeRulesOf(model).flatMap(({ name: of, recovery }): MarginInputRow[] => {
    if (recovery?.backup === undefined) return [];
    const canAffect = (run: CompactRun): boolean => hasStep(run, "restoreData");
    const wasRestored = ({ run }: MarginOutage): boolean => hasStep(run, "restoreData", of);
    return [
      {
        ...time("restore", "data[].backup.restore", recovery.backup.restoreUs, (one, restoreUs) =>
          changes.withBackup(one, of, { restoreUs }),
        ),
        of,
        canAffect,
        tookPart: (outage) => wasRestored(outage) && outage.causes.length > 0,
      },
      {
        ...time("backupInterval", "data[].backup.every", recovery.backup.everyUs, (one, everyUs) =>
          changes.withBackup(one, of, { everyUs }),
        ),
        of,
        tookPart: (outage) => wasRestored(outage) && outage.losses.has(of),
      },
    ];
  });
}

/** A scenario whose objectives hold at this multiple of its load is not limited by it. */
const LOAD_FACTOR_MAX = 4;

function load({ spec }: MarginSources): MarginInputRow[] {
  const entries = spec.workload?.load ?? [];
  const tookPart = ({ services }: MarginOutage): boolean => services.length > 0;
  const levels = new Set(entries.flatMap(({ busy }) => (busy === undefined ? [] : fractionOf(busy))));
  // No single level describes pods whose loads differ.
  if (levels.size > 1 || entries.some(({ cpu }) => cpu !== undefined)) {
    const traffic = general("traffic", "workload.traffic", "factor", 1);
    const estimate = (outage: MarginOutage): number => 1 + survivingFraction(outage);
    return [{ ...traffic, max: LOAD_FACTOR_MAX, tookPart, estimate, inModel: changes.withMoreTraffic }];
  }
  const [stated] = levels;
  const inSpec = (one: ScenarioSpec, value: number): ScenarioSpec => {
    const busy = `${(100 * value).toFixed(1)}%`;
    const changed = entries.map((entry) => (entry.busy === undefined ? entry : { ...entry, busy }));
    return {
      ...one,
      workload: { ...one.workload, load: stated === undefined ? [{ busy }, ...entries] : changed },
    };
  };
  return [
    {
      ...general("busy", "workload.load", "share", stated ?? 0),
      isAssumed: stated === undefined,
      max: Math.max(1, LOAD_FACTOR_MAX * (stated ?? 0)),
      tookPart,
      estimate: survivingFraction,
      inSpec,
    },
  ];
}

/** The fraction of the pods that the failures left, which is how busy they may be if nothing replaces the others. */
function survivingFraction({ run }: MarginOutage): number {
  const before = run.facts?.workloadPods?.reduce((sum, { countBefore }) => sum + countBefore, 0) ?? 0;
  const lost = run.failures.reduce((sum, { capacity }) => sum + (capacity?.lostPods ?? 0), 0);
  return lost < before ? 1 - lost / before : 1;
}

function general(
  input: MarginInputRow["input"],
  field: string,
  unit: MarginInputRow["unit"],
  value: number,
): InputValue {
  return { input, of: "cluster", field, unit, value, isAssumed: false };
}

function time(
  input: MarginInputRow["input"],
  field: string,
  valueUs: Micros,
  change: (model: Model, us: Micros) => Model,
): Omit<MarginInputRow, "tookPart"> {
  return {
    ...general(input, field, "s", Math.round(valueUs) / SECOND),
    inModel: (model, seconds) => change(model, Math.round(seconds * SECOND)),
  };
}

function fieldOf({ name, isPlaced }: ApplicationModel): string {
  if (!isPlaced) return "applications.rules[]";
  return name.startsWith("external/") ? "external[]" : "storage[]";
}

function writtenStore({ spec }: MarginSources, of: string) {
  return (
    spec.external?.find(({ name }) => of === `external/${name}`) ??
    spec.storage?.find((one) => of === `storageclass/${one.class}`)
  );
}

function isDefault(
  { assumptions = [] }: MarginSources,
  what: AssumptionCondition["decides"],
  of = "",
): boolean {
  return assumptions.some(
    ({ condition }) => condition?.decides === what && (condition.workloads?.includes(of) ?? true),
  );
}

function startUs({ outages }: MarginSources): Micros {
  return outages.reduce((min, { run }) => Math.min(min, firstFailureUs(run)), Infinity);
}

/** Whether nothing happened but the loss of one node, which affects no link, and leaves its centre in service. */
function losesOneNode(model: Model, { failures, unfelt = [], runbooks }: CompactRun): boolean {
  const [name, ...others] = new Set([...failures, ...unfelt].map(({ failure }) => failure));
  const { kind, targets: [target, second] = [] } = model.failures.find((one) => one.name === name) ?? {};
  if (
    runbooks ||
    others.length + model.rollouts.length > 0 ||
    kind !== "power" ||
    target?.kind !== "node" ||
    second
  )
    return false;
  const centres = groupedBy(
    model.topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined),
    ({ centre }) => centre,
  );
  return [...centres.values()].every(({ length }) => length > 1);
}

function isMember({ members }: ApplicationModel, of: string): boolean {
  return members.some(({ workload }) => workload === of);
}

function isCause(store: ApplicationModel, { causes }: MarginOutage): boolean {
  return causes.some(
    ({ kind, object }) =>
      isMember(store, object) || (kind === "storageDown" && store.name.startsWith("storageclass/")),
  );
}

function hasStage(
  { stages }: MarginOutage,
  ...names: (OutageStage | keyof typeof CAPACITY_STAGES)[]
): boolean {
  return stages.some(({ stage, durationUs }) => durationUs > 0 && names.some((name) => name === stage));
}

function hasCause({ causes }: MarginOutage, ...kinds: CauseKindName[]): boolean {
  return causes.some(({ kind }) => kinds.includes(kind));
}

function hasStep({ runbooks = [] }: CompactRun, kind: string, store?: string): boolean {
  return runbooks.some(({ steps }) =>
    steps.some((step) => step.kind === kind && (store?.endsWith(step.of ?? "") ?? true)),
  );
}
