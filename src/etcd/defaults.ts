/**
 * The processing times of an etcd 3.5.30 member, measured on one machine with emulated network latency. The
 * request handling time and the fsync time were tuned so that simulated request latencies match the measured
 * ones. The other values were derived from recordings of the same cluster. Both `validate:etcd` and etcd
 * studies use these values.
 */
import { MILLISECOND } from "../base/units/time.ts";
import type { EtcdCosts } from "./model.ts";

export const MEASURED_COSTS: EtcdCosts = {
  /**
   * The time to handle a client request, tuned to match measured latencies. A serializable read from a client
   * next to the member took 1.4 to 2.2 ms, including 0.3 to 0.4 ms of network time.
   */
  requestUs: { kind: "uniform", min: 1420, max: 2220 },
  /**
   * The time of one fsync. Its median was tuned to match measured request latencies. Its spread comes from
   * etcd's wal_fsync histograms, excluding stalls above 8 ms.
   */
  fsyncUs: { kind: "logNormal", mu: Math.log(550), sigma: 0.6 },
  /**
   * The time to apply one entry. A real follower that was catching up applied 5,000 entries in well under 0.1
   * s.
   */
  applyUs: 15,
  /**
   * The time from process start until the member first dials its peers. It was estimated from restarts with
   * --force-new-cluster, which involve no network. They took 10 to 19 whole Raft ticks plus 60 to 90 ms. That
   * remainder covers this boot time, the start of the ticker and the first write.
   */
  bootUs: { kind: "uniform", min: 50 * MILLISECOND, max: 60 * MILLISECOND },
};
