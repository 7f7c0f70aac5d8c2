/** Reports a webhook that rejects new pods now, because no pod is behind its Service. */
import { NO_HARM } from "../../base/check/result.ts";
import { listText, subjectText } from "../../base/words.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { ownersOf } from "../../kube/rules/pod-index.ts";
import { isServiceUnknown, type PodWebhook, podWebhooks } from "../../kube/rules/pod-webhooks.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { blockedPodsFinder } from "../../remedies/manifests/blocked-pods.ts";
import { brokenWorkloads } from "../../remedies/manifests/present-state.ts";
import type { Defect } from "../trials/types.ts";
import type { Detected, Inspection, Rule } from "./rule.ts";

export const webhookDown: Rule = {
  summary: "An admission webhook that has no pods, and rejects new pods now",
  help: {
    description:
      "The snapshot has a webhook for new pods with `failurePolicy: Fail`, but its Service is missing or has no pods. The API server rejects every pod that the webhook matches, so the cluster looks healthy until a pod has to be replaced. The finding is critical if the webhook certainly matches a workload, and otherwise a warning.",
    remedy:
      "Start the webhook's pods again, or delete the webhook configuration if its controller was uninstalled. Exclude the webhook's own namespace with a `namespaceSelector`, so that it cannot block its own pods.",
  },
  detect: { inManifests: deadWebhooks },
  title: ({ name }) => `${name} is down now, and its admission webhook rejects new pods`,
  treatment: {
    candidates: [],
    advice: "Start the webhook's pods again, or delete its configuration if it is no longer used.",
  },
  harmLabel: "rejects new pods",
};

function deadWebhooks(input: Inspection): Detected<Defect>[] {
  const { objects, isSnapshot } = input;
  const failing = (isSnapshot ? podWebhooks(objects) : []).filter(
    (one) => one.webhook.failurePolicy === "Fail" && !isServiceUnknown(one, objects, isSnapshot),
  );
  const blockedBy = blockedPodsFinder(objects);
  const byService = Map.groupBy(failing, ({ service }) => subjectOf({ kind: "Service", metadata: service }));
  return [...byService].flatMap(([service, webhooks]) => {
    const outage = outageOf(service, webhooks, input);
    const blocked = outage && blockedBy([service]);
    const [first] = webhooks;
    if (outage === undefined || blocked === undefined || first === undefined) return [];
    const workloads = outage.owners.map(subjectOf);
    return {
      severity: blocked.workloads.length > 0 && !blocked.hasMatchConditions ? "critical" : "warning",
      trial: { kind: "start", target: "" },
      figures: { ...NO_HARM, lowestSuccessRate: 0, untilRepair: true },
      service,
      object: subjectOf(first.configuration),
      alsoDown: [service],
      involved: workloads,
      workloads,
      why: `${outage.why} The trials assume that the webhook is repaired.`,
      present: { pods: [], budgets: [] },
    };
  });
}

/** Returns undefined if the Service has pods or will get some. The rule broken-pods reports those that are broken. */
function outageOf(
  subject: string,
  webhooks: readonly PodWebhook[],
  { services, index, given }: Inspection,
): { why: string; owners: KubernetesObject[] } | undefined {
  const service = services.find((one) => subjectOf(one) === subject);
  if (service === undefined) return { why: `The snapshot has no ${subjectText(subject)}.`, owners: [] };
  if (service.type === "ExternalName" || Object.keys(service.selector ?? {}).length === 0) return undefined;
  const sources = index.behind(service);
  if (sources.some(({ object }) => object.kind === "Pod")) return undefined;
  const owners = ownersOf(sources);
  if (owners.length === 0) return { why: `${subjectText(subject)} selects no pod.`, owners };
  const names = listText(owners.map((one) => subjectText(subjectOf(one))));
  if (owners.every((one) => isScalable(one) && one.replicas === 0))
    return { why: `${names} ${owners.length === 1 ? "is" : "are"} scaled to zero.`, owners };
  if (brokenWorkloads(given).some(({ owner }) => owners.some((one) => subjectOf(one) === subjectOf(owner))))
    return undefined;
  // A ReplicaSet shows that the workload is installed, and is not a manifest that was added to the snapshot.
  const isDeadlocked =
    sources.some(({ object }) => object.kind === "ReplicaSet") &&
    sources.every(({ object, labels }) =>
      webhooks.some(
        (one) => !one.webhook.hasMatchConditions && one.appliesTo(object.metadata.namespace, labels),
      ),
    );
  return isDeadlocked ? { why: `No pod of ${names} exists.`, owners } : undefined;
}
