/** What all remedies have in common. A remedy is a pure function from a workload to the edits that might help it. */

import { isDeepEqual, valueAt } from "../../base/units/plain-data.ts";
import type { LabelSelector } from "../../kube/api/metadata.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { ClusterFacts } from "../../scenario/init/facts.ts";
import type { Edit, WrittenObject } from "../manifests/edits.ts";
import type { FixTarget } from "../manifests/targets.ts";
import type { Question } from "../safety.ts";

/** Long enough to outlast a restart of the kubelet. The default is 300. */
export const TOLERATION_SECONDS = 30;

export interface RemedyStep {
  /** A phrase such as "replicas 1 -> 2". */
  readonly summary: string;
  readonly edits: readonly Edit[];
  /** What the simulation cannot tell, in full sentences. */
  readonly caveat?: string | undefined;
  /** Only evidence in the manifests may leave it undefined, because the step then counts as safe. */
  readonly question: Question | undefined;
  /** In the description of a fix, a step replaces an earlier one with the same topic. */
  readonly topic?: string;
  /** Set if it scales the workload: the new number, or the new minimum of its autoscaler. */
  readonly replicas?: number;
  /** Set if the change is only described, because it needs a decision that the check cannot make. */
  readonly isAdvice?: boolean;
}

/** Why a remedy would not be sound in a real cluster, in full sentences. */
export interface Obstacle {
  readonly obstacle: string;
}

export type ClusterTraits = Pick<ClusterFacts, "zones" | "knowsNodes">;

/** Returns undefined if the remedy does not apply, or if the workload already has it. */
export type Remedy = (target: FixTarget, cluster: ClusterTraits) => RemedyStep | Obstacle | undefined;

/** Returns the edits that give a mapping these members. A member that is undefined is removed. */
export function setMembers({ key, manifest }: WrittenObject, mapping: YamlPath, members: Mapping): Edit[] {
  return Object.entries(members).flatMap(([name, value]): Edit[] => {
    const path = [...mapping, name];
    if (isDeepEqual(valueAt(manifest, path) ?? undefined, value)) return [];
    return [
      value === undefined ? { op: "remove", object: key, path } : { op: "set", object: key, path, value },
    ];
  });
}

/** Returns the step, unless it changes nothing. */
export function ifChanged(step: RemedyStep): RemedyStep | undefined {
  return step.edits.length > 0 ? step : undefined;
}

/** Returns a list of the manifest as it is written, or an empty one. */
export function itemsAt(data: unknown, path: YamlPath): Mapping[] {
  const items = valueAt(data, path);
  return Array.isArray(items) ? items : [];
}

export function orNothing<Item>(items: readonly Item[]): readonly Item[] | undefined {
  return items.length > 0 ? items : undefined;
}

/** Returns the selector of the workload's pods, in the form of a manifest. */
export function selectorOf({ workload }: FixTarget): Mapping {
  const { matchLabels, matchExpressions }: LabelSelector =
    "selector" in workload
      ? workload.selector
      : { matchLabels: workload.template.labels, matchExpressions: [] };
  const expressions = matchExpressions.map(({ key, operator, values }) =>
    values.length > 0 ? { key, operator, values } : { key, operator },
  );
  return {
    ...(Object.keys(matchLabels).length > 0 && { matchLabels }),
    ...(expressions.length > 0 && { matchExpressions: expressions }),
  };
}
