/**
 * The simplifications of the model that can turn a miss into a pass. Each row tests whether a run relied on it, and
 * not whether the scenario has the feature. docs/reference/simplifications.md is generated from the rows.
 */

import { present } from "../../base/assert.js";
import { SIMPLIFICATION_NAMES, type SimplificationName } from "../../base/simplification-names.js";
import { groupedBy } from "../../base/units/lists.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { SimplificationFacts } from "../../outages/simplification-facts.js";
import type { TrialFacts } from "../../outages/trial-facts.js";
import type { MeasuredFailure } from "../../outages/types.js";
import {
  busyControlPlane,
  formerControlPlane,
  launchedNodes,
  lostAutoscaler,
  standbyCentre,
  unlimitedPods,
} from "./capacity.js";
import { clientHop, holdTimer, killedRequests, lossyCommits, proxyTimeout, slowRequests } from "./delays.js";
import {
  cachedAddress,
  earlyProxy,
  hungConnections,
  lostAddOn,
  singleNode,
  singleZone,
  unlistedCall,
  wrongPort,
} from "./dependencies.js";
import {
  deletedPrimary,
  globalFailover,
  keptLog,
  laggingReplica,
  undocumentedStep,
  unfencedCluster,
} from "./failovers.js";
import { lockStore } from "./lock-store.js";
import { dependentsOf, type Simplification } from "./row.js";
import {
  emptyVolume,
  lostPartitions,
  primaryWithoutPods,
  survivingVolume,
  undetectedStore,
  unpromotedCopy,
} from "./storage.js";
import { storeSetting } from "./store-settings.js";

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
  laggingReplica,
  unfencedCluster,
  lockStore,
  globalFailover,
  singleNode,
  singleZone,
  lostAddOn,
  unlistedCall,
  hungConnections,
  cachedAddress,
  wrongPort,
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
  busyControlPlane,
  formerControlPlane,
};

/** A simplification on which a run relied. */
export interface Reliance {
  /** The key of the table's row. */
  readonly name: string;
  readonly of: string;
  /** The metrics that it can flatter. */
  readonly metrics: readonly string[];
  /** The subjects whose metrics it can flatter. If it is absent, it can flatter those of any. */
  readonly subjects?: readonly string[];
  /** Continues "This assumes that", without a full stop. */
  readonly text: string;
  /** See `SimplificationUse.worstSeconds`. */
  readonly worstSeconds?: number;
  /** Set if it is an assumption, and no reason for a WARN. `limit` is then the upper limit that `text` states. */
  readonly isMinor?: true;
  readonly limit?: number | undefined;
  /** The field below `spec` that settles it. */
  readonly field: string;
}

/** For the shards of older versions, only the rows that need nothing but the runs can fire. */
export const NO_FACTS: SimplificationFacts = {
  accepted: [],
  stores: [],
  calls: [],
  undetected: [],
  slowdowns: [],
  links: [],
  users: [],
  withLoad: [],
  autoscalers: [],
  latencyBounds: [],
};

/** `runs` are those of one policy under one failure. `measured` is undefined if nothing failed. */
export function reliancesIn(
  runs: readonly OutageRun[],
  measured: MeasuredFailure | undefined,
  { simplifications: facts = NO_FACTS }: TrialFacts,
): Reliance[] {
  return SIMPLIFICATION_NAMES.filter((name) => !facts.accepted.includes(name)).flatMap((name) => {
    const { find, metrics } = SIMPLIFICATIONS[name];
    const uses = runs.flatMap((run) => find(run, facts, measured).map((use) => ({ metrics, ...use, run })));
    uses.sort((a, b) => Math.min(1, a.limit ?? 1) - Math.min(1, b.limit ?? 1));
    return Array.from(
      groupedBy(uses, (use) => `${use.text} ${use.metrics} ${use.isMinor}`).values(),
      (alike) => {
        const { of, text, metrics, run, lacksRemedy, isMinor, limit } = present(
          alike[0],
          "a group is not empty",
        );
        const field = fieldOf(name, lacksRemedy);
        const roots = alike.flatMap((use) => (use.subjects ? [] : use.of));
        const subjects = new Set([
          ...alike.flatMap((use) => use.subjects ?? []),
          ...dependentsOf(roots, run, facts),
        ]);
        const worstSeconds = alike.reduce((most, use) => Math.max(most, use.worstSeconds ?? Infinity), 0);
        return {
          name,
          of,
          text,
          metrics,
          field,
          ...(isMinor && { isMinor, limit }),
          ...(worstSeconds < Infinity && { worstSeconds }),
          ...(!subjects.has("cluster") && { subjects: [...subjects] }),
        };
      },
    );
  });
}

/** Returns the field below `spec` that settles a row. */
export function fieldOf(name: SimplificationName, lacksRemedy = false): string {
  const { remedy } = SIMPLIFICATIONS[name];
  return remedy && !lacksRemedy ? remedy.field : `assumptions[].accepts: ${name}`;
}
