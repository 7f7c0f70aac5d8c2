/** Generates the plan of a fuzz run from its seed. */

import { present } from "../../src/base/assert.ts";
import { MILLISECOND, type Micros, SECOND } from "../../src/base/units/time.ts";
import type { Variate } from "../../src/base/units/variate.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import {
  ETCD_MODEL_DEFAULTS,
  type EtcdCosts,
  type EtcdModel,
  type HostModel,
  type MemberModel,
  type PathModel,
} from "../../src/etcd/model.ts";
import { settingsOfVersion } from "../../src/etcd/versions.ts";
import { randomFaults } from "./generate-faults.ts";
import type { BugName, ClientPlan, FuzzPlan } from "./plan.ts";
import { Sampler } from "./sampler.ts";

/** The minimum duration of a run's fault phase. */
const MIN_FAULT_PHASE_US: Micros = 60 * SECOND;
const MIN_OPERATIONS = 200;
/**
 * The fraction of runs whose fault phase is extended by `LONGER_US`, so that TCP connections have time to
 * time out.
 */
const LONG_RUN_FRACTION = 0.01;
const LONGER_US: Micros = 150 * SECOND;

const READS = { lin: 80, ser: 20 };

/**
 * The time that the cluster has to recover after the faults end. After packets have been dropped for 25 s,
 * TCP's retransmission backoff can take another 25 s, and the members may then still have to catch up. The
 * longest measured recovery was 32 s.
 */
const MAX_RECOVERY_US: Micros = 60 * SECOND;

const CENTRES = ["local", "metro", "remote"];

/**
 * Generates the plan of a fuzz run. The same seed and injected bug always give the same plan, unless the
 * generator changes.
 */
export function randomPlan(seed: string, bug?: BugName): FuzzPlan {
  const streams = new RandomStreams(`swarm-etcd/${seed}`);
  const random = new Sampler(streams.stream("plan"));
  const version = new Sampler(streams.stream("version")).pick(["3.5", "3.5", "3.6", "3.6.11"]);
  // The seeds that find the injected bugs are known for the default release.
  const model = { ...(bug === undefined && settingsOfVersion(version)), ...randomModel(random) };
  const isLong = random.withProbability(LONG_RUN_FRACTION);
  const faultsEndUs = MIN_FAULT_PHASE_US + (isLong ? LONGER_US : 0) + random.upTo(8) * SECOND;
  const clients = randomClients(random, model);
  const faults = randomFaults(random, model, faultsEndUs, bug);
  return {
    seed,
    model,
    adminHost: adminHostOf(model),
    clients,
    faults,
    faultsEndUs,
    operationsLeast: MIN_OPERATIONS,
    healingMostUs: isLong ? LONGER_US + MAX_RECOVERY_US : MAX_RECOVERY_US,
    ...(bug === undefined ? {} : { plant: bug }),
  };
}

/**
 * Returns the administrator's host, which is the last one. The members' hosts come first, then the clients'
 * hosts.
 */
function adminHostOf(model: EtcdModel): number {
  return model.hosts.length - 1;
}

function randomModel(random: Sampler): EtcdModel {
  const voters = random.weighted([
    [1, 1.5],
    [2, 1.5],
    [3, 8],
    [4, 1],
    [5, 4],
    [7, 0.5],
  ]);
  const learners = random.withProbability(0.15) ? 1 : 0;
  const spares = 1 + random.below(2);
  const centres = 1 + random.below(CENTRES.length);
  const clientHosts = 2;
  const isSlowToApply = random.withProbability(0.03);
  const hosts: HostModel[] = [];
  const members: MemberModel[] = [];
  const centre = (i: number): string => present(CENTRES[i % centres], "a centre");
  for (let m = 0; m < voters + learners + spares; m++) {
    hosts.push({ name: `h${m}`, centre: centre(m) });
    members.push({
      name: `m${m}`,
      host: m,
      ...(m >= voters + learners ? { joinsLater: true } : m >= voters ? { isLearner: true } : {}),
    });
  }
  for (let c = 0; c < clientHosts; c++) hosts.push({ name: `c${c}`, centre: centre(random.below(centres)) });
  hosts.push({ name: "admin", centre: centre(0) });
  const heartbeatUs = random.pick([100, 100, 100, 150, 250]) * MILLISECOND;
  return {
    ...ETCD_MODEL_DEFAULTS,
    hosts,
    paths: randomPaths(random, hosts),
    members,
    heartbeatUs,
    electionUs: heartbeatUs * random.pick([5, 10, 10]),
    preVote: random.withProbability(0.75),
    checkQuorum: random.withProbability(0.7),
    tickPhase: random.pick(["synchronized", "random"] as const),
    costs: isSlowToApply ? { ...randomCosts(random), applyUs: 50_000 } : randomCosts(random),
    snapshotCount: random.pick([10, 10, 25, 60, ETCD_MODEL_DEFAULTS.snapshotCount]),
    snapshotCatchUpEntries: random.pick([3, 5, 20]),
    // 30 % of the runs get a 4 MiB quota, which the large puts of a "fill" fault exceed.
    quotaBytes: random.withProbability(0.3) ? 4 * 1024 * 1024 : ETCD_MODEL_DEFAULTS.quotaBytes,
    strictReconfigCheck: random.withProbability(0.8),
    maxLearners: 1 + random.below(2),
    ...(isSlowToApply ? { applyGapMax: 25 } : {}),
  };
}

