/** Places the Pending pods of a snapshot after optional changes. No time passes: pods start and stop at once. */

import type { Warn } from "../../experiments/input/bad-input.ts";
import { PlacementCluster } from "../../placement/cluster.ts";
import { scheduleAfterChanges, withReturnsHeld } from "../../placement/schedule-after-changes.ts";
import type { ProfileSpec } from "../../policies/framework/profile-spec.ts";
import type { Headroom } from "../headroom.ts";
import { utilisationOf } from "../utilisation.ts";
import { type AutoscalerOptions, autoscalerDryRun } from "./autoscaler/dry-run.ts";
import { type ChangeOptions, changedSnapshot, hasChanges } from "./change-options.ts";
import { headroomOfPods } from "./fit.ts";
import { openSnapshot, type SnapshotFiles } from "./open-snapshot.ts";
import { causesByMessage, type PlacementReport, placementRows } from "./placement-report.ts";
import { podsYaml } from "./pods-yaml.ts";

export interface ScheduleQuery
  extends Omit<SnapshotFiles, "settled" | "at">,
    ChangeOptions,
    AutoscalerOptions {
  /** Whether a pod may preempt pods of lower priority. Default: true. */
  readonly preemption?: boolean;
  /** How to choose among nodes with the same score. Default: as the Kubernetes version does. */
  readonly tieBreak?: ProfileSpec["tieBreak"];
  /** The seed for the scheduler's random choices. Default: "1". */
  readonly seed?: string;
}

export interface ScheduledSnapshot {
  readonly report: PlacementReport;
  /** No pod stays Pending, no Job waits for admission, and each drain empties its node. */
  readonly isComplete: boolean;
  /** The placed pods as a YAML List, each with its `spec.nodeName`. */
  readonly manifests: () => string;
}

export function scheduleSnapshot(query: ScheduleQuery, warn: Warn): ScheduledSnapshot {
  const { opened, settings, changed, cluster, result } = schedule(query, hasChanges(query), warn);
  const rows = placementRows(cluster, result, changed);
  const report: PlacementReport = {
    kubernetesVersion: opened.kubernetesVersion,
    rows,
    evicted: result.evicted,
    lost: result.lost,
    held: result.held,
    stranded: changed.stranded,
    strandedBy: changed.strandedBy,
    ...(changed.queued.length > 0 && { queued: changed.queued }),
    causes: causesByMessage(rows),
    before: utilisationOf(PlacementCluster.of(opened.snapshot.objects, settings)),
    after: utilisationOf(cluster),
    autoscaler: autoscalerDryRun(opened, cluster, changed, query, warn),
  };
  return {
    report,
    isComplete:
      report.held.size === 0 &&
      report.rows.every(({ outcome }) => outcome !== "pending") &&
      changed.queued.every(({ outcome }) => outcome === "admitted"),
    manifests: () => podsYaml(report.rows, cluster, changed.objects, [opened.snapshot, opened.added]),
  };
}

/** Schedules like {@link scheduleSnapshot}, then counts how many more pods of each workload or manifest fit. */
export function fitIntoSnapshot(query: ScheduleQuery, wanted: readonly string[], warn: Warn): Headroom[] {
  const { cluster, changed } = schedule(query, true, warn);
  return headroomOfPods(cluster, changed.objects, wanted);
}

function schedule(query: ScheduleQuery, settled: boolean, warn: Warn) {
  const opened = openSnapshot({ ...query, settled }, warn);
  const changed = changedSnapshot(opened, query, warn);
  const settings = {
    profiles: opened.profiles.map((profile) => adjusted(profile, query)),
    seed: query.seed ?? "1",
  };
  const cluster = PlacementCluster.of(changed.objects, { ...settings, volumes: changed.volumes });
  const result = withReturnsHeld(scheduleAfterChanges(cluster, changed), cluster, query.drain);
  return { opened, settings, changed, cluster, result };
}

function adjusted(
  profile: ProfileSpec,
  { preemption = true, tieBreak = profile.tieBreak }: ScheduleQuery,
): ProfileSpec {
  const plugins = preemption
    ? profile.plugins
    : profile.plugins.map((plugin) => ({ ...plugin, postFilter: false }));
  return { ...profile, plugins, tieBreak };
}
