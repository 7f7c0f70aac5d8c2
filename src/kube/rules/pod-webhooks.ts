/** Which admission webhooks the API server calls for a write (apiserver/pkg/admission/plugin/webhook/predicates). */
import type { LabelSelector, Labels } from "../api/metadata.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { compileLabelSelector, type LabelsMatcher } from "../api/selectors.ts";
import type { Webhook } from "../api/webhooks.ts";

/** The label that holds a namespace's name (NamespaceDefaultLabelName). */
export const NAMESPACE_NAME = "kubernetes.io/metadata.name";

export interface PodWebhook {
  readonly configuration: KubernetesObject;
  readonly webhook: Webhook;
  readonly service: NonNullable<Webhook["service"]>;
  /** Mutating webhooks are called first, one after another. Validating webhooks are then called in parallel. */
  readonly isMutating: boolean;
  /** A namespace without a Namespace object has only the label with its name. It is undefined for a Node. */
  appliesTo(namespace: string | undefined, labels: Labels): boolean;
  /** Whether it would apply if a namespace without a Namespace object had the labels that the selector asks for. */
  mayApplyTo(namespace: string, labels: Labels): boolean;
}

/** Returns the webhooks whose rules match the creation of a pod. */
export function podWebhooks(objects: readonly KubernetesObject[]): PodWebhook[] {
  return calledWebhooks(objects).filter(({ webhook }) => webhook.asksForNewPods);
}

/**
 * Returns the webhooks whose rules match a new pod or a write of the controllers. A webhook with a URL instead of a Service
 * runs outside the cluster. It is assumed to be available, and is left out.
 */
export function calledWebhooks(objects: readonly KubernetesObject[]): PodWebhook[] {
  const namespaces = new Map(
    objects.flatMap(({ kind, metadata }) =>
      kind === "Namespace" ? [[metadata.name, metadata.labels] as const] : [],
    ),
  );
  const labelsOf = (name: string): Labels => ({ ...namespaces.get(name), [NAMESPACE_NAME]: name });
  return objects.flatMap((object) =>
    ("webhooks" in object ? object.webhooks : []).flatMap((webhook): PodWebhook[] => {
      const { service, asksForNewPods, otherWrites, namespaceSelector, objectSelector } = webhook;
      if (!(asksForNewPods || otherWrites) || service === undefined) return [];
      const [inNamespace, matches] = [predicateOf(namespaceSelector), predicateOf(objectSelector)];
      const byName = predicateOf(namespaceSelector && onlyByName(namespaceSelector));
      return [
        {
          configuration: object,
          webhook,
          service,
          isMutating: object.kind === "MutatingWebhookConfiguration",
          appliesTo: (namespace, labels) =>
            (namespace === undefined || inNamespace(labelsOf(namespace))) && matches(labels),
          mayApplyTo: (namespace, labels) =>
            !namespaces.has(namespace) && byName(labelsOf(namespace)) && matches(labels),
        },
      ];
    }),
  );
}

/**
 * Whether the input lacks the webhook's Service without showing that the cluster does. A snapshot shows it if it has
 * other Services of that namespace, or those of all namespaces, for which `default` and `kube-system` together stand.
 */
export function isServiceUnknown(
  { service }: PodWebhook,
  objects: readonly KubernetesObject[],
  isSnapshot: boolean,
): boolean {
  const services = objects.flatMap(({ kind, metadata }) => (kind === "Service" ? metadata : []));
  const covers = (namespace: string): boolean => services.some((one) => one.namespace === namespace);
  if (isSnapshot) return !covers(service.namespace) && !(covers("default") && covers("kube-system"));
  return !services.some(({ namespace, name }) => namespace === service.namespace && name === service.name);
}

function predicateOf(selector: LabelSelector | undefined): LabelsMatcher {
  return selector === undefined ? () => true : compileLabelSelector(selector);
}

function onlyByName({ matchLabels, matchExpressions }: LabelSelector): LabelSelector {
  const name = matchLabels[NAMESPACE_NAME];
  return {
    matchLabels: name === undefined ? {} : { [NAMESPACE_NAME]: name },
    matchExpressions: matchExpressions.filter(({ key }) => key === NAMESPACE_NAME),
  };
}
