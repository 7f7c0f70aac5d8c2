/** Writes the topology spread constraints that `check`, `run` and `plan` propose, and has the helpers that they share. */

import { ROLES } from "../../cluster/applications/rules/model.ts";
import type { PodAffinityTerm } from "../../kube/api/affinity.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import { LABEL_POD_TEMPLATE_HASH, LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { isScalable } from "../../kube/rules/workload-kinds.ts";
import { applicationOf, hasClaimTemplate } from "../manifests/replication.ts";
import type { FixTarget } from "../manifests/targets.ts";
import type { Question } from "../safety.ts";
import { type ClusterTraits, selectorOf } from "./remedy.ts";

/**
 * The two required spreads are named after their nodeTaintsPolicy. With Honor, a zone that is down or cordoned does not count, so
 * the others replace its pods. With Ignore, a spread also holds through drains and outages, because its pods wait for that zone.
 */
export type Spread = "preferred" | "Honor" | "Ignore";

/**
 * Adds a constraint, or tightens the existing one. The API allows only one for each key and strength. With a `sharedSelector`,
 * the constraint counts the pods of several workloads.
 */
export function withConstraint(
  target: FixTarget,
  constraints: Mapping[],
  topologyKey: string,
  spread: Spread,
  sharedSelector?: Mapping,
): Mapping[] {
  const sameKey = constraints.filter((constraint) => constraint.topologyKey === topologyKey);
  const old = sameKey.find(isRequired) ?? sameKey[0];
  const index = old === undefined ? constraints.length : constraints.indexOf(old);
  const read = old && target.workload.template.spec.topologySpreadConstraints[index];
  const isPreference = spread === "preferred";
  const hasRevisions = target.workload.kind === "Deployment" && target.manager === undefined;
  // Otherwise the old pods count during a rollout, and the new ones can end up in one zone.
  const needsRevision = hasRevisions && old?.matchLabelKeys === undefined && (!old || !isPreference);
  const fields = {
    ...old,
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: isPreference && !(old && isRequired(old)) ? "ScheduleAnyway" : "DoNotSchedule",
    ...(!isPreference && { nodeTaintsPolicy: spread === "Honor" ? spread : undefined }),
    ...(!(read && selectsItself(target, read)) && { labelSelector: selectorOf(target) }),
    ...(needsRevision && { matchLabelKeys: [LABEL_POD_TEMPLATE_HASH] }),
    ...(sharedSelector && { labelSelector: sharedSelector, matchLabelKeys: undefined }),
  };
  const constraint = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
  return constraints.toSpliced(index, 1, constraint);
}

export function isRequired({ whenUnsatisfiable }: Mapping): boolean {
  return whenUnsatisfiable === "DoNotSchedule";
}

/** Returns the workloads whose pods vote in the target's application. */
export function votingWorkloadsOf(target: FixTarget): FixTarget[] {
  return (applicationOf(target)?.members ?? []).flatMap(
    ({ workload, role }) => (ROLES[role].votes && target.manifests.target(workload.subject)) || [],
  );
}

/** Returns a selector for the pods of exactly these workloads of one namespace, if their labels allow one. */
export function selectorOfAll(members: readonly FixTarget[]): Mapping | undefined {
  const allLabels = members.map(({ workload }) => workload.template.labels);
  const matchExpressions = Object.keys(allLabels[0] ?? {})
    .filter((key) => allLabels.every((labels) => key in labels))
    .filter((key) =>
      members.some(({ workload }) => "selector" in workload && key in workload.selector.matchLabels),
    )
    .map((key) => ({
      key,
      operator: "In" as const,
      values: [...new Set(allLabels.flatMap((labels) => labels[key] ?? []))],
    }));
  const selectsExactly = (expressions: typeof matchExpressions): boolean => {
    const selects = compileLabelSelector({ matchLabels: {}, matchExpressions: expressions });
    const selected = members[0]?.neighbours.filter(
      (other) =>
        isScalable(other) && controllerOf(other.metadata) === undefined && selects(other.template.labels),
    );
    return expressions.length > 0 && selected?.length === members.length;
  };
  const shared = matchExpressions.filter(({ values }) => values.length === 1);
  if (selectsExactly(shared))
    return { matchLabels: Object.fromEntries(shared.map(({ key, values }) => [key, values[0]])) };
  return selectsExactly(matchExpressions) ? { matchExpressions } : undefined;
}

/** `required` are the new or changed constraints with DoNotSchedule. Unlike a preference, they can keep a pod Pending. */
export function questionAboutSpread(
  target: FixTarget,
  { knowsNodes }: ClusterTraits,
  required: readonly Mapping[],
): Question | undefined {
  if (required.length === 0) return undefined;
  if (hasClaimTemplate(target))
    return {
      text: `Are the existing volumes of ${target.name} spread in the same way?`,
      detail: "If not, a pod that must follow its volume stays Pending.",
    };
  if (knowsNodes) return undefined;
  const needed = required.some(({ topologyKey }) => topologyKey === LABEL_ZONE)
    ? `Do the nodes have the label ${LABEL_ZONE}, and free capacity in every zone?`
    : "Does every node have free capacity for a pod?";
  return {
    text: needed,
    detail: `If not, pods of ${target.name} stay Pending. If so, describe the nodes in spec.topology of seatrial.yaml.`,
  };
}

export function selectsItself(
  { workload }: FixTarget,
  { labelSelector }: Pick<PodAffinityTerm, "labelSelector">,
): boolean {
  return labelSelector !== undefined && compileLabelSelector(labelSelector)(workload.template.labels);
}
