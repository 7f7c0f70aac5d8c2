/**
 * Chooses the assumptions of a summary, and marks those on which its result rests.
 *
 * The compiler records every default that could decide an outage, each with a condition (base/assumption.ts). Most decide
 * nothing in a given scenario. This module looks at the slowest recovery of the most harmed Service, and keeps the defaults
 * behind its stages, the longest stage first. It also keeps those behind a loss of data.
 *
 * For example, a Service with one replica loses its node. It waits for the node to become NotReady, 5 minutes for the
 * eviction, and a few seconds for the new pod. The summary lists the three defaults, beginning with that of the eviction. If
 * the RTO is missed, that one also gets `decidesResult`, and is stated beside the verdict.
 */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { type Assumption, type AssumptionCondition, unconditional } from "../../base/assumption.ts";
import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import { listText, nameText } from "../../base/words.ts";
import type { OutageStage } from "../../outages/diagnosis/stages.ts";
import { disturbancesIn } from "../../outages/prospects.ts";
import type { RecoveryTable } from "../../outages/types.ts";
import type { RankedCause } from "../causes.ts";
import { isHarmed, isUnrecovered } from "./services.ts";
import { type PolicyHarm, slowestRecovery } from "./worst-run.ts";

type Decided = AssumptionCondition["decides"];
type Conditional = Assumption & { readonly condition: AssumptionCondition };

/** The results under one failure, or under all if they share their runs. */
interface Outage extends PolicyHarm {
  readonly causes: readonly RankedCause[];
  readonly input: Pick<ScenarioResults, "failure">;
  readonly recovery: RecoveryTable | null;
}

const DECIDED_IN_STAGE: Partial<Record<OutageStage, Decided>> = {
  clients: "entryFailover",
  name: "dnsTtl",
  noticed: "nodeDetection",
  evicted: "eviction",
  failover: "failover",
  reconnected: "reconnection",
  podsReady: "podStart",
  serving: "podStart",
};

/** The worst outage comes first in `outages`, and so do its defaults in the result. No result has a condition. */
export function assumptionsOf(
  { assumptions = [], runs }: ScenarioResults,
  outages: readonly Outage[],
): Assumption[] {
  const defaults = assumptions.filter((assumption): assumption is Conditional => "condition" in assumption);
  return [
    ...copyAssumptions(defaults, runs),
    ...lagAssumptions(defaults, outages),
    ...recoveryAssumptions(defaults, outages),
    ...withDecidingMarks(unconditional(relevantTo(runs, assumptions)), outages),
    ...layoutAssumptions(defaults, runs),
  ];
}

/** Damaged data takes a store down wherever the pods are. Only the runs show whether `--each-failure` has added other failures. */
function relevantTo(runs: ScenarioResults["runs"], assumptions: readonly Assumption[]): Assumption[] {
  const failures = runs.flatMap(disturbancesIn);
  const isOnlyDamage = failures.length > 0 && failures.every(({ kind }) => kind === "dataDamage");
  return assumptions.filter(({ isAboutPlacement }) => !(isAboutPlacement && isOnlyDamage));
}

/** The time in which a replica copies restored data decides the RTO if writes have waited for it. */
function copyAssumptions(defaults: readonly Conditional[], runs: ScenarioResults["runs"]): Assumption[] {
  const hasWaited = (stores: readonly string[] = []): boolean =>
    runs.some(({ conditions = [] }) =>
      conditions.some(({ of, facts }) => facts?.damage?.assumedCopy !== undefined && stores.includes(of)),
    );
  return defaults
    .filter(({ condition }) => condition.decides === "replicaCopy" && hasWaited(condition.workloads))
    .map((assumption) => ({ ...listed(assumption), decidesResult: true }));
}

/** A lag decides a loss if it is at least half of it. A longer loss has another cause, such as a second primary. */
function lagAssumptions(defaults: readonly Conditional[], outages: readonly Outage[]): Assumption[] {
  const stores = [...new Set(outages.map(({ recovery }) => recovery))]
    .flatMap((table) => table?.failures ?? [])
    .flatMap((outcome) => outcome.stores)
    .filter(({ isCache, objective }) => !isCache || objective !== undefined);
  return defaults.flatMap((assumption) => {
    const { lagSeconds, workloads = [] } = assumption.condition;
    if (lagSeconds === undefined) return [];
    const lagging = workloads.filter((workload) =>
      stores.some(
        ({ store, rpo }) =>
          store === workload && rpo?.censored === false && rpo.value > 0 && rpo.value <= 2 * lagSeconds,
      ),
    );
    return lagging.length === 0 ? [] : listed(assumption, lagging);
  });
}

