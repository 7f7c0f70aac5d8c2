/** Stores with damaged data, and what a run would record of them. fix-cases.ts includes the cases. */
import type { DamageFacts, RestoreStage } from "../../src/base/metrics/damage-facts.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import { newestCleanCopy } from "../../src/cluster/applications/rules/clean-copies.ts";
import { durationUs } from "../../src/scenario/scalars.ts";
import type { BackupInput, DataInput } from "../../src/scenario/schema/data.ts";
import type { FixCase } from "./fix-cases.ts";
import { DB, scenario, spilo } from "./store-designs.ts";

export interface DamageDesign extends Pick<DataInput, "delayedReplica" | "size" | "copyRate"> {
  readonly backups?: readonly BackupInput[];
  /** The backups as the run had them, if that is the worse reading of a doubt. */
  readonly simulated?: readonly BackupInput[];
  readonly objects?: readonly Record<string, unknown>[];
  readonly service?: string;
  readonly unnoticedFor?: string;
  readonly destroysBackups?: boolean;
  readonly rpo?: string;
  readonly rto?: string;
  /** The steps of the runbook, whose restore starts 10m after the notice. */
  readonly steps?: readonly object[];
  /** Its trigger, instead of the outage of the Service. */
  readonly when?: object;
  /** When it ended, counted from the start of the run. */
  readonly endUs?: number;
  readonly stages?: readonly RestoreStage[];
  /** Set if the need comes from the lost writes, and not from the outage. */
  readonly isOfLoss?: boolean;
}

export const DAILY = { every: "24h", in: "c", restore: "30m", retention: "7d" };
export const LOGGED = { ...DAILY, pointInTime: { archiveEvery: "5m", replay: "48m" } };
export const RESTORE = { restoreData: { of: DB, in: "eu" } };
export const SYNCHRONOUS = spilo("synchronous_mode: true\n    synchronous_mode_strict: true");
export const COPY_SPEED = { size: "100GB", copyRate: "1Gbit/s" };

const SERVICE = "service/shop/db";
const WAITED_US = 10 * MINUTE;

export function damaged(design: DamageDesign): FixCase {
  const { backups = [], delayedReplica, size, copyRate, objects = spilo(), steps = [RESTORE] } = design;
  const { unnoticedFor = "20m", destroysBackups = false, rpo = "30d", rto = "1d" } = design;
  const { service = "db" } = design;
  const backup = backups.length > 1 ? backups : backups[0];
  const runbook = {
    name: "restore",
    when: design.when ?? { serviceDown: { service: `shop/${service}`, for: "1m" } },
    after: "9m",
    do: steps,
  };
  const hasRunbook = steps.length > 0;
  const cause = { of: SERVICE, object: DB };
  return {
    scenario: scenario(objects, {
      service,
      data: [{ of: DB, writes: "1/s", backup, delayedReplica, size, copyRate }],
      failures: [
        { name: "damage", kind: "dataDamage", scope: { data: DB }, at: "4m", unnoticedFor, destroysBackups },
      ],
      ...(hasRunbook && { actors: [runbook] }),
      objectives: [
        { metric: "rpo", of: DB, atMost: rpo, over: "worst", under: ["damage"] },
        { metric: "rpo", of: DB, atMost: "0s", over: "worst", under: ["anyCentre"] },
        { metric: "rto", of: DB, atMost: rto, over: "worst", under: ["damage"] },
      ],
    }),
    subject: DB,
    ...(!design.isOfLoss && { cause }),
    run: {
      conditions: [{ of: DB, facts: { damage: factsOf(design) } }],
      causes: [cause],
      backends: { [SERVICE]: [DB] },
      runbooks: hasRunbook ? [{ actor: runbook.name, endUs: design.endUs ?? null }] : [],
    },
  };
}

export function factsOf(design: DamageDesign): DamageFacts {
  const { backups = [], simulated = backups, delayedReplica, steps = [RESTORE], stages = [] } = design;
  const damage = {
    unnoticedUs: durationUs(design.unnoticedFor ?? "20m"),
    destroysBackups: design.destroysBackups ?? false,
  };
  const copies = {
    backups: simulated.map(({ every, restore, retention, pointInTime, protected: isProtected }) => ({
      everyUs: durationUs(every),
      centres: [],
      restoreUs: durationUs(restore),
      ...(retention && { retentionUs: durationUs(retention) }),
      ...(isProtected !== undefined && { isProtected }),
      ...(pointInTime && {
        pointInTime: {
          archiveEveryUs: durationUs(pointInTime.archiveEvery),
          replayUs: durationUs(pointInTime.replay),
        },
      }),
    })),
    ...(delayedReplica && {
      delayedReplica: {
        centres: [],
        delayUs: durationUs(delayedReplica.delay),
        restoreUs: durationUs(delayedReplica.restore),
      },
    }),
  };
  const choice = newestCleanCopy(copies, damage, { waitedUs: WAITED_US });
  return { ...damage, ...choice, stages, ...(steps.length > 0 && { chosenAfterUs: WAITED_US }) };
}

export const DAMAGE_CASES = {
  longerRetention: { "a late notice": damaged({ backups: [DAILY], unnoticedFor: "10d" }) },
  protectedBackup: {
    ransomware: damaged({ backups: [{ ...DAILY, protected: false }], destroysBackups: true }),
  },
  archivedLog: { "a daily backup": damaged({ backups: [DAILY], rpo: "30m" }) },
  delayedReplica: {
    "a slow restore": damaged({ backups: [LOGGED], rto: "30m" }),
    "a short delay": damaged({ delayedReplica: { in: "b", delay: "15m", restore: "5m" } }),
  },
  writeAloneAfterRestore: { Patroni: damaged({ backups: [DAILY], objects: SYNCHRONOUS, ...COPY_SPEED }) },
};
