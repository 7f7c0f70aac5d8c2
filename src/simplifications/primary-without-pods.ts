import { nameText } from "../base/words.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { Simplification } from "./shared/definition.ts";
import { LOST_WRITES } from "./shared/metrics.ts";
import { conditionsOf, holdsAt, lostPodsAt, podLossesOf, podsDuring } from "./shared/run-queries.ts";

export const SIMPLIFICATION: Simplification = {
  name: "primaryWithoutPods",
  rank: 40,
  help: {
    description: "The primary of a store with `copies` is available whenever its centre has power.",
    when: "Failures took all its pods, but not that centre.",
  },
  remedy: { field: "applications.rules", text: "give the store a serving rule instead of `copies`" },
  metrics: [...LOST_WRITES, "writesStopped"],
  reliedOn: (run, { facts: { stores } }) =>
    stores
      .filter(({ of, centres }) => centres !== undefined && keptDataWithoutPods(of, run))
      .map(({ of }) => ({
        id: of,
        of,
        subjects: [of],
        text: `${nameText(of)} keeps its data and accepts writes while its pods are down`,
      })),
};

/** Whether failures took all pods of the store, and the model did not count its primary as lost. */
function keptDataWithoutPods(store: string, run: OutageRun): boolean {
  const losses = podLossesOf(run, [store]);
  return losses.some(({ atUs }) => {
    const podCount = podsDuring(run, atUs, atUs).filter(({ workload }) => workload === store).length;
    const hasLostAllPods = lostPodsAt(losses, atUs) >= Math.max(1, podCount);
    return hasLostAllPods && !holdsAt(conditionsOf(run, store, "dataLost"), atUs);
  });
}