function randomPaths(random: Sampler, hosts: readonly HostModel[]): PathModel[][] {
  const metroUs = 500 + random.upTo(1500);
  const remoteUs = 5000 + random.upTo(25_000);
  const isVarying = random.withProbability(0.5);
  const between = (a: HostModel, b: HostModel): Variate => {
    const isRemote = (a.centre === "remote") !== (b.centre === "remote");
    const value = a === b ? 20 : a.centre === b.centre ? 150 : isRemote ? remoteUs : metroUs;
    return isVarying && a !== b
      ? { kind: "uniform", min: value, max: Math.round(1.3 * value) }
      : { kind: "constant", value };
  };
  return hosts.map((a) => hosts.map((b) => ({ oneWayUs: between(a, b), loss: 0 })));
}

function randomCosts(random: Sampler): EtcdCosts {
  const fsyncUs = random.pick([300, 1000, 3000, 8000]);
  return {
    requestUs: { kind: "constant", value: 400 },
    fsyncUs: random.withProbability(0.5)
      ? { kind: "constant", value: fsyncUs }
      : { kind: "exponential", mean: fsyncUs },
    applyUs: random.weighted([
      [20, 8],
      [1000, 1],
    ]),
    bootUs: { kind: "uniform", min: 50 * MILLISECOND, max: 600 * MILLISECOND },
  };
}

function randomClients(random: Sampler, model: EtcdModel): ClientPlan[] {
  const admin = adminHostOf(model);
  const hosts = model.hosts.map((_, host) => host).filter((host) => host < admin);
  const members = model.members.map((_, member) => member);
  const clientHosts = hosts.filter((host) => host >= members.length);
  const initialMembers = members.filter((member) => model.members[member]?.joinsLater !== true);
  const keys = Array.from({ length: 2 + random.below(3) }, (_, i) => `k${i}`);
  const mixed = 2 + random.below(4);
  // Scale the pause so that a run has a few hundred operations regardless of the number of clients.
  const pauseUs = Math.round((mixed / 5.5) * SECOND);
  const base = (name: string) => ({
    name,
    host: random.pick(clientHosts),
    // Members that join later are contacted too, after the initial members.
    targets: [
      ...random.shuffled(initialMembers),
      ...members.filter((member) => !initialMembers.includes(member)),
    ],
    timeoutUs: random.pick([1, 2, 3, 10]) * SECOND,
    startUs: 500 * MILLISECOND + random.upTo(1000) * MILLISECOND,
  });
  const clients: ClientPlan[] = Array.from({ length: mixed }, (_, i) => ({
    ...base(`c${i}`),
    type: "mixed",
    keys,
    pauseUs: { kind: "exponential", mean: pauseUs },
    leaseTtl: random.pick([2, 5, 10]),
    // Some clients only read. A client switches member when a write fails, so only a read-only client keeps
    // reading from an isolated member.
    ...(i > 0 && random.withProbability(0.4) ? { weights: READS } : {}),
  }));
  for (const name of ["watcher", "late watcher"])
    clients.push({
      ...base(name),
      ...(name === "watcher" ? {} : { startUs: random.between(15, 50) * SECOND }),
      type: "watcher",
      progressNotify: random.withProbability(0.5),
      ...(random.withProbability(0.5) ? { silenceUs: random.pick([5, 20]) * SECOND } : {}),
    });
  clients.push({ ...base("holder"), type: "lease-holder", ttl: random.pick([2, 4, 8]) });
  return clients;
}
