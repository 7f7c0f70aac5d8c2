/** Holds the request counts of every Service with traffic, and what is needed to explain their failures. */
import { fail } from "../../base/assert.ts";
import type { ClusterCore } from "../core.ts";
import type { RequestOutcomes } from "../traffic/request-outcomes.ts";
import { PathDiagnosis } from "./path-diagnosis.ts";
import type { Losses } from "./pod-losses.ts";
import { RequestCounts } from "./request-counts.ts";
import { workloadsBehind } from "./workload-replicas.ts";

export class Requests {
  readonly losses: Losses;
  readonly #core: ClusterCore;
  readonly #outcomes: RequestOutcomes;
  readonly #counts = new Map<number, RequestCounts>();
  readonly #workloads = new Map<number, readonly string[]>();

  constructor(core: ClusterCore, outcomes: RequestOutcomes, losses: Losses) {
    this.#core = core;
    this.#outcomes = outcomes;
    this.losses = losses;
  }

  addService(service: number, ratePerSecond: number): void {
    const { namespace, name } = this.#core.store.service(service);
    const of = `service/${namespace}/${name}`;
    this.#counts.set(
      service,
      new RequestCounts(of, ratePerSecond, this.#core.model.warmUpUs, this.losses.failures),
    );
  }

  /** The ids of the Services that receive user traffic, in ascending order. */
  get services(): readonly number[] {
    return [...this.#counts.keys()].sort((a, b) => a - b);
  }

  countsOf(service: number): RequestCounts {
    return this.#counts.get(service) ?? fail(`service ${service} has users`);
  }

  /** Returns the workloads whose pods the Service selects, or to which a mesh routes its requests. */
  workloadsOf(service: number): readonly string[] {
    let workloads = this.#workloads.get(service);
    if (workloads === undefined) {
      const routed =
        this.#outcomes.mesh?.destinationsOf(service).flatMap(({ model }) => model.workloads) ?? [];
      workloads = [...new Set([...workloadsBehind(this.#core.store, service), ...routed])];
      this.#workloads.set(service, workloads);
    }
    return workloads;
  }

  /** Returns a diagnosis of the current state. */
  diagnose(): PathDiagnosis {
    return new PathDiagnosis(this.#core, this.#outcomes, this.losses, (service) => this.workloadsOf(service));
  }
}
