/**
 * The table of simplifications, and the search for those on which a run relied.
 *
 * The model leaves things out, and some of them can turn a miss into a pass. A warning about each would be on every answer,
 * and would say nothing. Each row (row.ts) therefore tests whether a run relied on its simplification, and not whether the
 * scenario has the feature. It also names the metrics and subjects that it can make too good.
 *
 * For example, `web` has the address of `db` in its environment, but the scenario lists no calls.
 * - If `db` has three pods and loses one, the row `unlistedCall` finds nothing.
 * - If `db` loses its only pod, the row finds a use, and {@link reliancesIn} returns a {@link Reliance} for the RTO, the
 *   availability and the lost requests of `web` and its Service.
 *
 * A reliance becomes the reason `simplification`, which gives a WARN if an objective is about one of its metrics and subjects
 * (../judgement). For some rows, this one included, the challenge can simulate the worse case and remove the reason (../doubts).
 *
 * To add a row, add its name to base/simplification-names.ts, and a case to the tests' simplification-cases.ts.
 * docs/reference/simplifications.md is generated from the rows.
 */

import { present } from "../../base/assert.ts";
import { SIMPLIFICATION_NAMES, type SimplificationName } from "../../base/simplification-names.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { SimplificationFacts } from "../../outages/simplification-facts.ts";
import type { TrialFacts } from "../../outages/trial-facts.ts";
import type { MeasuredFailure } from "../../outages/types.ts";
import { assumedCopyTime, keptBackup, protectedBackup, unrestoredCopy } from "./backups.ts";
import {
  busyControlPlane,
  formerControlPlane,
  launchedNodes,
  lostAutoscaler,
  standbyCentre,
} from "./capacity.ts";
import { clientHop, holdTimer, killedRequests, lossyCommits, proxyTimeout, slowRequests } from "./delays.ts";
import {
  autoscalerFlag,
  cachedAddress,
  earlyProxy,
  hungConnections,
  leaseWebhook,
  lostAddOn,
  serviceAddress,
  singleNode,
  singleZone,
  strayEndpoints,
  unfoundService,
  unlistedCall,
  waitingInitContainer,
  wrongPort,
} from "./dependencies.ts";
import { includedTtl, skippedEntryPoint } from "./entry-points.ts";
import {
  deletedPrimary,
  globalFailover,
  keptLog,
  laggingReplica,
  lockStore,
  undocumentedStep,
  unfencedCluster,
  unfencedReturn,
} from "./failovers.ts";
import { inputWarning, missingLoadBalancer, missingObject, warmUpFailure } from "./input.ts";
import { lostPartitions } from "./partitions.ts";
import type { Simplification, SimplificationUse } from "./row.ts";
import { dependentsOf } from "./run-queries.ts";
import {
  emptyVolume,
  primaryWithoutPods,
  survivingVolume,
  undetectedStore,
  unpromotedCopy,
} from "./storage.ts";
import { storeSetting } from "./store-settings.ts";
import { unlimitedPods } from "./unlimited-pods.ts";
import { useKey } from "./use-key.ts";

export const SIMPLIFICATIONS: Readonly<Record<SimplificationName, Simplification>> = {
  survivingVolume,
  emptyVolume,
  unpromotedCopy,
  primaryWithoutPods,
  undetectedStore,
  storeSetting,
  lostPartitions,
  undocumentedStep,
  deletedPrimary,
  keptLog,
  keptBackup,
  protectedBackup,
  unrestoredCopy,
  assumedCopyTime,
  laggingReplica,
  unfencedCluster,
  unfencedReturn,
  lockStore,
  globalFailover,
  singleNode,
  singleZone,
  serviceAddress,
  lostAddOn,
  waitingInitContainer,
  unlistedCall,
  hungConnections,
  cachedAddress,
  wrongPort,
  strayEndpoints,
  unfoundService,
  leaseWebhook,
  skippedEntryPoint,
  includedTtl,
  clientHop,
  slowRequests,
  lossyCommits,
  proxyTimeout,
  killedRequests,
  earlyProxy,
  holdTimer,
  unlimitedPods,
  standbyCentre,
  launchedNodes,
  lostAutoscaler,
  autoscalerFlag,
  busyControlPlane,
  formerControlPlane,
  missingObject,
  missingLoadBalancer,
  inputWarning,
  warmUpFailure,
};

