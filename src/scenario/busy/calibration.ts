/**
 * Converts `busy`, the fraction of the CPU requests that is in use, to the CPU time of a request.
 *
 * `busy` describes the system as its file has it. A plan or a variant that halves the replicas does not halve the work,
 * so the conversion always uses the replicas, CPU requests and traffic of that file (`ScenarioFile.written`).
 */
import { namePattern } from "../../base/name-pattern.ts";
import { MILLISECOND, SECOND } from "../../base/units/time.ts";
import { demandAt } from "../../cluster/load/rules/demand.ts";
import type { Model } from "../../cluster/model/model.ts";
import { runningRequestCores } from "../../cluster/model/pod-resources.ts";
import { type RequestRate, requestRates } from "../../cluster/model/request-rates.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { durationUs, fractionOf } from "../scalars.ts";
import type { RequestCostInput } from "../schema/load.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";

/** Has each workload that gets requests. `fullUs` is the CPU time of a request at which its pods are 100 % busy. */
export type Calibration = ReadonlyMap<string, RequestRate & { readonly fullUs: number }>;

export function hasBusy({ workload }: ScenarioSpec): boolean {
  return workload?.load?.some(({ busy }) => busy !== undefined) === true;
}

export function calibrationOf(model: Model): Calibration {
  const rates = requestRates(model, (service) => {
    const { demand, isSeries } = model.load?.users.get(service) ?? {};
    // Other shapes multiply the rates in `from`, but a series replaces them.
    return isSeries ? demandAt({ steps: demand?.steps ?? [] }, model.warmUpUs) : 1;
  });
  return new Map(
    Array.from(rates, ([of, rate]) => {
      const fullUs = (runningRequestCores(rate.workload.template.spec) * SECOND) / rate.perPod;
      return [of, { ...rate, fullUs }];
    }),
  );
}

/**
 * `busy` says nothing about response times. Many cores and few requests would give each a second of CPU time, and healthy
 * pods would fail their probes and timeouts. Such work is divided into tasks that take at most this long on the CPU that
 * a pod requests, or on one core. The value is a guess.
 */
const TASK_MAX_US = 50 * MILLISECOND;

export interface IndexedEntry {
  readonly entry: RequestCostInput;
  /** The position in `workload.load` of the entry from which it comes. */
  readonly index: number;
}

/**
 * Replaces each `busy` entry with one for each workload to which it applies. That has `cpu` instead, unless the workload
 * gets no requests.
 */
export function explicitEntries(
  load: readonly RequestCostInput[],
  objects: readonly KubernetesObject[],
  calibration: Calibration,
): IndexedEntry[] {
  const entries: IndexedEntry[] = load.flatMap(({ busy, ...entry }, index) =>
    busy === undefined || entry.cpu !== undefined ? { entry, index } : [],
  );
  if (entries.length === load.length) return entries;
  const first: IndexedEntry[] = [];
  for (const of of objects.filter(isWorkload).map(subjectOf)) {
    const { busy, cpu } = entriesFor(of, load);
    const { fullUs, workload } = calibration.get(of) ?? {};
    if (busy === undefined || (cpu && specificity(cpu) >= specificity(busy.entry))) continue;
    if (fullUs === undefined && of.startsWith("job/")) continue;
    const entry =
      fullUs && workload ? withCpu(busy.entry, busy.fraction * fullUs, workload.template.spec) : busy.entry;
    // A later entry replaces an earlier one's cost, or adds its memory use to it.
    (cpu ? entries : first).push({ entry: { ...entry, of }, index: busy.index });
  }
  return [...first, ...entries];
}

function withCpu(
  { busy, serviceTime, ...rest }: RequestCostInput,
  exactUs: number,
  spec: PodSpec,
): RequestCostInput {
  const cpuUs = Math.max(1, Math.round(exactUs));
  const entry = { ...rest, cpu: `${cpuUs / MILLISECOND}ms` };
  if (serviceTime !== undefined && durationUs(serviceTime) >= cpuUs) return { ...entry, serviceTime };
  const tasks = Math.ceil(cpuUs / (TASK_MAX_US * Math.min(1, runningRequestCores(spec))));
  return tasks > 1 && (rest.tasks ?? rest.concurrency ?? rest.queue) === undefined
    ? { ...entry, tasks }
    : entry;
}

/** Returns the most specific entry that gives the workload a `busy`, and the last one that gives it a `cpu`. */
export function entriesFor(of: string, load: readonly RequestCostInput[]) {
  const matching = load.filter((entry) => namePattern(entry.of ?? "*").test(of));
  const entry = matching
    .toSorted((a, b) => specificity(a) - specificity(b))
    .findLast(({ busy }) => busy !== undefined);
  return {
    busy: entry && { entry, index: load.indexOf(entry), fraction: fractionOf(entry.busy ?? 0) },
    cpu: matching.findLast(({ cpu }) => cpu !== undefined),
  };
}

/** A name is more specific than a pattern, and a pattern is more specific than no `of`. */
export function specificity({ of }: RequestCostInput): number {
  return of === undefined ? 0 : of.includes("*") ? 1 : 2;
}
