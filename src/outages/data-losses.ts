/** Finds what each data store lost in its worst run. */
import { greatest } from "d3-array";
import type { ConditionRow } from "../base/metrics/conditions.ts";
import { worseFirst } from "../base/metrics/run-values.ts";
import { DATA_METRICS } from "../experiments/runner/objectives.ts";
import type { OutageRun } from "./recovery-time.ts";
import type { Measured, RecoveryRow, StoreOutcome } from "./types.ts";

/** A store that never accepted a write has no values. */
export function dataLosses(runs: readonly OutageRun[]): StoreOutcome[] {
  const values = runs.flatMap(({ replication, metrics }) => {
    const stores = new Set(metrics.flatMap(({ metric, of }) => (DATA_METRICS.includes(metric) ? of : [])));
    return metrics.filter(({ of }) => stores.has(of)).map((one) => ({ ...one, replication }));
  });
  return Array.from(
    Map.groupBy(values, ({ of }) => of),
    ([store, own]) => {
      const worstOf = (name: string): Measured | null =>
        worst(
          own
            .filter(({ metric, untouched }) => metric === name && untouched !== true)
            .map(({ value, censored = false, replication }) => ({ value, censored, replication })),
        );
      const [singleCopy, strandedWrites] = [worstOf("singleCopy"), worstOf("writesStranded")];
      const isOpen = runs.some(({ facts }) => facts.openRecoveries?.includes(store));
      const bounded = (loss: Measured | null): Measured | null => {
        if (loss && isOpen) return { ...loss, isOpen };
        return loss && strandedWrites?.value ? { ...loss, isUpperBound: true } : loss;
      };
      const rpo = bounded(worstOf("rpo"));
      const worstRun = runs.find(({ replication }) => replication === rpo?.replication);
      const clusters = clustersWithLoss(worstRun, store);
      const damage = damageRowOf(worstRun, store)?.facts?.damage;
      return {
        store,
        rpo: rpo && clusters.length > 0 ? { ...rpo, clusters } : rpo,
        lostWrites: bounded(worstOf("writesLost")),
        ...(singleCopy !== null && singleCopy.value > 0 && { singleCopy }),
        ...(strandedWrites !== null && strandedWrites.value > 0 && { strandedWrites }),
        ...(damage && { damage }),
      };
    },
  );
}

/** Whether the row lost a whole write or, if their rate is unknown, any time of writes. A cache never has. */
export function hasLostData({
  rpo,
  lostWrites,
  isCache,
}: Pick<RecoveryRow, "rpo" | "lostWrites" | "isCache">): boolean {
  return (
    !isCache &&
    rpo !== null &&
    (rpo.censored || (lostWrites === null ? rpo.value > 0 : lostWrites.value >= 0.5))
  );
}

/** Each cluster has an etcd of its own. Returns those in which the store lost data. */
export function clustersWithLoss(run: Pick<OutageRun, "conditions"> | undefined, store: string): string[] {
  const rows = run?.conditions?.filter(({ of, condition }) => condition === "dataLost" && of === store) ?? [];
  return [...new Set(rows.flatMap(({ cluster }) => cluster ?? []))];
}

/** Returns the row of the damage by which the store lost the most. */
export function damageRowOf(
  run: Pick<OutageRun, "conditions"> | undefined,
  store: string,
): ConditionRow | undefined {
  const rows =
    run?.conditions?.filter(({ of, condition }) => condition === "dataDamaged" && of === store) ?? [];
  return greatest(rows, ({ facts }) => facts?.damage?.copy?.ageUs ?? Infinity);
}

export function worst(values: readonly Measured[]): Measured | null {
  return values.toSorted(worseFirst("lower"))[0] ?? null;
}
