/**
 * Follows how many of a store's writes each backup has, and whether its data is damaged. Together they decide which copy
 * a restore takes, and what it loses. A failure can come just before the next backup, so the last one is taken to be a whole interval old.
 * That also holds for an interval that is longer than the run.
 */
import { present } from "../../base/assert.ts";
import type { DataDamage } from "../../base/failures/fault-injector.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { CopyChoice, CopySource } from "../../base/metrics/damage-facts.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { DataLoss } from "../results/data-loss.ts";
import { combinedDamage, type Damage, stagesOf } from "./damage.ts";
import {
  backupGapUs,
  gapClosedForDamageUs,
  newestCleanCopy,
  newestFirst,
  restoreOf,
  usableForUs,
} from "./rules/clean-copies.ts";
import type { BackupModel, RecoveryModel, StoreModel } from "./rules/model.ts";
import { assumedCopyUs } from "./rules/step-times.ts";
import type { Copy, WriteLog } from "./write-log.ts";

/** Whether the copies that these centres keep can be read or written. */
export type Reach = (centres: readonly number[]) => boolean;

interface Backup extends Copy {
  readonly model: BackupModel;
  /** Whether the primary reaches it. */
  isWritten: boolean;
}

export class Backups {
  readonly #core: ClusterCore;
  readonly #name: string;
  readonly #recovery: RecoveryModel;
  readonly #log: WriteLog;
  readonly #backups: readonly Backup[];
  readonly #damages: Damage[] = [];

