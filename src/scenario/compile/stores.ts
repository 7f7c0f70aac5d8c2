/** Finds the data that a second cluster does not have, although it runs the same workloads. */
import { isPlacedStore, qualifiedName, withNamespace } from "../../base/metrics/subject.ts";
import { everyTime } from "../../cluster/discovery/rules/call-mix.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { StandbyGap } from "../../cluster/model/network.ts";
import { workloadsBehind } from "../../cluster/model/request-rates.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { dataStoreKind } from "../applications/data-stores.ts";
import { addAssumption, DECIDING, KEY } from "../assumptions.ts";
import { fullReference } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem } from "../shape.ts";
import { ownerOf } from "./data-steps.ts";
import type { ObjectContext } from "./objects.ts";

/** The failures along a cycle of calls converge, because only a fraction of the requests goes round it. */
const TOLERANCE = 1e-12;

/**
 * A store that is no application and has no `copies` has its data only in the first cluster that runs it, unless the
 * scenario says that each cluster has its own. That matters only if requests need it.
 */
export function withHomeClusters(
  model: Model,
  { data = [] }: ScenarioSpec,
  { place, problems }: ObjectContext,
): Model {
  const { objects, clusters = [], applications = [], traffic, discovery } = model;
  const needed = new Set(
    [...traffic, ...(discovery?.calls ?? [])].flatMap((one) => workloadsBehind(one, model)),
  );
  const homeClusters = objects
    .filter(holdsData)
    .map(subjectOf)
    .flatMap((of) => {
      const name = qualifiedName(of);
      const item = data.find((one) => fullReference(one.of) === of);
      const own = clusters.map((one) => one.model.objects.find((object) => subjectOf(object) === of));
      if (own.filter(Boolean).length < 2) return [];
      if (item?.copies !== undefined)
        addAssumption(
          place,
          ["data"],
          `a copy of ${name} in another cluster takes over at once, without a promotion (data[].copies)`,
          problems,
          KEY,
        );
      if (item !== undefined || ownerOf(of, applications) !== undefined) return [];
      const first = own.findIndex((one) => one !== undefined && isScalable(one) && one.replicas > 0);
      const text = `nothing replicates the data of ${name} between the clusters`;
      if (!needed.has(of) || first < 0) {
        addAssumption(place, ["data"], text, problems, KEY);
        return [];
      }
      const remedy =
        "give it a rule in spec.applications, or copies or acrossClusters.mode: independent in spec.data";
      const fact = `${text}, so it serves only in ${clusters[first]?.name}`;
      addAssumption(place, ["data"], `${fact}; ${remedy}`, problems, { ...DECIDING, fact });
      return { of, cluster: first };
    });
  // The component for applications keeps a workload from serving without its data.
  return homeClusters.length === 0 ? model : { ...model, applications, homeClusters };
}

/** Only a store tells reads from writes, and any other callee makes its own calls for both. */
export function checkReads(
  model: Model,
  { workload }: ScenarioSpec,
  { place, problems }: ObjectContext,
): void {
  const { applications = [], data = [], storage = [] } = model;
  const isStore = (one: string): boolean =>
    isPlacedStore(one) ||
    ownerOf(one, applications) !== undefined ||
    data.some(({ of }) => of === one) ||
    storage.some(({ workloads }) => workloads.includes(one));
  for (const [index, { to, reads }] of (workload?.calls ?? []).entries()) {
    if (reads === undefined) continue;
    const [namespace = "", service = ""] = withNamespace(to).split("/");
    const callees = workloadsBehind({ namespace, service }, model);
    const message = `this has no effect, because the pods of ${to} have neither a serving rule nor copies`;
    if (callees.length > 0 && !callees.some(isStore))
      addProblem(place, ["workload", "calls", index, "reads"], { message, warning: "noEffect" }, problems);
  }
}

/** A request succeeds in a centre of `network.standby` only if every store that it needs has a copy there. */
export function withStandbyGaps(model: Model): Model {
  const standbyGaps = model.network.standby?.flatMap((centre) => gapsIn(centre, model)) ?? [];
  return standbyGaps.length === 0 ? model : { ...model, network: { ...model.network, standbyGaps } };
}

function gapsIn(centre: number, model: Model): StandbyGap[] {
  const calls = model.discovery?.calls ?? [];
  const gaps = new Map(
    model.objects
      .filter(({ kind }) => kind === "Service")
      .map(({ metadata: { namespace, name } }) => {
        const workloads = workloadsBehind({ namespace, service: name }, model).map((workload) => ({
          missing: missingStore(workload, centre, model),
          calls: calls.filter(({ from, fraction }) => from === workload && fraction > 0),
        }));
        return [`${namespace}/${name}`, { workloads, fraction: 0, stores: new Set<string>() }];
      }),
  );
  for (let hasChanged = true; hasChanged;) {
    hasChanged = false;
    for (const gap of gaps.values()) {
      const before = { fraction: gap.fraction, count: gap.stores.size };
      let failing = 0;
      for (const { missing, calls: own } of gap.workloads) {
        if (missing !== undefined) gap.stores.add(missing);
        let succeeding = missing === undefined ? 1 : 0;
        for (const call of own) {
          const callee = gaps.get(`${call.namespace}/${call.service}`);
          succeeding *= 1 - call.fraction * (1 - everyTime(call, 1 - (callee?.fraction ?? 0)));
          for (const store of callee?.stores ?? []) gap.stores.add(store);
        }
        failing += 1 - succeeding;
      }
      gap.fraction = failing / Math.max(1, gap.workloads.length);
      hasChanged ||= gap.fraction - before.fraction > TOLERANCE || gap.stores.size > before.count;
    }
  }
  return [...gaps].flatMap(([service, { fraction, stores }]) =>
    fraction > 0 ? { centre, service, fraction, stores: [...stores] } : [],
  );
}

/** Returns the name of the workload's store, if it has one that is no cache and has no copy in the centre. */
function missingStore(
  workload: string,
  centre: number,
  { objects, applications = [], data = [] }: Model,
): string | undefined {
  const owner = ownerOf(workload, applications);
  const item = data.find(({ of }) => of === workload || (owner !== undefined && ownerOf(of, [owner])));
  const isStore =
    (owner ?? item) !== undefined || objects.some((one) => subjectOf(one) === workload && holdsData(one));
  const centres =
    item?.source === undefined ? [] : [item.source, ...item.source.copies].map((one) => one.centre);
  return isStore && !owner?.isCache && !item?.isCache && !centres.includes(centre)
    ? (owner?.name ?? workload)
    : undefined;
}

function holdsData(object: KubernetesObject): boolean {
  if (!isScalable(object) || object.kind === "ReplicaSet") return false;
  const { containers, volumes } = object.template.spec;
  // The claim template of any other workload is that of an ephemeral volume.
  const hasVolume = volumes.some(
    (one) => one.claimName ?? (object.kind === "StatefulSet" && one.volumeClaimTemplate),
  );
  return hasVolume || dataStoreKind({ containers: containers.slice(0, 1) }) === "database";
}
