/**
 * Writes the changes made on the page into the scenario file, so that the command line can reproduce them.
 */

import { parseDuration, SECOND } from "../../base/units/time.js";
import { changedYaml, type YamlChange } from "../../kube/read/yaml.js";
import { documentedValue } from "../../scenario/spellings.js";
import { type Change, TIMERS } from "./changes.js";

/** Returns the scenario's text with the changes applied. Everything else is preserved, including comments. */
export function changedScenario(text: string, changes: readonly Change[]): string {
  if (changes.length === 0) return text;
  const taken = new Set([...text.matchAll(/\bmanual-(\d+)\b/g)].map(([, number]) => Number(number)));
  let number = 0;
  const nextName = (): string => {
    do number++;
    while (taken.has(number));
    return `manual-${number}`;
  };
  return changedYaml(
    text,
    changes.flatMap((change) => yamlChanges(change, nextName)),
  );
}

function yamlChanges(change: Change, nextName: () => string): YamlChange | YamlChange[] {
  switch (change.kind) {
    case "compare":
      return change.policies.map((policy) => ({ path: ["spec", "policies"], append: policy }));
    case "fail": {
      const { failure, scope, atSeconds, forSeconds, skipsLaterFailures } = change;
      const span = forSeconds === null ? {} : { for: `${forSeconds}s` };
      const value = { name: nextName(), kind: documentedValue(failure), scope, at: `${atSeconds}s`, ...span };
      const path = ["spec", "failures"];
      const added = { path, append: value };
      return skipsLaterFailures
        ? [{ path, without: (other) => startsAfter(other, atSeconds) }, added]
        : added;
    }
    case "scale": {
      const { workload, name, replicas, atSeconds } = change;
      const value = { at: `${atSeconds}s`, [workload]: name, change: { replicas } };
      return { path: ["spec", "workload", "rollouts"], append: value };
    }
    case "nodes": {
      const { like, count, atSeconds } = change;
      return {
        path: ["spec", "topology", "joining"],
        append: { name: nextName(), at: `${atSeconds}s`, count, like },
      };
    }
    case "policy":
      return reconfiguring(nextName(), change.atSeconds, { policy: change.policy });
    case "timer": {
      if (change.atSeconds !== null)
        return reconfiguring(nextName(), change.atSeconds, { [change.timer]: `${change.seconds}s` });
      const { path, isDuration } = TIMERS[change.timer];
      return { path, value: isDuration ? `${change.seconds}s` : change.seconds };
    }
  }
}

/** Adds an actor that restarts a component with a new setting, as an operator would. */
function reconfiguring(name: string, atSeconds: number, reconfigure: object): YamlChange {
  return { path: ["spec", "actors"], append: { name, at: `${atSeconds}s`, do: [{ reconfigure }] } };
}

/**
 * Returns true if all scheduled times (`at`) of the failure are after `seconds`. Returns false for a failure
 * without `at`, such as one that occurs at random times.
 */
function startsAfter(failure: unknown, seconds: number): boolean {
  const { at } = failure as { readonly at?: unknown };
  const times = [at ?? []].flat().map((time) => parseDuration(String(time)) ?? 0);
  return times.length > 0 && times.every((us) => us > seconds * SECOND);
}
