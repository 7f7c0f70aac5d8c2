/** Reports the pods that a snapshot shows to be broken. No trial is needed, because the harm is already there. */
import { NO_HARM, type PresentState } from "../../base/check/result.ts";
import { counted } from "../../base/text-table.ts";
import { listText, subjectText } from "../../base/words.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { faultText, TERMINATING, UNSCHEDULABLE } from "../../kube/api/pod-faults.ts";
import { isTerminal, type Pod } from "../../kube/api/pods.ts";
import { controllerKeyOf, missingControllers } from "../../kube/rules/snapshot/controllers.ts";
import { isHealthy } from "../../kube/rules/snapshot/present-state.ts";
import { isScalable, managedBy, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { Budgets } from "../../placement/budgets.ts";
import {
  type BrokenPod,
  type BrokenWorkload,
  brokenWorkloads,
  NODE_NOT_READY,
  outageTest,
  selects,
} from "../../remedies/manifests/present-state.ts";
import type { TitleParts } from "../titles.ts";
import type { Defect } from "../trials/types.ts";
import type { Detected, Inspection, Rule } from "./rule.ts";

export const brokenPods: Rule = {
  summary: "Pods that are broken now",
  help: {
    description:
      "The snapshot has pods that do not serve and are not merely starting. A container waits with an error such as CrashLoopBackOff or ImagePullBackOff, a pod has not become Ready or has not finished terminating for long, no pod of a workload is Ready or finds a node, or a pod was evicted or lost with its node and has no replacement. The finding is critical if a Service has no Ready pod, info for a Job, and otherwise a warning. It states what the pods' PodDisruptionBudgets allow now.",
    remedy:
      "Find the error with `kubectl describe pod` and `kubectl logs --previous`. If a rollout brought it, `kubectl rollout undo` restores the earlier template. Then check a new snapshot.",
  },
  detect: { inManifests: brokenNow },
  title,
  treatment: {
    candidates: [],
    advice: "The snapshot does not show how to repair these pods. Start with kubectl describe pod.",
  },
  harmLabel: "broken now",
};

function title({ name, figures, present }: TitleParts): string {
  const pods = present?.pods ?? [];
  const states = listText([...new Set(pods.map(({ reason }) => reason))]);
  return figures.untilRepair
    ? `${name} is down now (${states})`
    : `${name} has ${counted(pods.length, "broken pod")} now (${states})`;
}

function brokenNow(input: Inspection): Detected<Defect>[] {
  const workloads = brokenWorkloads(input.given);
  if (workloads.length === 0) return [];
  const { added, adopt } = missingControllers(input.given);
  const budgets = new Budgets([...input.given.map(adopt).map(withoutRecordedStatus), ...added]);
  const isDown = outageTest(input.given, workloads);
  const used = input.services.filter((one) => ["outside", "inCluster"].includes(input.clientsOf(one) ?? ""));
  return workloads.map((workload): Detected<Defect> => {
    const { owner, broken } = workload;
    const name = subjectOf(owner);
    const isJob = managedBy("Job", owner) !== undefined;
    const isOff = isScalable(owner) && owner.replicas === 0;
    const selecting =
      isJob || isOff ? [] : used.filter((service) => broken.some(({ pod }) => selects(service, pod)));
    const down = selecting.filter(isDown).map(subjectOf);
    const figures = { ...NO_HARM, missingPods: broken.length };
    return {
      severity: down[0] !== undefined ? "critical" : isJob ? "info" : "warning",
      trial: { kind: "start", target: "" },
      figures: down.length === 0 ? figures : { ...figures, lowestSuccessRate: 0, untilRepair: true },
      ...(down[0] !== undefined && { service: down[0] }),
      object: name,
      alsoDown: down,
      involved: [name],
      workloads: [name],
      why: explanation(workload, input.isSnapshot),
      present: { pods: broken.map(podState), budgets: budgetStates(broken, budgets) },
    };
  });
}

/** A budget's status can be older than that of its pods. The trials compute it anew, and the finding agrees with them. */
function withoutRecordedStatus(object: KubernetesObject): KubernetesObject {
  if (object.kind !== "PodDisruptionBudget") return object;
  const { disruptionsAllowed, ...spec } = object;
  return spec;
}

function podState({ pod: { metadata, spec, status }, reason }: BrokenPod): PresentState["pods"][number] {
  const { waiting, restarts } = status.trouble ?? {};
  return {
    name: metadata.name,
    node: spec.nodeName ?? "",
    reason,
    ...(waiting?.reason === reason && { container: waiting.container }),
    ...(restarts !== undefined && { restarts }),
  };
}

function budgetStates(broken: readonly BrokenPod[], budgets: Budgets): PresentState["budgets"] {
  const pairs = broken.flatMap(({ pod }) => budgets.of(pod).map((budget) => ({ pod, budget })));
  return [...Map.groupBy(pairs, ({ budget }) => budget)].map(([budget, own]) => ({
    name: budget.name,
    ...budget.status,
    unhealthyPodEvictionPolicy: budget.unhealthyPodEvictionPolicy ?? "IfHealthyBudget",
    refusedPods: own.filter(({ pod }) => budgets.refusal(pod) !== undefined).length,
  }));
}

function explanation(workload: BrokenWorkload, isSnapshot: boolean): string {
  const { owner, broken, live } = workload;
  const ready = live.filter((pod) => isHealthy(pod) && broken.every((one) => one.pod !== pod));
  const states = [...Map.groupBy(broken, ({ reason }) => reason).values()].map(stateText);
  return [
    ...states,
    owner.kind !== "Pod" &&
      `${subjectText(subjectOf(owner))} has ${ready.length === 0 ? "no Ready pod" : counted(ready.length, "Ready pod")}.`,
    owner.kind === "Pod" ? "No controller replaces it." : replacementText(workload, ready),
    !isSnapshot && "The input lacks their nodes, so the trials start with healthy pods instead.",
  ]
    .filter(Boolean)
    .join(" ");
}

/** `alike` have the same reason. */
function stateText(alike: readonly BrokenPod[]): string {
  const { reason = "", pod } = alike[0] ?? {};
  const isOne = alike.length === 1;
  const names = `${isOne ? "Pod" : "Pods"} ${listText(alike.map((one) => one.pod.metadata.name))}`;
  const nodes = listText([...new Set(alike.flatMap((one) => one.pod.spec.nodeName ?? []))]);
  const [is, it] = isOne ? ["is", "it"] : ["are", "them"];
  const { waiting, finalizers } = pod?.status.trouble ?? {};
  if (reason === NODE_NOT_READY) return `${names} ${is} on a node that is not Ready (${nodes}).`;
  if (reason === TERMINATING) {
    const held = finalizers === undefined ? "" : ` (finalizers: ${listText(finalizers)})`;
    return `${names} ${is} ${faultText(reason)}${held}. A drain of ${nodes} waits for ${it}.`;
  }
  if (pod && isTerminal(pod.status))
    return `${names} failed with the reason ${reason}, and nothing has replaced ${it}.`;
  const restarts = Math.max(...alike.map((one) => one.pod.status.trouble?.restarts ?? 0));
  const details = [
    ...(waiting?.reason === reason ? [`${waiting.isInit ? "init " : ""}container ${waiting.container}`] : []),
    ...(restarts > 0 ? [`${isOne ? "" : "up to "}${counted(restarts, "restart")}`] : []),
  ];
  return `${names} ${is} ${faultText(reason)}${details.length === 0 ? "" : ` (${details.join(", ")})`}.`;
}

function replacementText({ owner, broken }: BrokenWorkload, ready: readonly Pod[]): string | undefined {
  const recurring = broken.find(({ recursIn }) => recursIn !== undefined);
  if (recurring !== undefined) {
    if (ready.length === 0)
      return "A replacement has the same template, and is assumed to fail in the same way.";
    const isSibling = ready.some(
      (pod) => controllerKeyOf(pod.metadata) === controllerKeyOf(recurring.pod.metadata),
    );
    return `A rollout is stuck halfway: only pods of another ${isSibling ? "revision" : "ReplicaSet"} are Ready, and a replacement of a broken pod is assumed to fail in the same way.`;
  }
  const isHeld = ({ reason }: BrokenPod): boolean => reason === TERMINATING || reason === NODE_NOT_READY;
  if (broken.some((one) => !isHeld(one) && one.reason !== UNSCHEDULABLE && !isTerminal(one.pod.status)))
    return "Other pods of the same template are Ready, so it is unknown whether a replacement would start. The trials assume that it does.";
  return broken.some(isHeld) && managedBy("StatefulSet", owner) !== undefined
    ? "A StatefulSet replaces a pod only when the old one is gone."
    : undefined;
}
