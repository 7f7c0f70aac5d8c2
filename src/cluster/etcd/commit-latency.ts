/**
 * Measures how a cluster's layout affects the latency of etcd writes. In each centre
 * with a voting member, a local client writes through a member in that centre. The measurement uses the
 * detailed etcd model, which is validated against a real etcd.
 */

import { measurement } from "../../base/metrics/metric-table.ts";
import { quantileSorted } from "../../base/metrics/quantiles.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import { targetOf } from "../../etcd/clients/client-record.ts";
import { LatencyProbe } from "../../etcd/clients/workloads.ts";
import { MEASURED_COSTS } from "../../etcd/defaults.ts";
import { ETCD_MODEL_DEFAULTS, type EtcdModel, type PathModel } from "../../etcd/model.ts";
import { EtcdSimulation } from "../../etcd/simulation.ts";
import { inSeries, type Route } from "../../topology/routing.ts";
import { linkBetween } from "../../topology/topology.ts";
import { clustersOf } from "../model/clusters.ts";
import type { Model } from "../model/model.ts";
import { centreAt } from "../network/rules/locations.ts";

const WRITES = 200;
const PAUSE_US = 10 * MILLISECOND;
const TIMEOUT_US = 5 * SECOND;
/** The simulated time to wait for a leader to be elected and for its followers to catch up. */
const SETTLED_US = 10 * SECOND;

export interface CommitLatency {
  readonly centre: string;
  readonly medianUs: Micros;
}

interface LatencyOptions {
  /** By default, traffic takes the direct links. */
  readonly routeOf?: (from: number, to: number) => Route;
  readonly onlyLeader?: boolean;
}

/**
 * Adds the metric `etcdWriteLatency` to a run whose cluster has etcd members of its own, if the scenario asks for it or
 * the latency on a detour needs it for comparison.
 */
export function withEtcdWriteLatency(run: Replication, model: Model): Replication {
  const wasRerouted = run.metrics.some(({ metric }) => metric === "reroutedEtcdWriteLatency");
  if (model.metrics.etcdWriteLatency !== true && !wasRerouted) return run;
  const latency = commitLatencies({ ...model, seed: run.seed }, { onlyLeader: true }).map(({ medianUs }) =>
    measurement("etcdWriteLatency", "cluster", medianUs / MILLISECOND),
  );
  return { ...run, metrics: [...run.metrics, ...latency] };
}

/**
 * Returns the median write latency for each centre that has a voting etcd member, in the order of the
 * clusters and their members. Leadership is moved to the first member before the measurement.
 */
export function commitLatencies(model: Model, options: LatencyOptions = {}): CommitLatency[] {
  return clustersOf(model).flatMap((cluster) => latenciesIn({ ...cluster.model, seed: model.seed }, options));
}

function latenciesIn(
  { topology, controlPlane, seed }: Model,
  { routeOf, onlyLeader }: LatencyOptions,
): CommitLatency[] {
  const { heartbeatIntervalUs, electionTimeoutUs, preVote } = controlPlane.etcd;
  const members = controlPlane.etcd.members.map((member) => ({
    ...member,
    centre: centreAt({ topology, controlPlane }, member.centre),
  }));
  if (members.length === 0) return [];
  // Clients do not send requests to learners.
  const voters = members.filter(({ isLearner }) => isLearner !== true);
  const centres = [...new Set(voters.map(({ centre }) => centre))];
  const hostCentres = [...members.map(({ centre }) => centre), ...centres];
  const nameOf = (centre: number): string => topology.centres[centre]?.name ?? "";
  const path = (from: number, to: number): PathModel =>
    from === to
      ? { oneWayUs: topology.withinCentreUs, loss: 0 }
      : inSeries(routeOf?.(from, to) ?? [linkBetween(topology, from, to)]);
  const model: EtcdModel = {
    ...ETCD_MODEL_DEFAULTS,
    hosts: hostCentres.map((centre, host) => ({
      name: members[host]?.name ?? `clients-${nameOf(centre)}`,
      centre: nameOf(centre),
    })),
    paths: hostCentres.map((from) => hostCentres.map((to) => path(from, to))),
    members: members.map(({ name, isLearner }, host) => ({ name, host, ...(isLearner && { isLearner }) })),
    heartbeatUs: heartbeatIntervalUs,
    electionUs: electionTimeoutUs,
    preVote,
    tickPhase: "synchronized",
    costs: MEASURED_COSTS,
  };
  const etcd = new EtcdSimulation(model, `${seed}/commit-latency`);
  etcd.group.start();
  const run = (us: Micros): void => void etcd.run(etcd.simulation.now + us);
  const makeFirstMemberLeader = (): void => {
    run(SETTLED_US);
    const leader = etcd.group.leader();
    if (leader === undefined || leader === 0) return;
    const client = etcd.clientHost(members.length);
    client.call(targetOf(model, leader).host, { type: "moveLeader", target: 0 }, TIMEOUT_US, () => undefined);
    run(SETTLED_US);
  };
  makeFirstMemberLeader();
  return (onlyLeader ? centres.slice(0, 1) : centres).map((centre, index) => {
    const member = members.findIndex((one) => one.centre === centre);
    const probe = new LatencyProbe(etcd.clientHost(members.length + index), {
      client: `probe-${index}`,
      target: targetOf(model, member),
      op: "put",
      count: WRITES,
      pauseUs: PAUSE_US,
      timeoutUs: TIMEOUT_US,
    });
    while (!probe.isFinished) run(SECOND);
    const latenciesUs = probe.latenciesUs.filter((us) => us >= 0).sort((a, b) => a - b);
    return { centre: nameOf(centre), medianUs: quantileSorted(latenciesUs, 0.5) ?? TIMEOUT_US };
  });
}
