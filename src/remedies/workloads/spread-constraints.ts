/** What the remedies that edit topology spread constraints share. */

import { ROLES } from "../../cluster/applications/rules/model.js";
import type { PodAffinityTerm } from "../../kube/api/affinity.js";
import type { Labels } from "../../kube/api/metadata.js";
import { compileLabelSelector, compileMatchLabels } from "../../kube/api/selectors.js";
import { LABEL_POD_TEMPLATE_HASH, LABEL_ZONE } from "../../kube/api/well-known.js";
import type { Mapping } from "../../kube/read/operators/manifest.js";
import { controllerOf } from "../../kube/rules/snapshot/controllers.js";
import { isScalable } from "../../kube/rules/workload-kinds.js";
import { applicationOf, hasClaimTemplate } from "../manifests/replication.js";
import type { FixTarget } from "../manifests/targets.js";
import type { Question } from "../safety.js";
import { type ClusterTraits, selectorOf } from "./remedy.js";

export type Strength = "ScheduleAnyway" | "DoNotSchedule";

/** Adds a constraint, or tightens the existing one. The API allows only one for each key and strength. */
export function withConstraint(
  target: FixTarget,
  constraints: Mapping[],
  topologyKey: string,
  strength: Strength,
): Mapping[] {
  const sameKey = constraints.filter((one) => one.topologyKey === topologyKey);
  const old = sameKey.find((one) => one.whenUnsatisfiable === "DoNotSchedule") ?? sameKey[0];
  const index = old === undefined ? constraints.length : constraints.indexOf(old);
  const read = old && target.workload.template.spec.topologySpreadConstraints[index];
  const isStrict = strength === "DoNotSchedule" || old?.whenUnsatisfiable === "DoNotSchedule";
  const hasRevisions = target.workload.kind === "Deployment" && target.manager === undefined;
  const constraint = {
    ...old,
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: isStrict ? "DoNotSchedule" : "ScheduleAnyway",
    // Otherwise a zone that is down or cordoned counts as empty, and blocks the pods that would replace its own.
    ...(strength === "DoNotSchedule" && { nodeTaintsPolicy: "Honor" }),
    ...(!(read && selectsItself(target, read)) && { labelSelector: selectorOf(target) }),
    // Otherwise the old pods count during a rollout, and the new ones can end up in one zone.
    ...(hasRevisions && old === undefined && { matchLabelKeys: [LABEL_POD_TEMPLATE_HASH] }),
  };
  return constraints.toSpliced(index, 1, constraint);
}

/** Returns the target with a selector for the voting members of all workloads of its application, if there is one. */
export function withAllMembers(target: FixTarget): FixTarget | undefined {
  const application = applicationOf(target);
  if (application === undefined || application.own.serves === "any") return undefined;
  const members = application.members.flatMap(({ workload, role }) => (ROLES[role].votes ? workload : []));
  const shared = Object.entries(selectorOf(target).matchLabels ?? {}).filter(([key, value]) =>
    members.every(({ labels }) => labels[key] === value),
  );
  const matchLabels: Labels = Object.fromEntries(shared);
  const selected = target.neighbours.filter(
    (one) =>
      isScalable(one) &&
      controllerOf(one.metadata) === undefined &&
      compileMatchLabels(matchLabels)(one.template.labels),
  );
  if (members.length < 2 || shared.length === 0 || selected.length !== members.length) return undefined;
  const { workload } = target;
  if (!isScalable(workload) || workload.template.spec.topologySpreadConstraints.length > 0) return undefined;
  const selector = { matchLabels, matchExpressions: [] };
  return { ...target, workload: { ...workload, selector } };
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
