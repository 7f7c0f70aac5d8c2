/** Changes made by hand as fields of the scenario: the file that results repeats them on the command line. */
import { parseDuration, SECOND } from "../../base/units/time.js";
import { changedYaml, type YamlChange } from "../../kube/read/yaml.js";
import { type Change, TIMERS } from "./changes.js";

/** The scenario's text with the changes in it; all else, comments too, stays as it was. */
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
      const { failure, scope, atSeconds, forSeconds, isLast } = change;
      const span = forSeconds === null ? {} : { for: `${forSeconds}s` };
      const value = { name: nextName(), kind: failure, scope, at: `${atSeconds}s`, ...span };
      const path = ["spec", "failures"];
      const added = { path, append: value };
      return isLast ? [{ path, without: (other) => strikesAfter(other, atSeconds) }, added] : added;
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

/** What an operator does: the process restarts with another setting. */
function reconfiguring(name: string, atSeconds: number, reconfigure: object): YamlChange {
  return { path: ["spec", "actors"], append: { name, at: `${atSeconds}s`, do: [{ reconfigure }] } };
}

/** Whether all its moments are later; what strikes at drawn ones stays. */
function strikesAfter(failure: unknown, seconds: number): boolean {
  const { at } = failure as { readonly at?: unknown };
  const moments = [at ?? []].flat().map((moment) => parseDuration(String(moment)) ?? 0);
  return moments.length > 0 && moments.every((us) => us > seconds * SECOND);
}
