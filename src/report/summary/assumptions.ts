/** Adds the defaults that decided the outages and the losses of data to the assumptions of a summary. */

import type { ScenarioResults } from "../../assessment/scenario-results.js";
import type { Assumption, OutageDefault } from "../../base/assumption.js";
import { kindOfRecorded } from "../../base/failures/failure-kinds.js";
import { failureNameOf } from "../../base/failures/occurrence-names.js";
import { listText, nameText } from "../../base/words.js";
import type { OutageStage } from "../../outages/diagnosis/stages.js";
import type { RecoveryTable } from "../../outages/types.js";
import type { RankedCause } from "../causes.js";
import { isHarmed, isUnrecovered } from "./services.js";
import { type PolicyHarm, slowestRecovery } from "./worst-run.js";

type Decided = OutageDefault["decides"];

/** The results under one failure, or under all if they share their runs. */
interface Outage extends PolicyHarm {
  readonly causes: readonly RankedCause[];
  readonly input: Pick<ScenarioResults, "failure">;
  readonly recovery: RecoveryTable | null;
}

const BY_STAGE: Partial<Record<OutageStage, Decided>> = {
  clients: "entryFailover",
  name: "dnsTtl",
  noticed: "nodeDetection",
  evicted: "eviction",
  failover: "failover",
  reconnected: "reconnection",
  podsReady: "podStart",
  serving: "podStart",
};

/** The worst outage comes first in `outages`, and so do its defaults in the result. */
export function assumptionsOf(
  { assumptions = [], outageDefaults = [], runs }: ScenarioResults,
  outages: readonly Outage[],
): Assumption[] {
  const uses = outages.map((outage) => ({ outage, defaults: decidingDefaults(outage, outageDefaults) }));
  const decisive = new Set(uses.flatMap(({ outage, defaults }) => decisiveDefault(outage, defaults) ?? []));
  const used = Array.from(new Set(uses.flatMap(({ defaults }) => defaults)), (one): Assumption => {
    const { file, field, workloads = [], namesWorkloads } = one;
    const involved = new Set(
      uses.flatMap(({ outage, defaults }) => (defaults.includes(one) ? involvedIn(outage) : [])),
    );
    const names = workloads.filter((workload) => involved.has(workload)).map(nameText);
    const text = namesWorkloads ? `${one.text} for ${listText(names)}` : one.text;
    return { text, file, field, isKey: true, ...(decisive.has(one) && { decidesResult: true }) };
  });
  const hadFailure = outages.some(({ recovery }) => recovery !== null);
  const blamed = new Set(
    outages.slice(0, 1).flatMap(({ causes }) => causes.slice(0, 1).flatMap(({ objects }) => objects)),
  );
  const own = assumptions.map(
    ({ decidesWith, ...one }): Assumption =>
      decidesWith?.some((of) => blamed.has(of)) ? { ...one, decidesResult: true } : one,
  );
  return [
    ...lagAssumptions(outages, outageDefaults),
    ...used,
    ...(hadFailure ? own : own.map(({ decidesResult: _, ...one }) => one)),
    ...layoutAssumptions(runs, outageDefaults),
  ];
}

/** How a store spreads its data decides the result once it has lost a pod. */
function layoutAssumptions(runs: ScenarioResults["runs"], all: readonly OutageDefault[]): Assumption[] {
  return all
    .filter(
      ({ decides, workloads = [] }) =>
        decides === "storeLayout" &&
        runs.some(({ failures }) =>
          failures.some((row) => row.capacity?.lostPods && workloads.includes(row.workload)),
        ),
    )
    .map(({ text, file, field }) => ({ text, file, field, isKey: true, decidesResult: true }));
}

/** A lag decides a loss if it is at least half of it. A longer loss has another cause, such as a second primary. */
function lagAssumptions(outages: readonly Outage[], all: readonly OutageDefault[]): Assumption[] {
  const stores = [...new Set(outages.map(({ recovery }) => recovery))]
    .flatMap((table) => table?.failures ?? [])
    .flatMap((outcome) => outcome.stores)
    .filter(({ isCache, objective }) => !isCache || objective !== undefined);
  return all.flatMap(({ text, file, field, lagSeconds, workloads = [] }): Assumption[] => {
    if (lagSeconds === undefined) return [];
    const lagging = workloads.filter((of) =>
      stores.some(
        ({ store, rpo }) =>
          store === of && rpo?.censored === false && rpo.value > 0 && rpo.value <= 2 * lagSeconds,
      ),
    );
    return lagging.length === 0
      ? []
      : [{ text: `${text} for ${listText(lagging.map(nameText))}`, file, field, isKey: true }];
  });
}

/**
 * Returns the default on which the result of a failure rests: the first one behind an outage that is too long or does not
 * end, or the quick start of pods, without which a met RTO could be missed.
 */
function decisiveDefault(
  { input, recovery }: Outage,
  defaults: readonly OutageDefault[],
): OutageDefault | undefined {
  const outcome = recovery?.failures.find(({ failure }) => failure === (input.failure ?? failure));
  if (outcome === undefined) return undefined;
  if (outcome.missed.includes("rto") || outcome.rto?.course === "untilRepair") return defaults[0];
  return outcome.bounded.includes("rto") ? defaults.find(({ decides }) => decides === "podStart") : undefined;
}

/** Returns the defaults behind the stages of the most harmed Service's slowest recovery, the longest stage first. */
function decidingDefaults(outage: Outage, all: readonly OutageDefault[]): OutageDefault[] {
  const { results, services } = outage;
  const [service] = services;
  if (service === undefined || !isHarmed(service)) return [];
  const { stages, row } = slowestRecovery(results, service);
  const kind = row && row.kind !== "step" && kindOfRecorded(row.kind);
  const outlasted = isUnrecovered(service) || stages.some(({ stage }) => stage === "repaired");
  const isCutOff = outlasted && ownCauses(outage).some((cause) => cause.kind === "partition");
  const decided: (Decided | undefined)[] = [
    kind === "linkDown" ? "rerouting" : undefined,
    kind === "slow" ? "lossyLink" : undefined,
    kind === "isolate" && isCutOff ? "isolatedEntry" : undefined,
    ...(isUnrecovered(service) ? [] : stages)
      .toSorted((a, b) => b.seconds - a.seconds)
      .map(({ stage }) => BY_STAGE[stage]),
  ];
  const involved = involvedIn(outage);
  const failure = failureNameOf(row?.failure ?? "");
  return decided.flatMap((what) =>
    all.filter(
      ({ decides, workloads, exceptFailures = [] }) =>
        decides === what &&
        !exceptFailures.includes(failure) &&
        (workloads?.some((one) => involved.includes(one)) ?? true),
    ),
  );
}

/** Returns the causes that matter for the most harmed Service. */
function ownCauses({ services: [service], causes }: Outage): RankedCause[] {
  return causes.filter(
    (cause) => service !== undefined && cause.matters && cause.services.includes(service.of),
  );
}

/** Returns the workloads of the most harmed Service, and the objects that caused its outage. */
function involvedIn(outage: Outage): string[] {
  return [...(outage.services[0]?.workloads ?? []), ...ownCauses(outage).flatMap(({ objects }) => objects)];
}
