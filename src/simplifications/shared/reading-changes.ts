/** The changes to a scenario that several worse readings make. */

import { isDeepEqual } from "../../base/units/plain-data.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { EntryPointInput } from "../../scenario/schema/entry-points.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import type { ReadingChange } from "./definition.ts";

type DataEntry = NonNullable<ScenarioSpec["data"]>[number];

/** Changes the entries of `spec.data` that belong to these workloads. */
export function withData(workloads: readonly string[], settings: Partial<DataEntry>): ReadingChange {
  return ({ data = [] }) => ({
    data: data.map((entry) =>
      workloads.includes(fullReference(entry.of)) ? { ...entry, ...settings, of: entry.of } : entry,
    ),
  });
}

type ApplicationRuleSpec = NonNullable<NonNullable<ScenarioSpec["applications"]>["rules"]>[number];

export function withRule(rule: ApplicationRuleSpec): ReadingChange {
  return ({ applications }) => ({
    applications: { ...applications, rules: [...(applications?.rules ?? []), rule] },
  });
}

export function withEntryPoint(
  name: string,
  change: (entryPoint: EntryPointInput) => EntryPointInput,
): ReadingChange {
  return ({ network }) => ({
    network: {
      ...network,
      entryPoints: network?.entryPoints?.map((entry) => (entry.name === name ? change(entry) : entry)),
    },
  });
}

type CallEntry = NonNullable<NonNullable<ScenarioSpec["workload"]>["calls"]>[number];

export function withCalls(added: readonly CallEntry[]): ReadingChange {
  return ({ workload }) => ({ workload: { calls: withAdded(workload?.calls ?? [], added) } });
}

/** Several dependencies can need the same call or stand-in, which is then added once. */
export function withAdded<Item>(existing: readonly Item[], added: readonly Item[]): Item[] {
  const isNew = (item: Item): boolean => !existing.some((known) => isDeepEqual(item, known));
  return [...existing, ...added.filter(isNew)];
}
