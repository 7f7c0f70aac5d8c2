/** Decides how the last proxy before the pods, an ingress controller or a load balancer with passive checks, retries each Service's requests. */
import { MILLISECOND } from "../../base/units/time.ts";
import { shortestClientWaitUs } from "../traffic/client-wait.ts";
import type { RequestOutcomes } from "../traffic/request-outcomes.ts";
import { Ejections, type Tries } from "./ejections.ts";
import type { EntryPointContext, RetryPolicy } from "./entry-point.ts";
import type { IngressModel, IngressRetries, PassiveBalancerModel } from "./rules/model.ts";

export class ProxyRetries {
  readonly #default: RetryPolicy;
  readonly #byService = new Map<number, RetryPolicy>();
  readonly #ejections: Ejections | undefined;

  constructor(
    model: IngressModel | PassiveBalancerModel,
    context: EntryPointContext,
    outcomes: RequestOutcomes,
  ) {
    const { store } = context.core;
    const clientWaitUs = shortestClientWaitUs(context.core.model);
    const podTries: Tries = {
      fateOf: (entry, pod, service) => outcomes.fateOf(pod, entry, outcomes.users.from, service),
      timeoutMs: (service) => {
        const { onTimeout, connectTimeoutUs = Infinity } = this.policyOf(service);
        return onTimeout ? connectTimeoutUs / MILLISECOND : Infinity;
      },
    };
    const ejections =
      model.passive && new Ejections(model, model.passive, context, ratesPerProxy(model, context), podTries);
    this.#ejections = ejections;
    const policyOf = ({
      connectTimeoutUs,
      tries,
      retriesRefusals,
      retriesTimeouts,
    }: IngressRetries): RetryPolicy => ({
      onRefusal: retriesRefusals,
      onTimeout: retriesTimeouts && connectTimeoutUs < clientWaitUs,
      ...(retriesTimeouts && { connectTimeoutUs }),
      tries,
      ...(ejections && { activePods: (service, entry, pods) => ejections.activePods(service, entry, pods) }),
    });
    if (model.kind === "passiveBalancer") {
      // It tries each node once, as nginx does, which is more attempts than any user waits for.
      this.#default = policyOf({ ...model, tries: Infinity, retriesRefusals: true, retriesTimeouts: true });
      return;
    }
    this.#default = policyOf(model);
    for (const { id, namespace, name } of store.services) {
      const own = model.retriesByService[`${namespace}/${name}`];
      if (own !== undefined) this.#byService.set(id, policyOf(own));
    }
  }

  get ejectsPods(): boolean {
    return this.#ejections !== undefined;
  }

  policyOf(service: number): RetryPolicy {
    return this.#byService.get(service) ?? this.#default;
  }
}

function ratesPerProxy(
  model: IngressModel | PassiveBalancerModel,
  context: EntryPointContext,
): (service: number) => number {
  const { core } = context;
  const proxyCount = proxyCounter(model, context);
  return (service) => {
    const { namespace, name } = core.store.service(service);
    const users = core.model.traffic.find((one) => one.namespace === namespace && one.service === name);
    const rate = users?.ratePerSecond.reduce((sum, one) => sum + one, 0) ?? 0;
    return rate / Math.max(1, proxyCount());
  };
}

/** Returns a function that counts the proxies over which the requests are spread. */
function proxyCounter(model: IngressModel | PassiveBalancerModel, context: EntryPointContext): () => number {
  const { core, proxies } = context;
  if (model.kind === "passiveBalancer") {
    const chain = core.model.network.entryPoints ?? [];
    const isBehindOneAddress = chain[chain.indexOf(model) - 1]?.kind === "vrrp";
    return () => (isBehindOneAddress ? 1 : model.hosts.filter((host) => context.isUp(host)).length);
  }
  const service = core.store.services.find(
    ({ namespace, name }) => namespace === model.namespace && name === model.service,
  );
  return () => (service === undefined ? 0 : proxies.endpoints(service.id, 0).length);
}
