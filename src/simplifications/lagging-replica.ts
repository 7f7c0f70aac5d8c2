import type { Evidence } from "../base/evidence.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import type { ApplicationModel } from "../cluster/applications/rules/model.ts";
import { mean } from "../engine/variates.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import { BUILT_IN_PROFILES } from "../scenario/applications/registry.ts";
import type { Simplification } from "./shared/definition.ts";
import { memberWorkloadsOf } from "./shared/facts.ts";
import { SERVING } from "./shared/metrics.ts";
import { withData } from "./shared/reading-changes.ts";
import { conditionsOf, holdsAt, metricOf } from "./shared/run-queries.ts";

/** About the least that PostgreSQL logs for one row and its commit. It stands in for a missing `writeSize`. */
const WRITE_BYTES_MIN = 100;

const PROMOTERS = BUILT_IN_PROFILES.flatMap(({ title, limitsLag }) => (limitsLag ? title : [])).join(" or ");

/** A store with a limit on lag, but without a `writeSize`. Its id is the application. */
export interface LagLimit extends Evidence {
  readonly workloads: readonly string[];
  /** The RPO above which the promoted replica has exceeded the limit. */
  readonly rpoUs: Micros;
}

export const SIMPLIFICATION: Simplification<LagLimit> = {
  name: "laggingReplica",
  rank: 150,
  help: {
    description:
      "Without a `writeSize`, the lag in bytes is unknown, so Patroni ignores `maximum_lag_on_failover`.",
    when: "It promoted a replica that exceeds the limit even at 100 bytes a write.",
  },
  remedy: { field: "data[].writeSize", text: "state it" },
  metrics: SERVING,
  detectInModel: ({ applications = [] }) =>
    applications.flatMap((application) => {
      const rpoUs = laggingRpoUs(application);
      if (rpoUs === undefined) return [];
      return { id: application.name, workloads: memberWorkloadsOf(application), rpoUs };
    }),
  reliedOn: (run, { evidence }) =>
    evidence
      .filter(({ id, rpoUs }) => (metricOf(run, "rpo", id) ?? 0) * SECOND > rpoUs)
      .filter(({ id }) => mayHaveFailedOverAlone(id, run))
      .map(({ id }) => ({
        id,
        of: id,
        text: `${PROMOTERS} promotes a replica of ${nameText(id)} that lags beyond its limit`,
      })),
  doubt: {
    rank: 150,
    reading: `Each write has ${WRITE_BYTES_MIN} bytes.`,
    assumed: `${PROMOTERS} promotes a replica whatever its lag`,
    canRelieve: true,
    statedIn: "data.*.writeSize",
    // With any `writeSize`, the model knows the lag in bytes and applies the limit.
    worse: ({ evidence }) =>
      evidence.map(({ id, workloads }) => ({
        of: id,
        worse: `${PROMOTERS} refuses to promote a replica of ${nameText(id)} that lags beyond its limit`,
        fields: withData(workloads, { writeSize: `${WRITE_BYTES_MIN}B` }),
      })),
  },
  fixes: ["syncReplication"],
};

/**
 * Returns the RPO above which a promoted replica has exceeded the limit on lag, even with the smallest writes. It is
 * undefined if there is no such limit, or if the model applies it because the size of a write is known.
 */
function laggingRpoUs(application: ApplicationModel): Micros | undefined {
  const { lock, writeBytes, writesPerSecond, replication, stepDownUs } = application;
  if (lock === undefined || writeBytes !== undefined || !writesPerSecond) return undefined;
  const lagLimitUs = (lock.lagBytesMax / WRITE_BYTES_MIN / writesPerSecond) * SECOND;
  if (replication.lagUs > lagLimitUs) return 0;
  // The writes of a primary that is cut off count in the RPO until it steps down, but not in the lag.
  return lagLimitUs + Math.min(lock.ttlUs, mean(stepDownUs));
}

/**
 * Whether the store can have got a new primary without an operator. The limit on lag applies only to such a failover.
 * A run that records neither a period without a primary nor a manual promotion does not rule one out.
 */
function mayHaveFailedOverAlone(store: string, run: OutageRun): boolean {
  // The detail of an intervention is the kind of its step.
  const manualSteps = conditionsOf(run, store, "intervention").filter(
    ({ detail }) => detail === "promoteReplica" || detail === "restoreData",
  );
  const gaps = conditionsOf(run, store, "noPrimary");
  if (gaps.length === 0 && manualSteps.length === 0) return true;
  // A gap that goes on with another cause has several rows, and only the last one ends with a new primary.
  const newPrimariesUs = gaps.flatMap(({ untilUs }) => untilUs ?? []).filter((us) => !holdsAt(gaps, us));
  return newPrimariesUs.some((us) => manualSteps.every(({ fromUs }) => fromUs > us));
}
