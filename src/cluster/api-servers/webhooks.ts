/**
 * Admission webhooks (apiserver/pkg/admission/plugin/webhook): before the API server makes a pod it asks a Service, whose
 * pods may be gone like any others. Then a webhook with failurePolicy Fail keeps every pod from being made that it is
 * asked about, its own among them where nobody has left those out.
 *
 * Nobody registers a webhook before its first pod is Ready: until then, and where the manifests have none, all pods pass.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { Webhook, WebhookConfiguration } from "../../kube/api/objects.js";
import { compileLabelSelector, type LabelsMatcher } from "../../kube/api/selectors.js";
import type { ClusterCore, WebhookAnswer } from "../core.js";
import type { NewPod } from "../store/writes.js";
import type { Answers } from "../traffic/answers.js";

/** Every namespace has a label with its name (NamespaceDefaultLabelName). */
const NAMESPACE_NAME = "kubernetes.io/metadata.name";

interface Asked {
  readonly webhook: Webhook;
  /** Mutating ones are asked one after the other, and first; the others all at once. */
  readonly isMutating: boolean;
  /** -1: the manifests have no such Service. */
  readonly service: number;
  readonly wants: (pod: NewPod) => boolean;
  isRegistered: boolean;
}

export class Webhooks {
  readonly #core: ClusterCore;
  readonly #answers: Answers;
  readonly #asked: readonly Asked[];
  /** By workload: tries that were refused since its last new pod. */
  readonly #refused = new Map<string, number>();

  /** undefined: nobody in the cluster is asked about pods. */
  static of(core: ClusterCore, answers: Answers): Webhooks | undefined {
    const namespaces = new Map(
      core.model.objects.flatMap((object) =>
        object.kind === "Namespace" ? [[object.metadata.name, object.metadata.labels] as const] : [],
      ),
    );
    const labelsOf = (name: string) => ({ ...namespaces.get(name), [NAMESPACE_NAME]: name });
    const configurations = core.model.objects.filter(
      (object): object is WebhookConfiguration =>
        object.kind === "MutatingWebhookConfiguration" || object.kind === "ValidatingWebhookConfiguration",
    );
    const asked = configurations.flatMap(({ kind, webhooks }) =>
      webhooks.flatMap((webhook): Asked[] => {
        const { service, asksForNewPods, namespaceSelector, objectSelector } = webhook;
        // One with an address of its own is outside, and answers.
        if (!asksForNewPods || service === undefined) return [];
        const inNamespace = predicateOf(namespaceSelector);
        const matches = predicateOf(objectSelector);
        return [
          {
            webhook,
            isMutating: kind === "MutatingWebhookConfiguration",
            service: core.store.services.findIndex(
              ({ namespace, name }) => namespace === service.namespace && name === service.name,
            ),
            wants: ({ namespace, template }) => inNamespace(labelsOf(namespace)) && matches(template.labels),
            isRegistered: false,
          },
        ];
      }),
    );
    return asked.length === 0 ? undefined : new Webhooks(core, answers, asked);
  }

  private constructor(core: ClusterCore, answers: Answers, asked: readonly Asked[]) {
    this.#core = core;
    this.#answers = answers;
    this.#asked = asked;
  }

  /** An API server in this centre is to make the pod: whether it may, and how long it waits for those that are silent. */
  ask(pod: NewPod, centre: number): WebhookAnswer {
    let mutatingUs = 0;
    let validatingUs = 0;
    let refusing: Webhook | undefined;
    for (const asked of this.#asked) {
      const { webhook, isMutating, service, wants } = asked;
      if (!wants(pod) || (refusing !== undefined && isMutating)) continue;
      asked.isRegistered ||= this.#wasReady(service);
      if (!asked.isRegistered) continue;
      const silentUs = this.#callUs(service, centre, webhook);
      if (silentUs === undefined) continue;
      if (isMutating) mutatingUs += silentUs;
      else validatingUs = Math.max(validatingUs, silentUs);
      if (webhook.failurePolicy === "Fail") refusing ??= webhook;
    }
    this.#tell(pod.workload, refusing);
    return { isRefused: refusing !== undefined, afterUs: mutatingUs + validatingUs };
  }

  #wasReady(service: number): boolean {
    return this.#core.store.pods.some(({ services, readyUs }) => readyUs >= 0 && services.includes(service));
  }

  /** undefined: it answers. Else so long until the call has failed: at once, or when its time is over. */
  #callUs(service: number, centre: number, { timeoutSeconds }: Webhook): Micros | undefined {
    const pods = this.#answers.endpointsFor(service, centre, false);
    const picked = pods[Math.floor(this.#core.noise.uniform("webhook") * pods.length)];
    if (picked === undefined) return 0;
    const pod = this.#core.store.pod(picked);
    if (this.#answers.reaches(centre, pod)) return undefined;
    const isSilent = this.#answers.passesOn({ refused: false, silent: true, tries: 1 }, centre, pod);
    return isSilent ? timeoutSeconds * SECOND : 0;
  }

  /** For who reads the results. */
  #tell(workload: string, refusing: Webhook | undefined): void {
    const before = this.#refused.get(workload);
    if (refusing === undefined) {
      if (before === undefined) return;
      this.#refused.delete(workload);
      this.#core.observer.condition(`webhook/${workload}`, undefined);
      return;
    }
    const amount = (before ?? 0) + 1;
    this.#refused.set(workload, amount);
    this.#core.observer.condition(`webhook/${workload}`, {
      of: workload,
      condition: "refused",
      cause: null,
      amount,
      unit: "requests",
      detail: refusing.name,
    });
  }
}

function predicateOf(selector: Webhook["objectSelector"]): LabelsMatcher {
  return selector === undefined ? () => true : compileLabelSelector(selector);
}