/**
 * A simplification on which the runs of one failure relied. It merges the equal uses of all those runs. Shards store it and
 * `--json` prints it, so its keys are a released format.
 */
export interface Reliance {
  /** The key of the table's row. */
  readonly name: string;
  /** The subject of the first use. */
  readonly of: string;
  /** The metrics that it can make too good. */
  readonly metrics: readonly string[];
  /** The subjects whose metrics it can make too good. If it is absent, that is every subject. */
  readonly subjects?: readonly string[];
  /** Continues "This assumes that", without a full stop. */
  readonly text: string;
  /** The highest value that the metric can have in reality. It is set only if every use knows one. */
  readonly worstSeconds?: number;
  /** Set if it is an assumption, and no reason for a WARN. */
  readonly isMinor?: true;
  /** With `isMinor`: how busy the pods may be, as a fraction. */
  readonly limit?: number | undefined;
  /** The field below `spec` that settles it. */
  readonly field: string;
}

/**
 * Returns what the runs relied on, in the order of `SIMPLIFICATION_NAMES`, apart from the rows that the scenario accepts.
 * `runs` are those of one policy under one failure. `measured` is undefined if nothing failed.
 */
export function reliancesIn(
  runs: readonly OutageRun[],
  measured: MeasuredFailure | undefined,
  { simplifications: facts }: TrialFacts,
): Reliance[] {
  return SIMPLIFICATION_NAMES.filter((name) => !facts.accepted.includes(name)).flatMap((name) => {
    const row = SIMPLIFICATIONS[name];
    const uses = runs.flatMap((run) =>
      row.find(run, facts, measured).map((use): UseInRun => ({ metrics: row.metrics, ...use, run })),
    );
    uses.sort(lowestLimitFirst);
    const groups = Map.groupBy(uses, (use) => `${useKey(name, use.text)} ${use.metrics} ${use.isMinor}`);
    return Array.from(groups.values(), (equalUses) => mergeUses(name, equalUses, facts));
  });
}

/** Returns the field below `spec` that settles a row: that of its remedy, or else the entry that accepts it. */
export function fieldOf(name: SimplificationName, lacksRemedy = false): string {
  const { remedy } = SIMPLIFICATIONS[name];
  return remedy && !lacksRemedy ? remedy.field : `assumptions[].accepts: ${name}`;
}

interface UseInRun extends SimplificationUse {
  readonly metrics: readonly string[];
  readonly run: OutageRun;
}

/** A limit of 1 or more restricts nothing, so such uses keep their order, like those without a limit. */
function lowestLimitFirst(a: SimplificationUse, b: SimplificationUse): number {
  return Math.min(1, a.limit ?? 1) - Math.min(1, b.limit ?? 1);
}

/** The uses have the same sentence and metrics, but can differ in their subjects and come from different runs. */
function mergeUses(
  name: SimplificationName,
  uses: readonly UseInRun[],
  facts: SimplificationFacts,
): Reliance {
  const { of, text, metrics, run, lacksRemedy, isMinor, limit } = present(uses[0], "a group is not empty");
  const namedSubjects = uses.flatMap((use) => use.subjects ?? []);
  const roots = uses.filter((use) => use.subjects === undefined).map((use) => use.of);
  const subjects = new Set([...namedSubjects, ...dependentsOf(roots, run, facts)]);
  const worstSeconds = uses.reduce((worst, use) => Math.max(worst, use.worstSeconds ?? Infinity), 0);
  return {
    name,
    of,
    text,
    metrics,
    field: fieldOf(name, lacksRemedy),
    ...(isMinor && { isMinor, limit }),
    ...(worstSeconds < Infinity && { worstSeconds }),
    ...(!subjects.has("cluster") && { subjects: [...subjects] }),
  };
}
