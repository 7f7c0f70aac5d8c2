/**
 * The processing times of an etcd 3.5.30 member, measured on one machine with emulated network latency.
 * Request handling and fsync are fitted to the measured request latencies only, and the other values are
 * derived from the recordings. Both `validate:etcd` and etcd studies use these values.
 */
import { MILLISECOND } from "../base/units/time.js";
import type { EtcdCosts } from "./model.js";

export const MEASURED_COSTS: EtcdCosts = {
  /**
   * Fitted. A serializable read from a client next to the member takes 1.4 to 2.2 ms, including 0.3 to 0.4 ms
   * of network time.
   */
  requestUs: { kind: "uniform", min: 1420, max: 2220 },
  /**
   * The median is fitted. The spread is that of the recorded wal_fsync histograms, excluding stalls above 8
   * ms.
   */
  fsyncUs: { kind: "logNormal", mu: Math.log(550), sigma: 0.6 },
  /** In the catch-up measurements, 5,000 entries are applied in well under 0.1 s. */
  applyUs: 15,
  /**
   * The time from process start to the first dial. Recovery after force-new-cluster takes 10 to 19 whole
   * ticks (with no network involved) plus 60 to 90 ms, which covers this boot time, the start of the ticker
   * and the first write.
   */
  bootUs: { kind: "uniform", min: 50 * MILLISECOND, max: 60 * MILLISECOND },
};
