/** Calculates what the network and the commits add to a request in normal operation. It needs no samples and no history. */
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { PathTimes } from "./path-times.ts";
import { entriesOf, type Legs, legsOf, type Sender } from "./request-legs.ts";
import { RequestTimes, weightedMean } from "./request-times.ts";
import type { Traffic } from "./traffic.ts";

export class NormalLatency {
  readonly #core: ClusterCore;
  readonly #traffic: Traffic;
  #beforeFailure: Measurement[] | undefined;

  constructor(core: ClusterCore, traffic: Traffic) {
    this.#core = core;
    this.#traffic = traffic;
  }

  failureBegan(): void {
    this.#beforeFailure ??= this.#measure();
  }

  metrics(): Measurement[] {
    return this.#beforeFailure ?? this.#measure();
  }

  #measure(): Measurement[] {
    const [core, traffic] = [this.#core, this.#traffic];
    const legs = new Map<Sender, Legs[]>();
    const times = new RequestTimes(new PathTimes(core), (sender, from) => {
      if (!legs.has(sender)) legs.set(sender, legsOf(core, traffic, sender));
      return legs.get(sender)?.[from];
    });
    return core.model.traffic.flatMap(
      ({ namespace, service: name, ratePerSecond, keepAliveFraction = 0 }) => {
        const service =
          core.store.services.find((one) => one.namespace === namespace && one.name === name)?.id ?? -1;
        const users = ratePerSecond.flatMap((rate, home) =>
          (rate === 0 ? [] : entriesOf(traffic, service, home)).map(({ centre, fraction, via }) => ({
            request: { service, home, via, entry: centre, keepAliveFraction },
            fraction: rate * fraction,
          })),
        );
        const us = weightedMean(users, ({ request }) => times.meanUs(request));
        return users.length === 0
          ? []
          : measurement("normalLatency", `service/${namespace}/${name}`, us / SECOND);
      },
    );
  }
}
