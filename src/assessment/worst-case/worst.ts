/**
 * Finds a short sequence of failures (a schedule) that makes a scenario miss an objective or a requirement.
 *
 * A scenario tests the failures that its author thought of. This search replaces them with random ones, and reduces the
 * first schedule that causes a miss (failure-schedules.ts). Each schedule is simulated once (schedule-trials.ts).
 *
 * For example, a cluster has one node, and an objective requires that `nodesReady` is at least 0.99 on average. A random
 * schedule takes the power from the whole centre, which misses it. That is reduced to the loss of the one node for 1 minute,
 * which still does.
 */

import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { PoolOptions } from "../../experiments/runner/pool.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { Reason } from "../judgement/reasons.ts";
import { type FailureSchedule, type FailureTargets, findWorst } from "./failure-schedules.ts";
import { type ScheduleMiss, ScheduleTrials } from "./schedule-trials.ts";

export interface ScheduleSearchOptions extends PoolOptions {
  /** How many random failure schedules to try for each number of failures. */
  readonly tries: number;
  /** The largest number of failures in a schedule. */
  readonly maxFailures: number;
  /**
   * Called before each batch of failure schedules is simulated. The argument is the number of failures in the
   * batch's first schedule.
   */
  readonly onBatch?: (failures: number) => void;
}

/** `tried` counts the schedules that were simulated. */
export type ScheduleSearchResult =
  | { readonly kind: "missedWithoutFailure"; readonly miss: ScheduleMiss }
  | {
      readonly kind: "found";
      readonly failures: FailureSchedule;
      readonly miss: ScheduleMiss;
      /** Set if only a run that is longer than the scenario's shows the miss. */
      readonly horizonUs?: Micros | undefined;
      readonly tried: number;
    }
  | {
      readonly kind: "notFound";
      readonly tried: number;
      /** The objectives whose metric no run produced, or whose failures no schedule had. */
      readonly untested: readonly Objective[];
      /** The simplifications on which the result of some schedule rests. */
      readonly simplifications: readonly Reason[];
    };

/** The number of random schedules in one batch. It is fixed, so that the result does not depend on the number of workers. */
const BATCH_SIZE = 8;

/** `version` is the compiled form of `opened`. Throws the signal's reason if it is aborted. */
export async function searchSchedules(
  opened: OpenedScenario,
  version: Version,
  options: ScheduleSearchOptions,
): Promise<ScheduleSearchResult> {
  const trials = new ScheduleTrials(opened, version, options);
  const [withoutFailure] = await trials.firstMisses([[]]);
  if (withoutFailure !== undefined) return { kind: "missedWithoutFailure", miss: withoutFailure.miss };

  const { model } = version.compiled;
  const { tries, maxFailures } = options;
  const limits = { seed: model.seed, ...failurePeriodOf(model), tries, maxFailures, batch: BATCH_SIZE };
  const { worst, tried } = await findWorst(targetsOf(model), limits, async (schedules) => {
    options.onBatch?.(schedules[0]?.length ?? 0);
    return (await trials.firstMisses(schedules)).map((miss) => miss !== undefined);
  });
  if (worst === undefined)
    return { kind: "notFound", tried, untested: trials.untested, simplifications: trials.simplifications };

  // The search knows only that the schedule causes a miss, so one more run says which.
  const { failures } = worst;
  const [repeated] = await trials.firstMisses([failures]);
  const { miss, horizonUs } = present(repeated, "a schedule that missed an objective does so again");
  return { kind: "found", failures, miss, horizonUs, tried };
}

/** Failures start after a tenth of the measured time, and leave at least half of it for the recovery. */
function failurePeriodOf({ warmUpUs, horizonUs }: Model): { readonly fromUs: Micros; readonly toUs: Micros } {
  const measuredUs = horizonUs - warmUpUs;
  return { fromUs: warmUpUs + measuredUs / 10, toUs: warmUpUs + measuredUs / 2 };
}

function targetsOf({ topology, controlPlane, clusters }: Model): FailureTargets {
  const { centres, racks } = topology;
  const centreName = (id: number): string => centres[id]?.name ?? "";
  // A node that a runbook adds later may not exist when the failure occurs.
  const initialNodes = topology.nodes.filter(({ isAdded }) => !isAdded);
  // A managed API server is the provider's responsibility, so the search does not crash it.
  const unmanagedApiServers = controlPlane.apiServers.instances.filter(
    ({ centre }) => controlPlane.hosts?.[centre - centres.length]?.node !== -1,
  );
  return {
    nodes: initialNodes.map(({ name, rack, centre }) => ({
      name,
      rack: racks[rack]?.name ?? "",
      centre: centreName(centre),
    })),
    racks: racks.map(({ name, centre }) => ({ name, centre: centreName(centre) })),
    centres: centres.map(({ name }) => name),
    ...(clusters && { clusters: clusters.map(({ name }) => name) }),
    etcdMembers: controlPlane.etcd.members.map(({ name }) => name),
    apiServers: unmanagedApiServers.map(({ name }) => name),
  };
}
