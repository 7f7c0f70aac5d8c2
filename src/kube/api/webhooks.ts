/** Admission webhooks (admissionregistration.k8s.io). */
import type { LabelSelector, ObjectMeta } from "./metadata.ts";

/** The admission webhooks that the API server calls before it creates or updates objects. */
export interface WebhookConfiguration {
  readonly kind: "MutatingWebhookConfiguration" | "ValidatingWebhookConfiguration";
  readonly metadata: ObjectMeta;
  readonly webhooks: readonly Webhook[];
}

export interface Webhook {
  readonly name: string;
  /** The Service that serves the webhook. It is undefined if the webhook is configured with a URL instead. */
  readonly service?: { readonly namespace: string; readonly name: string };
  readonly asksForNewPods: boolean;
  /** The further writes that its rules match, if there are any. */
  readonly otherWrites?: readonly ControllerWrite[];
  /** What happens to the request if the webhook does not respond. */
  readonly failurePolicy: "Fail" | "Ignore";
  readonly timeoutSeconds: number;
  /** The namespaces whose objects are sent to the webhook. If this is undefined, all namespaces match. */
  readonly namespaceSelector?: LabelSelector;
  readonly objectSelector?: LabelSelector;
  /** Its CEL expressions are not evaluated. */
  readonly hasMatchConditions?: true;
}

/**
 * The API group of each write, apart from the creation of a pod, that the cluster needs in order to recover. The keys are an
 * operation and a resource, as in a webhook's rules.
 */
export const CONTROLLER_WRITES = {
  "UPDATE endpointslices": "discovery.k8s.io",
  "CREATE pods/binding": "",
  "CREATE pods/eviction": "",
  "UPDATE pods": "",
  "UPDATE pods/status": "",
  "DELETE pods": "",
  "CREATE nodes": "",
  "UPDATE nodes": "",
  "UPDATE nodes/status": "",
  "DELETE nodes": "",
  "CREATE replicasets": "apps",
  "UPDATE replicasets": "apps",
  "UPDATE replicasets/status": "apps",
  "UPDATE replicasets/scale": "apps",
  "UPDATE deployments/scale": "apps",
  "UPDATE statefulsets/scale": "apps",
  "UPDATE leases": "coordination.k8s.io",
} as const;

export type ControllerWrite = keyof typeof CONTROLLER_WRITES;
