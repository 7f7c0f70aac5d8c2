/** Creates the pods of the scenario's arrival streams during the run. These pods have no controller. */
import { assert } from "../../base/assert.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { type Arrival, generateArrivals } from "../../kube/traces/generators.js";
import { firstCentreWithApi } from "../api-servers/api-access.js";
import type { ApiClient, ClusterCore } from "../core.js";
import type { ArrivalModel } from "../model.js";
import type { NewPod } from "../store/writes.js";

/**
 * The delay before a failed or timed-out creation is retried. A conflict on the retry means that the first
 * request succeeded.
 */
const RETRY_US: Micros = SECOND;
/** The delay before a creation that a quota rejected is retried. The value is an assumption. */
const REFUSED_RETRY_US: Micros = 10 * SECOND;
/**
 * An `arrival` event carries twice the pod's index in its stream, plus this bit if the event is a retry. A
 * retry does not schedule the next arrival.
 */
const RETRY_BIT = 1;

interface Source {
  readonly model: ArrivalModel;
  readonly list: readonly Arrival[];
}

export class Arrivals {
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #sources: readonly Source[];

  constructor(core: ClusterCore) {
    this.#core = core;
    this.#client = core.api.client("users", () => firstCentreWithApi(core), 0, 0);
    this.#sources = core.model.arrivals.map((model) => ({
      model,
      list: generateArrivals(model, core.streams, core.model.horizonUs),
    }));
  }

  /** Schedules the first arrival of each source. Each arrival then schedules the next one. */
  start(): void {
    for (let source = 0; source < this.#sources.length; source++) this.#schedule(source, 0);
  }

  readonly handlers = {
    arrival: (source: number, detail: number) => this.#arrive(source, detail),
  };

  #schedule(source: number, index: number): void {
    const { sim } = this.#core;
    const arrival = this.#sources[source]?.list[index];
    if (arrival !== undefined) sim.schedule(arrival.atUs, sim.kinds.arrival, source, 2 * index);
  }

  #arrive(source: number, detail: number): void {
    const { sim } = this.#core;
    const index = Math.floor(detail / 2);
    if (detail % 2 !== RETRY_BIT) this.#schedule(source, index + 1);
    this.#client.submit({ type: "createPod", pod: this.#podOf(source, index) }, (outcome) => {
      if (outcome === "ok" || outcome === "conflict") return;
      const wait = outcome === "forbidden" ? REFUSED_RETRY_US : RETRY_US;
      sim.after(wait, sim.kinds.arrival, source, 2 * index + RETRY_BIT);
    });
  }

  #podOf(source: number, index: number): NewPod {
    const { model, list } = this.#sources[source] ?? {};
    const arrival = list?.[index];
    const kind = arrival === undefined ? undefined : model?.classes[arrival.template];
    assert(model !== undefined && arrival !== undefined && kind !== undefined, "an arrival has a class");
    return {
      namespace: kind.namespace,
      name: `${model.name}-${arrival.ordinal}`,
      workload: `arrival/${model.name}`,
      template: kind.template,
      owner: { kind: "None" },
      ordinal: arrival.ordinal,
      incarnation: 0,
      revision: 0,
      onlyNode: -1,
      durationUs: withinRun(arrival.durationUs, this.#core.model.horizonUs),
    };
  }
}

/**
 * Returns the pod's run time, or Infinity if that is longer than the whole run. A heavy-tailed distribution
 * could otherwise yield times that the simulation clock cannot represent.
 */
function withinRun(durationUs: Micros | undefined, horizonUs: Micros): Micros {
  return durationUs === undefined || durationUs > horizonUs ? Number.POSITIVE_INFINITY : durationUs;
}
