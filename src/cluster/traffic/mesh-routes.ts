/**
 * The proxies of the clients that are in a service mesh. They take the place of kube-proxy: they split the requests among
 * subsets, connect to Ready pods themselves, retry and eject. They are assumed to learn of endpoints as fast as kube-proxy.
 */
import { present } from "../../base/assert.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { ClusterCore } from "../core.ts";
import { Ejections, type Tries } from "../entry-points/ejections.ts";
import type { RetryPolicy } from "../entry-points/entry-point.ts";
import type { MeshDestinationModel, MeshModel, MeshRouteModel } from "../model/mesh.ts";
import { DelayedViews } from "./delayed-views.ts";
import { IN_CLUSTER } from "./in-cluster-clients.ts";
import type { RequestOutcomes } from "./request-outcomes.ts";
import type { Client } from "./request-path.ts";

export interface MeshRoute {
  readonly model: MeshRouteModel;
  readonly destinations: readonly MeshDestination[];
}

export interface MeshDestination {
  readonly model: MeshDestinationModel;
  readonly service: number;
  readonly retryPolicy: RetryPolicy;
  /** Whether an endpoint of the Service is in the subset. */
  has(pod: number): boolean;
}

export class MeshRoutes {
  readonly #core: ClusterCore;
  readonly #outcomes: Pick<RequestOutcomes, "fateOf">;
  readonly #views: DelayedViews;
  /** By Service, and then by the calling workload. */
  readonly #routes = new Map<number, Map<string | undefined, MeshRoute>>();
  /** For each Service, the others whose requests are routed to it. */
  readonly #sources = new Map<number, Set<number>>();
  #hasEjected = false;

  constructor(core: ClusterCore, { routes }: MeshModel, outcomes: Pick<RequestOutcomes, "fateOf">) {
    this.#core = core;
    this.#outcomes = outcomes;
    this.#views = new DelayedViews(core, "mesh-view");
    const ids = new Map(core.store.services.map(({ id, namespace, name }) => [`${namespace}/${name}`, id]));
    const idOf = (name: string): number => present(ids.get(name), `service ${name} exists`);
    for (const model of routes) {
      const service = idOf(model.service);
      const destinations = model.destinations.map((one) => this.#destination(model, one, idOf(one.service)));
      this.#routes.set(
        service,
        (this.#routes.get(service) ?? new Map()).set(model.from, { model, destinations }),
      );
      for (const { service: other } of destinations)
        if (other !== service) this.#sources.set(other, (this.#sources.get(other) ?? new Set()).add(service));
    }
  }

  /** Returns undefined for a client that is not in a mesh. */
  of(service: number, { from, isExternal }: Pick<Client, "from" | "isExternal">): MeshRoute | undefined {
    return this.#routes.get(service)?.get(isExternal || from === IN_CLUSTER ? undefined : from);
  }

  /** Returns the destinations of the Service's requests, for all clients. */
  destinationsOf(service: number): MeshDestination[] {
    return [...(this.#routes.get(service)?.values() ?? [])].flatMap(({ destinations }) => destinations);
  }

  /** Returns the other Services whose requests go to the pods of this one. */
  sourcesOf(service: number): Iterable<number> {
    return this.#sources.get(service) ?? [];
  }

  /** Ejects the pods that are due, or lets them return. Returns whether there were any. */
  applyEjections(): boolean {
    this.#hasEjected = false;
    this.#views.applyDue();
    return this.#hasEjected;
  }

  #destination(route: MeshRouteModel, model: MeshDestinationModel, service: number): MeshDestination {
    const { store } = this.#core;
    const { labels } = model.subset ?? { labels: {} };
    const matches = labels && compileMatchLabels(labels);
    const ejections = this.#ejections(route, model);
    return {
      model,
      service,
      retryPolicy: {
        ...model.retries,
        ...(ejections && { activePods: ejections.activePods.bind(ejections) }),
      },
      has: (pod) => matches?.(store.pod(pod).template.labels) === true,
    };
  }

  #ejections(
    route: MeshRouteModel,
    { ejection, fraction, subset }: MeshDestinationModel,
  ): Ejections | undefined {
    if (ejection === undefined) return undefined;
    const core = this.#core;
    const users = core.model.traffic.find((one) => `${one.namespace}/${one.service}` === route.service);
    const rates = (route.from === undefined ? users?.ratePerSecond : undefined)?.filter((rate) => rate > 0);
    // The users are taken for one proxy in each centre. The rate of calls is unknown, so their errors count at once.
    const ratePerProxy = rates
      ? (fraction * rates.reduce((sum, rate) => sum + rate, 0)) / rates.length
      : Infinity;
    const tries: Tries = {
      fateOf: (entry, pod, service) => this.#outcomes.fateOf(pod, entry, route.from ?? IN_CLUSTER, service),
      timeoutMs: () => ejection.silenceMs,
    };
    const context = {
      core,
      views: this.#views,
      randomFor: (subject: string) => () => core.streams.counted(`mesh/${subject}`).uniform(core.sim.now, 0),
      changed: () => {
        this.#hasEjected = true;
      },
    };
    const proxy = { kind: "mesh", name: `${route.from ?? "users"}/${subset?.name ?? ""}` } as const;
    return new Ejections(proxy, ejection, context, () => ratePerProxy, tries);
  }
}