/** Each default is listed once, even if it decided the outages of several failures. */
function recoveryAssumptions(defaults: readonly Conditional[], outages: readonly Outage[]): Assumption[] {
  const decided = outages.map((outage) => ({ outage, deciding: decidingDefaults(outage, defaults) }));
  const decisive = new Set(decided.map(({ outage, deciding }) => decisiveDefault(outage, deciding)));
  return Array.from(new Set(decided.flatMap(({ deciding }) => deciding)), (assumption) => {
    const involved = new Set(
      decided.flatMap(({ outage, deciding }) => (deciding.includes(assumption) ? involvedIn(outage) : [])),
    );
    const affected = assumption.condition.workloads?.filter((workload) => involved.has(workload));
    return { ...listed(assumption, affected), ...(decisive.has(assumption) && { decidesResult: true }) };
  });
}

/** A fact decides the result if the main cause of the worst outage names its workload. Without a failure, nothing does. */
function withDecidingMarks(assumptions: readonly Assumption[], outages: readonly Outage[]): Assumption[] {
  const hadFailure = outages.some(({ recovery }) => recovery !== null);
  const blamed = new Set(outages[0]?.causes[0]?.objects);
  return assumptions.map(({ decidesWith = [], ...assumption }) => {
    if (!hadFailure) {
      const { decidesResult: _, ...unmarked } = assumption;
      return unmarked;
    }
    const isBlamed = decidesWith.some((workload) => blamed.has(workload));
    return isBlamed ? { ...assumption, decidesResult: true } : assumption;
  });
}

/** How a store spreads its data decides the result once it has lost a pod. */
function layoutAssumptions(defaults: readonly Conditional[], runs: ScenarioResults["runs"]): Assumption[] {
  const hasLostPod = (workloads: readonly string[] = []): boolean =>
    runs.some(({ failures }) =>
      failures.some(({ capacity, workload }) => capacity?.lostPods && workloads.includes(workload)),
    );
  return defaults
    .filter(({ condition }) => condition.decides === "storeLayout" && hasLostPod(condition.workloads))
    .map((assumption) => ({ ...listed(assumption), decidesResult: true }));
}

/** Returns the default as the summary lists it, once its condition has been met for the `affected` workloads. */
function listed({ text, file, field, condition }: Conditional, affected: readonly string[] = []): Assumption {
  const scope = condition.namesWorkloads ? ` for ${listText(affected.map(nameText))}` : "";
  return { text: `${text}${scope}`, file, ...(field !== undefined && { field }), isKey: true };
}

/**
 * Returns the default on which the result of a failure rests: the first one behind an outage that is too long or does not
 * end, or the quick start of pods, without which a met RTO could be missed.
 */
function decisiveDefault(
  { input, recovery }: Outage,
  deciding: readonly Conditional[],
): Conditional | undefined {
  const outcome = recovery?.failures.find(({ failure }) => failure === (input.failure ?? failure));
  if (outcome === undefined) return undefined;
  if (outcome.missed.includes("rto") || outcome.rto?.course === "untilRepair") return deciding[0];
  if (!outcome.bounded.includes("rto")) return undefined;
  return deciding.find(({ condition }) => condition.decides === "podStart");
}

/** Returns the defaults behind the most harmed Service's slowest recovery: those of the network, then those of its stages. */
function decidingDefaults(outage: Outage, defaults: readonly Conditional[]): Conditional[] {
  const [service] = outage.services;
  if (service === undefined || !isHarmed(service)) return [];
  const { stages, row } = slowestRecovery(outage.results, service);
  const failureKind = row?.kind;
  const lastedUntilRepair = isUnrecovered(service) || stages.some(({ stage }) => stage === "repaired");
  const wasCutOff = lastedUntilRepair && causesOfMostHarmed(outage).some(({ kind }) => kind === "partition");
  const longestStagesFirst = isUnrecovered(service) ? [] : stages.toSorted((a, b) => b.seconds - a.seconds);
  const decidedParts: (Decided | undefined)[] = [
    failureKind === "linkDown" ? "rerouting" : undefined,
    failureKind === "slow" ? "lossyLink" : undefined,
    failureKind === "isolate" && wasCutOff ? "isolatedEntry" : undefined,
    ...longestStagesFirst.map(({ stage }) => DECIDED_IN_STAGE[stage]),
  ];

  const involved = involvedIn(outage);
  const failure = failureNameOf(row?.failure ?? "");
  const applicable = defaults.filter(
    ({ condition: { workloads, exceptFailures = [] } }) =>
      !exceptFailures.includes(failure) &&
      (workloads === undefined || workloads.some((workload) => involved.includes(workload))),
  );
  return decidedParts.flatMap((part) => applicable.filter(({ condition }) => condition.decides === part));
}

function causesOfMostHarmed({ services: [service], causes }: Outage): RankedCause[] {
  return causes.filter(
    (cause) => service !== undefined && cause.matters && cause.services.includes(service.of),
  );
}

/** Returns the workloads of the most harmed Service, and the objects that caused its outage. */
function involvedIn(outage: Outage): string[] {
  const blamed = causesOfMostHarmed(outage).flatMap(({ objects }) => objects);
  return [...(outage.services[0]?.workloads ?? []), ...blamed];
}
