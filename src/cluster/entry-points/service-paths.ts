/**
 * Says which entry points a Service's requests pass. The entry points in front of an ingress controller forward to
 * the controller's Service, whatever Service the request is for.
 */
import { assert } from "../../base/assert.ts";
import type { ClusterCore } from "../core.ts";
import type { EntryPointModel } from "./rules/model.ts";

interface Ingress {
  readonly position: number;
  readonly service: number;
}

export class ServicePaths {
  readonly #ingresses: readonly Ingress[];
  /** For each entry point, the Services whose requests skip it. */
  readonly #bypassing: readonly ReadonlySet<number>[];
  /** The Services that have clients outside the cluster, which include health checks. */
  readonly #external: readonly number[];
  /** The request rate of the users outside the cluster, for each Service and centre. */
  readonly users: readonly { readonly service: number; readonly ratePerSecond: readonly number[] }[];
  /** For each entry point, the Service that its health check requests. */
  readonly checked: readonly (number | undefined)[];

  constructor({ store, model }: ClusterCore, models: readonly EntryPointModel[]) {
    const ids = new Map(store.services.map(({ id, namespace, name }) => [`${namespace}/${name}`, id]));
    const idOf = (name: string): number => {
      const id = ids.get(name);
      assert(id !== undefined, `service ${name} exists`);
      return id;
    };
    this.#ingresses = models.flatMap((one, position) => {
      if (one.kind !== "ingress") return [];
      const service = idOf(`${one.namespace}/${one.service}`);
      return [{ position, service }];
    });
    this.#bypassing = models.map(({ bypassedBy }) => new Set(bypassedBy?.map(idOf)));
    this.checked = models.map((one) =>
      one.kind === "dns" && one.checkedService !== undefined ? idOf(one.checkedService) : undefined,
    );
    this.users = model.traffic
      .filter(({ inCluster }) => !inCluster)
      .map(({ namespace, service, ratePerSecond }) => ({
        service: idOf(`${namespace}/${service}`),
        ratePerSecond,
      }));
    this.#external = [
      ...this.users.map(({ service }) => service),
      ...(model.network.externalServices ?? []).map(idOf),
      ...this.checked.filter((service) => service !== undefined),
    ];
  }

  /** Whether the Service's requests skip the entry point at `position`. */
  bypasses(position: number, service: number): boolean {
    return this.#bypassing[position]?.has(service) === true;
  }

  /** Returns the Service to which the entry point at `position` forwards the requests for `service`. */
  nextService(position: number, service: number): number {
    const next = this.#ingresses.find(
      (ingress) => ingress.position > position && !this.bypasses(ingress.position, service),
    );
    return next?.service ?? service;
  }

  /** Returns all Services to which the entry point at `position` forwards requests. */
  servicesAfter(position: number): number[] {
    const isAddress = this.#ingresses.every((ingress) => ingress.position !== position);
    const passing = this.#external.filter((service) => !(isAddress && this.bypasses(position, service)));
    return [...new Set(passing.map((service) => this.nextService(position, service)))];
  }

  /** Returns the Service of the ingress controller at `position`. */
  controllerAt(position: number): number {
    const ingress = this.#ingresses.find((one) => one.position === position);
    assert(ingress !== undefined, `entry point ${position} is an ingress controller`);
    return ingress.service;
  }

  /** Returns the position of the ingress controller that the Service selects, or undefined if there is none. */
  positionOf(service: number): number | undefined {
    return this.#ingresses.find((one) => one.service === service)?.position;
  }
}
