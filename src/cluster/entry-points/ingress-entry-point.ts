/**
 * An ingress controller that runs as pods. Requests reach those pods through each centre's kube-proxy rules,
 * and the pods fail together with their nodes. A request also fails with a call that the controller makes for it,
 * such as one to an authentication server.
 */
import { sumOf } from "../../base/units/lists.ts";
import type { RequestOutcomes } from "../traffic/request-outcomes.ts";
import {
  type CentreFraction,
  type EntryPoint,
  type EntryPointContext,
  fractionsByCentre,
  sentFrom,
} from "./entry-point.ts";

export class IngressEntryPoint implements EntryPoint {
  readonly #context: EntryPointContext;
  readonly #outcomes: RequestOutcomes;
  /** The id of the Service that selects the ingress controller's pods. */
  readonly service: number;

  constructor(service: number, context: EntryPointContext, outcomes: RequestOutcomes) {
    this.#context = context;
    this.#outcomes = outcomes;
    this.service = service;
    const { core, proxies, serving } = context;
    const notify = (): void => context.changed({ sinceUs: core.sim.now, milestones: [], service });
    proxies.onChange((changed) => {
      if (changed === service) notify();
    });
    serving.onServing((pod) => {
      if (pod.services.includes(service)) notify();
    });
  }

  forward(centre: number, service: number): readonly CentreFraction[] {
    if (!this.#context.core.network.isCentrePowered(centre)) return [];
    const path = this.#outcomes.walk(this.service, centre, this.#outcomes.users);
    if (path === "missing") return [];
    if (path === "outside") return [{ centre, fraction: 1 }];
    // A health check asks for no Service. The calls for a request to the controller itself count at its pod.
    const makesCalls = service >= 0 && service !== this.service;
    const sums = new Map<number, number>();
    for (const { targets, fraction } of path) {
      const { endpoints } = targets;
      const served = endpoints.filter(({ fate }) => fate === "served");
      for (const to of fractionsByCentre(
        served.map((one) => one.centre),
        endpoints.length,
      )) {
        const own = served.filter((one) => one.centre === to.centre);
        const passing = makesCalls
          ? sumOf(own, ({ pod }) => this.#outcomes.callSuccessRate(pod, to.centre)) / own.length
          : 1;
        if (passing > 0) sums.set(to.centre, (sums.get(to.centre) ?? 0) + fraction * to.fraction * passing);
      }
    }
    const parts = [...sums].map(([to, fraction]) => ({ centre: to, fraction }));
    return sentFrom(this.#context.core, centre, parts);
  }

  refresh(): void {
    // There is no cached state: `forward` inspects the pods on every call.
  }

  get description(): string {
    return `${this.#context.core.store.service(this.service).endpoints.length} proxies`;
  }
}
