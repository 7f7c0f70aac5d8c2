/**
 * Admission webhooks (apiserver/pkg/admission/plugin/webhook). Before the API server creates a pod, it calls
 * the webhook's Service, whose pods can fail like any others. While they are unavailable, a webhook with
 * `failurePolicy: Fail` blocks the creation of every pod that it matches, including its own pods unless its
 * selectors exclude them.
 *
 * Wider rules also match the writes of the controllers (admitted-writes.ts). For example, a webhook for every
 * resource shares a node with a pod of `web`, and that node is lost. The dead pod then stays an endpoint, because
 * each update of its EndpointSlice is rejected until the webhook has been replaced.
 *
 * A webhook counts as registered from the moment its first pod is Ready, or from the start if a snapshot
 * has broken pods of it. Until then, or if the manifests contain no pods for it, it admits all pods. The
 * other writes pass until it has had an endpoint, which it could otherwise never get.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ControllerWrite, Webhook } from "../../kube/api/webhooks.ts";
import { calledWebhooks, type PodWebhook } from "../../kube/rules/pod-webhooks.ts";
import type { ClusterCore, WebhookAnswer } from "../core.ts";
import { centreAt, isForeign } from "../network/rules/locations.ts";
import type { ApiWrite, NewPod } from "../store/writes.ts";
import { IN_CLUSTER } from "../traffic/in-cluster-clients.ts";
import type { RequestOutcomes } from "../traffic/request-outcomes.ts";
import { isSilent } from "../traffic/request-path.ts";
import { type AdmittedWrite, admittedWrite } from "./admitted-writes.ts";

interface CalledWebhook extends PodWebhook {
  /** The id of the webhook's Service, or -1 if the manifests do not contain it. */
  readonly serviceId: number;
  isRegistered: boolean;
  hadEndpoint: boolean;
}

const UNCALLED: WebhookAnswer = { isRefused: false, afterUs: 0 };

export class Webhooks {
  readonly #core: ClusterCore;
  readonly #answers: RequestOutcomes;
  readonly #webhooks: readonly CalledWebhook[];
  /** Those of them that match other writes than the creation of a pod. */
  readonly #wide: readonly CalledWebhook[];
  /** The number of rejected writes since the last successful one, by the key of their condition. */
  readonly #rejectionCounts = new Map<string, number>();

  /** Returns undefined if no webhook in the cluster intercepts a simulated write. */
  static of(core: ClusterCore, answers: RequestOutcomes): Webhooks | undefined {
    const called = calledWebhooks(core.model.objects).map((one) => ({
      ...one,
      serviceId: core.store.services.findIndex(
        ({ namespace, name }) => namespace === one.service.namespace && name === one.service.name,
      ),
      isRegistered: false,
      hadEndpoint: false,
    }));
    return called.length === 0 ? undefined : new Webhooks(core, answers, called);
  }

  private constructor(core: ClusterCore, answers: RequestOutcomes, called: readonly CalledWebhook[]) {
    this.#core = core;
    this.#answers = answers;
    this.#webhooks = called;
    this.#wide = called.filter(({ webhook }) => webhook.otherWrites !== undefined);
  }

