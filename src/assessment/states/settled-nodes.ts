/**
 * Finds the nodes on which a node autoscaler settles in a state. Otherwise the pods of a peak would still be Pending when the
 * failure comes, and a quiet night would have spare nodes that the autoscaler removes.
 *
 * It takes one run without failures. For example, a pool has 2 to 6 nodes and starts with 2. The pods of the peak end up on 4
 * nodes, so the runs of that state start with 4.
 */

import type { PodRow } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { settlingUs } from "../../cluster/horizon/settling.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { NodePoolCount } from "../../scenario/compile/topology.ts";
import { withPoolCount, withPools } from "../../scenario/pool-counts.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { Scenario, ScenarioFields } from "../../scenario/schema/scenario.ts";
import { TrialSimulator } from "../challenge/trial-simulator.ts";
import type { ScenarioReading } from "../doubts/scenario-reading.ts";

/** Returns the fields that start a scenario with the settled nodes. */
export type NodesChange = (scenario: Scenario) => ScenarioFields;

/** Returns undefined if there is no node autoscaler, or if it keeps the nodes that the scenario starts with. */
export async function settledNodes({
  files,
  version,
  options,
}: ScenarioReading): Promise<NodesChange | undefined> {
  const { compiled } = version;
  const autoscaled = clustersOf(compiled.model).flatMap(({ model }) =>
    model.autoscaling?.nodes?.autoscaler ? model : [],
  );
  if (autoscaled.length === 0) return undefined;

  const horizonUs = settlingUs(compiled.model) + Math.max(...autoscaled.map(scaleDownUs));
  const { earlyEnd: _earlyEnd, onlyFailure: _onlyFailure, ...model } = compiled.model;
  const quiet = { ...compiled, replications: 1, model: { ...model, horizonUs, failures: [], actors: [] } };
  const { pods } = await new TrialSimulator(version, horizonUs - 1, options).simulate(quiet, "misses");
  const movable = pods.filter(({ workload }) => !workload.startsWith("daemonset/"));
  const used = new Set(movable.map(({ node }) => node));

  const { spec } = files.parsed.scenario;
  const listed = new Set(
    spec.topology?.sites?.flatMap(({ centres }) =>
      centres.flatMap(({ name, nodePools = [] }) => nodePools.map((pool) => `${name}/${pool.name}`)),
    ),
  );
  const groups = autoscaled.flatMap((cluster) => groupSizes(cluster, used));
  const changed = groups.filter(({ count, countAtStart }) => count !== countAtStart);
  const hasOtherLaunches = changed.some(
    ({ pool, count, countAtStart }) => !listed.has(pool) && count > countAtStart,
  );
  // Only a listed pool has a count. The other nodes of an autoscaler exist from the start if a placement names them.
  if (hasOtherLaunches) return (scenario) => placedAs(movable, scenario);
  const resized = changed.filter(({ pool }) => listed.has(pool));
  return resized.length === 0
    ? undefined
    : (scenario) => withSizes(resized, scenario, files.options.nodes ?? []);
}

interface GroupSize {
  readonly pool: string;
  readonly count: number;
  readonly countAtStart: number;
  readonly min: number;
  readonly max: number;
}

function groupSizes(cluster: Model, used: ReadonlySet<string>): GroupSize[] {
  const { topology, autoscaling } = cluster;
  return (autoscaling?.nodes?.groups ?? []).map(({ name, nodes, count, minSize, maxSize }) => {
    const usedCount = nodes.filter((id) => used.has(topology.nodes[id]?.name ?? "")).length;
    const kept = scaleDownUs(cluster) === 0 ? count : minSize;
    return { pool: name, count: Math.max(kept, usedCount), countAtStart: count, min: minSize, max: maxSize };
  });
}

/** The time after which the autoscaler has removed the nodes that it does not need. It is 0 if it removes none of a listed pool. */
function scaleDownUs({ autoscaling }: Model): Micros {
  const autoscaler = autoscaling?.nodes?.autoscaler;
  if (autoscaler?.by !== "cluster-autoscaler" || autoscaler.scaleDown === undefined) return 0;
  return autoscaler.delayAfterAddUs + autoscaler.scaleDown.unneededTimeUs;
}

/** The limits are written out, because their default is the count. `given` are the counts of `--nodes`, which this replaces. */
function withSizes(
  sizes: readonly GroupSize[],
  scenario: Scenario,
  given: readonly NodePoolCount[],
): ScenarioFields {
  const { spec } = withPools(given.reduce(withPoolCount, scenario), (name, pool) => {
    const size = sizes.find((candidate) => candidate.pool === name);
    return size ? { ...pool, count: size.count, min: size.min, max: size.max } : pool;
  });
  return { topology: spec.topology };
}

function placedAs(pods: readonly PodRow[], { spec }: Scenario): ScenarioFields {
  const isLongRunning = ({ workload }: PodRow): boolean =>
    /^(deployment|statefulset|replicaset)\//.test(workload);
  const byWorkload = Map.groupBy(pods.filter(isLongRunning), ({ workload }) => workload);
  const written = spec.workload?.placement ?? [];
  const added = Array.from(byWorkload, ([of, rows]) => ({
    of,
    nodes: rows.map(({ node }) => node),
    exact: true,
  }));
  const isWritten = ({ of }: { readonly of: string }): boolean =>
    written.some((entry) => fullReference(entry.of) === of);
  return { workload: { placement: [...written, ...added.filter((entry) => !isWritten(entry))] } };
}
