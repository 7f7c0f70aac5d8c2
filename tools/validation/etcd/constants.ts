/**
 * Parameters of the etcd model that the recordings do not contain. The costs of request handling and fsync
 * ({@link COSTS}) are fitted only to the latency experiments, and the network overhead is derived from
 * recorded round trips. All experiments are simulated with the same parameters.
 */

import type { Micros } from "../../../src/base/units/time.ts";
import { MEASURED_COSTS } from "../../../src/etcd/defaults.ts";
import type { EtcdCosts } from "../../../src/etcd/model.ts";

/**
 * Returns the delay that the network emulator and the kernels add to a configured one-way delay. It is half
 * the recorded TCP connect time minus the configured delay. The recorded round trips are 0.33 ms within a
 * centre, 2.5 ms for a 1 ms delay and 30.7 ms for a 15 ms delay. The result is interpolated linearly between
 * these points and constant beyond them.
 */
export function overheadUs(nominalMs: number): Micros {
  const points: readonly (readonly [number, number])[] = [
    [0, 170],
    [1, 250],
    [15, 350],
  ];
  let [belowMs, belowUs] = points[0] as readonly [number, number];
  for (const [ms, us] of points) {
    if (nominalMs <= ms) {
      const fraction = ms === belowMs ? 1 : (nominalMs - belowMs) / (ms - belowMs);
      return Math.round(belowUs + fraction * (us - belowUs));
    }
    [belowMs, belowUs] = [ms, us];
  }
  return belowUs;
}

/**
 * The fitted costs of request handling and fsync. They are defined in the library, so that etcd studies can
 * use them too.
 */
export const COSTS: EtcdCosts = MEASURED_COSTS;