  /**
   * Calls the webhooks for a write that an API server at `location` has received. Returns whether it is
   * rejected, and how long the server waits for unresponsive webhooks.
   */
  admit(operation: ApiWrite, location: number): WebhookAnswer {
    if (operation.type === "createPod") return this.#admitPod(operation.pod, location);
    for (const called of this.#wide) called.hadEndpoint ||= this.#hasEndpoint(called.serviceId);
    const admitted = this.#wide.length === 0 ? undefined : admittedWrite(operation, this.#core);
    return admitted === undefined ? UNCALLED : this.#admitOther(admitted, location);
  }

  #admitPod(pod: NewPod, location: number): WebhookAnswer {
    const matching = this.#webhooks.filter((called) => {
      if (!called.webhook.asksForNewPods || !called.appliesTo(pod.namespace, pod.template.labels))
        return false;
      called.isRegistered ||= this.#wasReady(called.serviceId);
      return called.isRegistered;
    });
    const { rejecting, afterUs } = this.#call(matching, location);
    this.#report(pod.workload, undefined, rejecting);
    if (rejecting !== undefined)
      this.#core.observer.podRefused(pod, { kind: "webhook", webhook: rejecting.webhook.name });
    return { isRefused: rejecting !== undefined, afterUs };
  }

  #admitOther({ write, of, namespace, labels }: AdmittedWrite, location: number): WebhookAnswer {
    const matching = this.#wide.filter(
      ({ webhook, hadEndpoint, appliesTo }) =>
        hadEndpoint && webhook.otherWrites?.includes(write) && appliesTo(namespace, labels),
    );
    const { rejecting, afterUs } = this.#call(matching, location);
    this.#report(of, write, rejecting);
    return { isRefused: rejecting !== undefined, afterUs };
  }

  #call(
    matching: readonly CalledWebhook[],
    location: number,
  ): { rejecting: CalledWebhook | undefined; afterUs: Micros } {
    let mutatingUs = 0;
    let validatingUs = 0;
    let rejecting: CalledWebhook | undefined;
    for (const called of matching) {
      const { webhook, isMutating, serviceId: service } = called;
      if (rejecting !== undefined && isMutating) continue;
      const failureUs = this.#callFailureUs(service, location, webhook);
      if (failureUs === undefined) continue;
      if (isMutating) mutatingUs += failureUs;
      else validatingUs = Math.max(validatingUs, failureUs);
      if (webhook.failurePolicy === "Fail") rejecting ??= called;
    }
    return { rejecting, afterUs: mutatingUs + validatingUs };
  }

  /**
   * The centre in which the calls of an API server enter the pod network. A managed one uses any that it reaches, and
   * prefers that of the pod that it calls.
   */
  #entryCentre(location: number, preferred = -1): number {
    const { model, network } = this.#core;
    const { centres } = model.topology;
    const reached = centres.filter(({ id }) => !isForeign(model, id) && network.connected(location, id));
    const own = centres[centreAt(model, location)];
    return (own ?? reached.find(({ id }) => id === preferred) ?? reached[0])?.id ?? 0;
  }

  #hasEndpoint(service: number): boolean {
    return service >= 0 && this.#core.store.service(service).endpoints.length > 0;
  }

  #wasReady(service: number): boolean {
    const { pods, faults } = this.#core.store;
    return pods.some(
      (pod) => (pod.readyUs >= 0 || faults.of(pod) !== undefined) && pod.services.includes(service),
    );
  }

  /**
   * Simulates one call to a webhook. Returns undefined if the call succeeds. Otherwise returns the time until
   * the call fails, which is 0 or the webhook's timeout.
   */
  #callFailureUs(service: number, location: number, { timeoutSeconds }: Webhook): Micros | undefined {
    const pods = this.#answers.endpointsFor(service, this.#entryCentre(location), false);
    const picked = pods[Math.floor(this.#core.noise.uniform("webhook") * pods.length)];
    if (picked === undefined) return 0;
    const pod = this.#core.store.pod(picked);
    const centre = this.#entryCentre(location, this.#core.model.topology.nodes[pod.node]?.centre);
    const fate = this.#answers.fateOf(pod, centre, IN_CLUSTER, service);
    if (fate !== "served") return isSilent(fate) ? timeoutSeconds * SECOND : 0;
    const rate = this.#answers.callSuccessRate(pod, this.#answers.centreOf(pod));
    return rate < 1 && this.#core.noise.uniform("webhook") >= rate ? 0 : undefined;
  }

  /** Updates the subject's condition in the results. `write` is undefined for the creation of a pod. */
  #report(of: string, write: ControllerWrite | undefined, rejecting: CalledWebhook | undefined): void {
    const key = write === undefined ? `webhook/${of}` : `webhook/${of}/${write}`;
    const before = this.#rejectionCounts.get(key);
    if (rejecting === undefined) {
      if (before === undefined) return;
      this.#rejectionCounts.delete(key);
      this.#core.observer.condition(key, undefined);
      return;
    }
    const amount = (before ?? 0) + 1;
    this.#rejectionCounts.set(key, amount);
    const facts = {
      ...(write && { write }),
      ...(this.#admitsOwnPods(rejecting) && { blocksItself: true as const }),
    };
    this.#core.observer.condition(key, {
      of,
      condition: write === undefined ? "refused" : "writeRefused",
      cause: null,
      amount,
      unit: "requests",
      detail: rejecting.webhook.name,
      ...(Object.keys(facts).length > 0 && { facts }),
    });
  }

  #admitsOwnPods({ serviceId, appliesTo }: CalledWebhook): boolean {
    const own = this.#core.store.pods.find(({ services }) => services.includes(serviceId));
    return own !== undefined && appliesTo(own.namespace, own.template.labels);
  }
}