  constructor(core: ClusterCore, { name, recovery = {} }: StoreModel, log: WriteLog) {
    this.#core = core;
    this.#name = name;
    this.#recovery = recovery;
    this.#log = log;
    this.#backups = (recovery.backups ?? []).map((model) => ({
      model,
      positionUs: -backupGapUs(model),
      isWritten: false,
    }));
  }

  takeOver(warm: Backups): void {
    for (const [index, backup] of this.#backups.entries())
      backup.positionUs = warm.#backups[index]?.positionUs ?? backup.positionUs;
  }

  /** The damage that no restore has undone yet. */
  get damage(): Damage | undefined {
    const last = this.#damages.at(-1);
    return last?.restoredUs === undefined ? last : undefined;
  }

  /** The run does not know when a destroyed backup is taken anew, so it stays destroyed. */
  get #wereDestroyed(): boolean {
    return this.#damages.some(({ destroysBackups }) => destroysBackups);
  }

  noticeDamage({ unnoticedUs, destroysBackups }: DataDamage): void {
    const noticedUs = this.#core.sim.now;
    const noticed = { noticedUs, unnoticedUs, destroysBackups: destroysBackups || this.#wereDestroyed };
    const earlier = this.damage && this.#damages.pop();
    this.#damages.push(earlier ? combinedDamage(earlier, noticed) : noticed);
  }

  /** Must be called whenever the store accepts writes. */
  storeServes(): void {
    for (const damage of this.#damages) damage.endedUs ??= this.#core.sim.now;
  }

  /** Accounts for the time since the last call. The log must have been advanced first. */
  advance(): void {
    for (const backup of this.#backups.filter(({ isWritten }) => isWritten))
      this.#log.bringUpToDate(backup, this.#archivesRest(backup) ? 0 : backupGapUs(backup.model));
  }

  /** `reaches` is undefined if the store has no primary. */
  follow(reaches: Reach | undefined): void {
    for (const backup of this.#backups) backup.isWritten = reaches?.(backup.model.centres) === true;
  }

  logTruncated(positionUs: Micros): void {
    for (const backup of this.#backups) backup.positionUs = Math.min(backup.positionUs, positionUs);
  }

  /** Returns the copy that a restore would take now. */
  choose(reaches: Reach): CopyChoice {
    const { damage } = this;
    if (damage !== undefined) return this.#cleanCopy(damage, this.#core.sim.now - damage.noticedUs, reaches);
    const isLeft = ({ isProtected = true, centres }: BackupModel): boolean =>
      (isProtected || !this.#wereDestroyed) && reaches(centres);
    const [copy] = this.#backups
      .flatMap((backup, index) =>
        isLeft(backup.model) ? restoreOf(backup.model, index, this.#log.missingUs(backup)) : [],
      )
      .sort(newestFirst);
    if (copy !== undefined) return { copy, unusable: [] };
    return { cause: this.#backups.length === 0 ? "noBackup" : "backupUnreachable", unusable: [] };
  }

  centresOf(source: CopySource): readonly number[] {
    return source.kind === "delayedReplica"
      ? present(this.#recovery.delayedReplica, "the store has the chosen replica").centres
      : this.#backupOf(source).model.centres;
  }

  /** What a restore of this backup, or else of the best that survives, loses now. */
  loss(source = this.choose(this.#isPowered).copy?.source): DataLoss {
    const missingUs = source ? this.#log.missingUs(this.#backupOf(source)) : Infinity;
    const centre = source ? this.#centreOf(source) : -1;
    return { atUs: this.#log.lastWriteUs, untilUs: null, missingUs, centre, cause: "sinceBackup" };
  }

  /** Returns the writes lost to `damage`, which can also be damage to the storage that holds this store's volumes. */
  lossBy(damage: Damage): DataLoss {
    const { copy, cause } = this.#choiceFor(damage);
    const when = { atUs: damage.noticedUs, untilUs: null };
    if (copy === undefined) return { ...when, missingUs: Infinity, centre: -1, cause };
    return { ...when, missingUs: copy.ageUs, centre: this.#centreOf(copy.source), cause: "sinceCleanCopy" };
  }

  /** `assumedCompletionsUs` has the times at which replicas completed a copy of restored data whose length was assumed. */
  rows(assumedCompletionsUs: readonly Micros[]): ConditionRow[] {
    const { sim, model } = this.#core;
    const assumedCopy = { takesUs: assumedCopyUs(this.#recovery), isFromBackup: this.#backups.length > 0 };
    const workloads =
      model.storage?.flatMap((storage) => (storage.of === this.#name ? storage.workloads : [])) ?? [];
    return this.#damages.map((damage) => {
      const {
        noticedUs,
        unnoticedUs,
        destroysBackups,
        chosenAfterUs,
        restoredUs = Infinity,
        endedUs,
      } = damage;
      const choice = this.#choiceFor(damage);
      const chosen = chosenAfterUs !== undefined && { chosenAfterUs };
      const usableUs = chosen ? undefined : choice.copy && usableForUs(choice.copy, this.#recovery);
      const hasAssumedWait = assumedCompletionsUs.some((us) => restoredUs < us && us <= (endedUs ?? 0));
      const limits = {
        ...(usableUs !== undefined && { usableForUs: usableUs }),
        ...(hasAssumedWait && { assumedCopy }),
      };
      const stages = stagesOf(damage, sim.now);
      return {
        of: this.#name,
        condition: "dataDamaged",
        cause: choice.cause ?? null,
        amount: 1,
        unit: "times",
        fromUs: noticedUs,
        untilUs: endedUs ?? null,
        detail: model.topology.centres[this.lossBy(damage).centre]?.name ?? "",
        facts: {
          damage: {
            unnoticedUs,
            destroysBackups,
            ...choice,
            ...chosen,
            ...limits,
            ...(workloads.length > 0 && { workloads }),
            stages,
          },
        },
      };
    });
  }

  /** Without a restore, returns the best surviving copy: at the last step that looked for one, or else at the notice. */
  #choiceFor(damage: Damage): CopyChoice {
    const { restore, chosenAfterUs = 0 } = damage;
    if (restore !== undefined) return { copy: restore.copy, ...restore.others };
    return this.#cleanCopy(damage, chosenAfterUs, this.#isPowered);
  }

  #cleanCopy(damage: Damage, waitedUs: Micros, isReachable: Reach): CopyChoice {
    const behindUs = this.#backups.map((backup) =>
      this.#archivesRest(backup) ? 0 : this.#log.missingUs(backup) - gapClosedForDamageUs(backup.model),
    );
    return newestCleanCopy(this.#recovery, damage, { waitedUs, isReachable, behindUs });
  }

  /** A primary whose writes have stopped for a damage still archives the end of its log, unless that was destroyed. */
  #archivesRest({ model, isWritten }: Backup): boolean {
    return isWritten && model.pointInTime !== undefined && this.damage?.destroysBackups === false;
  }

  readonly #isPowered: Reach = (centres) =>
    centres.some((centre) => this.#core.network.isCentrePowered(centre));

  /** The first centre of the copy that has power, or else its first. */
  #centreOf(source: CopySource): number {
    const centres = this.centresOf(source);
    return centres.find((centre) => this.#isPowered([centre])) ?? present(centres[0], "a copy has a centre");
  }

  #backupOf(source: CopySource): Backup {
    const backup = source.kind === "delayedReplica" ? undefined : this.#backups[source.backup];
    return present(backup, "the store has the chosen backup");
  }
}
