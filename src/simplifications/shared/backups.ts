/** What the simplifications about the restore of damaged data share. */

import { present } from "../../base/assert.ts";
import type { Evidence } from "../../base/evidence.ts";
import { isPlacedStore } from "../../base/metrics/subject.ts";
import type { BackupModel } from "../../cluster/applications/rules/model.ts";
import { storeOf, storeRulesOf } from "../../cluster/applications/rules/places.ts";
import { damagesOf } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { BackupInput } from "../../scenario/schema/data.ts";
import type { Claim, ReadingChange, Use } from "./definition.ts";

/**
 * The backups of a store that lack a setting which decides whether they exist after one of the scenario's failures. They
 * count together, because a restore would otherwise take the next of them. The id is the store.
 */
export interface UnstatedBackups extends Evidence {
  /** Their places among the store's backups. */
  readonly indexes: readonly number[];
}

/** Looks only at the stores whose data a failure damages. */
export function unstatedBackupsIn(
  model: Model,
  isUnstated: (backup: BackupModel, damages: ReturnType<typeof damagesOf>) => boolean,
): UnstatedBackups[] {
  return storeRulesOf(model).flatMap(({ name, recovery }) => {
    const damages = damagesOf(name, model.failures);
    if (damages.length === 0) return [];
    const indexes = (recovery?.backups ?? []).flatMap((backup, index) =>
      isUnstated(backup, damages) ? index : [],
    );
    return indexes.length === 0 ? [] : { id: name, indexes };
  });
}

export function damagesUndoneBy({ id, indexes }: UnstatedBackups, { conditions = [] }: OutageRun) {
  return conditions
    .flatMap((row) => (row.of === id && row.facts?.damage) || [])
    .filter(
      ({ copy }) => copy !== undefined && "backup" in copy.source && indexes.includes(copy.source.backup),
    );
}

/** The facts do not say which workloads have volumes on a storage system, so its backup counts for every subject. */
export function useOfStore(of: string, claim: Claim): Use {
  return { ...claim, of, ...(isPlacedStore(of) && { subjects: ["cluster"] }) };
}

/** Changes the entries of these backups in `spec.data`. */
export function withBackups(
  { id, indexes }: UnstatedBackups,
  model: Model,
  changeOf: (backup: BackupInput, compiled: BackupModel) => Partial<BackupInput>,
): ReadingChange {
  const stores = storeRulesOf(model);
  const changed = (backup: BackupInput, index = 0): BackupInput => {
    if (!indexes.includes(index)) return backup;
    const compiled = present(storeOf(id, stores)?.recovery?.backups?.[index], "the store has the backup");
    return { ...backup, ...changeOf(backup, compiled) };
  };
  return ({ data = [] }) => ({
    data: data.map((item) => {
      const { backup } = item;
      if (backup === undefined || storeOf(fullReference(item.of), stores)?.name !== id) return item;
      return { ...item, backup: Array.isArray(backup) ? backup.map(changed) : changed(backup) };
    }),
  });
}
