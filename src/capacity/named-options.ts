/** Replaces the display names in the options of a plan by Kubernetes names, which the results then have. */
import type { DisplayNames } from "../base/display-names.ts";
import { knownName } from "../base/typed-names.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import { knownPool, type OpenedScenario } from "../experiments/input/open-scenario.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { isWorkload } from "../kube/rules/workload-kinds.ts";
import type { PlanOptions } from "./plan-options.ts";

export function withKnownPool(opened: OpenedScenario<PlanOptions>): OpenedScenario<PlanOptions> {
  const { options, parsed } = opened;
  if (options.pool === undefined) return opened;
  return { ...opened, options: { ...options, pool: knownPool(parsed, options.pool) } };
}

export function withKnownWorkloads(
  options: PlanOptions,
  objects: readonly KubernetesObject[],
  names: DisplayNames | undefined,
): PlanOptions {
  const { fit, replica, withoutRules, growthOf } = options;
  const metadata = objects.filter(isWorkload).map((workload) => workload.metadata);
  const workloads = metadata.map(({ namespace, name }) => `${namespace}/${name}`);
  const workloadOf = (typed: string): string => knownName(typed, workloads, names);
  const growing = [...workloads, ...metadata.map(({ namespace }) => namespace)];
  const rates = new Map<string, number>();
  for (const [typed, rate] of Object.entries(growthOf ?? {})) {
    const name = knownName(typed, growing, names);
    if (rates.has(name)) throw new BadInput([`--growth-of: expected one rate for ${name}, got two`]);
    rates.set(name, rate);
  }
  return {
    ...options,
    ...(fit && { fit: fit.map(workloadOf) }),
    ...(replica && { replica: replica.map(workloadOf) }),
    ...(withoutRules && { withoutRules: withoutRules.map(workloadOf) }),
    ...(growthOf && { growthOf: Object.fromEntries(rates) }),
  };
}
