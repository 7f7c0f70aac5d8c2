/** Finds the workloads that get no new pods while a Service is down, because it answers an admission webhook. */
import type { BlockedPods } from "../../base/check/result.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { listText, nameText } from "../../base/words.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { PodIndex } from "../../kube/rules/pod-index.ts";
import { podWebhooks } from "../../kube/rules/pod-webhooks.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";

/** The returned function takes the Services that are down. */
export function blockedPodsFinder(
  objects: readonly KubernetesObject[],
): (services: readonly string[]) => BlockedPods | undefined {
  const failing = podWebhooks(objects).filter(({ webhook }) => webhook.failurePolicy === "Fail");
  let index: PodIndex | undefined;
  return (services) => {
    const down = failing.filter(({ service }) =>
      services.includes(subjectOf({ kind: "Service", metadata: service })),
    );
    if (down.length === 0) return undefined;
    index ??= new PodIndex(objects);
    const pods = index;
    const templates = pods.namespaces
      .flatMap((namespace) => pods.inNamespace(namespace))
      .filter(({ object }) => object.kind !== "Pod");
    const ownersWith = (test: "appliesTo" | "mayApplyTo"): string[] => {
      const matched = templates.filter(({ object, labels }) =>
        down.some((one) => one[test](object.metadata.namespace, labels)),
      );
      return sortTexts([...new Set(matched.map(({ owner }) => subjectOf(owner)))]);
    };
    const workloads = ownersWith("appliesTo");
    return {
      webhooks: [...new Set(down.map(({ webhook }) => webhook.name))],
      workloads,
      possibleWorkloads: ownersWith("mayApplyTo").filter((one) => !workloads.includes(one)),
      hasMatchConditions: down.some(({ webhook }) => webhook.hasMatchConditions === true),
    };
  };
}

/** `own` are the workloads of the finding. The text starts with a space. */
export function blockedPodsText(blocked: BlockedPods, own: readonly string[]): string {
  const { webhooks, workloads, possibleWorkloads, hasMatchConditions } = blocked;
  const namesOf = (subjects: readonly string[]): string => listText([...new Set(subjects.map(nameText))]);
  const others = workloads.filter((one) => !own.includes(one));
  const possible = possibleWorkloads.filter((one) => !own.includes(one));
  const hooks = `the admission ${webhooks.length === 1 ? "webhook" : "webhooks"} ${listText(webhooks, 2)} (failurePolicy: Fail)`;
  const unless = hasMatchConditions ? ", unless its matchConditions exempt them" : "";
  const whose = others.length > 0 ? `of ${namesOf(others)}` : "that its selectors match";
  const sentences = [
    `The Service is the backend of ${hooks}. While it is down, the API server rejects new pods ${whose}${unless}: lost pods are not replaced, and rollouts and scale-ups stop.`,
    possible.length > 0 &&
      `Whether that includes ${namesOf(possible)} depends on labels of Namespaces that are not in the input.`,
    others.length < workloads.length &&
      "The webhook also matches its own pods, so it blocks their replacement.",
  ];
  return ` ${sentences.filter(Boolean).join(" ")}`;
}
