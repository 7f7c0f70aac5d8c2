/** The simplification that Patroni's lock does not depend on another workload. */
import { hasRecordedTrait } from "../../base/failures/failure-kinds.js";
import { nameText } from "../../base/words.js";
import { failuresOf, lostPodsAt, SERVING, type Simplification } from "./row.js";

export const lockStore: Simplification = {
  limit: "With `lockInEtcd`, Patroni's lock is in the control plane's etcd, even if a workload runs another.",
  when: "Such a workload lost half of its pods, or the network was partitioned.",
  metrics: SERVING,
  find(run, { stores, etcdWorkloads = [] }) {
    const affected = etcdWorkloads.find(({ of, replicas }) => {
      const rows = run.failures.filter((row) => row.workload === of);
      return failuresOf(run).some(
        ({ kind, atUs }) =>
          hasRecordedTrait(kind, "partitionsNetwork") || 2 * lostPodsAt(rows, atUs) >= replicas,
      );
    });
    if (affected === undefined) return [];
    return stores
      .filter(({ hasLockInEtcd }) => hasLockInEtcd)
      .map(({ of }) => ({
        of,
        text: `the lock of ${nameText(of)} does not depend on ${nameText(affected.of)}`,
      }));
  },
};
