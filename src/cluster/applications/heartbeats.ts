/**
 * Applies the timeouts of a store to slow and lossy paths. A silence that will outlast a timeout counts as a network
 * partition from its start, so the usual timers of a failover run once. Shorter ones only delay the commits.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";
import { mean } from "../../engine/variates.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import { losslessUs } from "./commit.ts";
import { type Hosts, hostsOf } from "./hosts.ts";
import type { ApplicationModel } from "./rules/model.ts";
import { majorityOf } from "./rules/quorum.ts";
import { allOf, type Stages } from "./rules/write-plan.ts";
import { type Check, Silences } from "./silences.ts";

/** The default of PostgreSQL's wal_receiver_timeout, MySQL's replica_net_timeout and Redis's repl-timeout. */
const REPLICATION_TIMEOUT_US = 60 * SECOND;
/** Stands in for a time of 0, which would give up any path. It is etcd's election timeout. */
const FALLBACK_TIMEOUT_US = SECOND;

export class Heartbeats {
  readonly hosts: Hosts;
  readonly #core: ClusterCore;
  readonly #isPlaced: boolean;
  readonly #silences: Silences;
  readonly #withinCluster: Check;
  readonly #acrossClusters: Check;
  readonly #lock: Check | undefined;
  readonly #isLockInEtcd: boolean;

  /** Without `model`, the members elect no leader, and only their replication times out. */
  constructor(core: ClusterCore, name: string, model?: ApplicationModel) {
    const { replicationTimeoutUs = REPLICATION_TIMEOUT_US } = model ?? {};
    const replication = singleCheck(replicationTimeoutUs, true);
    const areWatching = model?.election === "members" || model?.serves === "quorum";
    this.#core = core;
    this.#isPlaced = model?.isPlaced === true;
    this.hosts = hostsOf(core, model);
    this.#silences = new Silences(core, name);
    this.#withinCluster = areWatching ? detectionCheck(model) : replication;
    this.#acrossClusters = singleCheck(model?.acrossClusters?.promoteAfterUs ?? replicationTimeoutUs, true);
    this.#lock = model?.election === "lease" ? detectionCheck(model) : undefined;
    this.#isLockInEtcd = model?.lock?.isInEtcd === true;
  }

  /** When one of the answers so far changes, even if the paths stay as they are. */
  get nextUs(): Micros {
    return this.#silences.nextUs;
  }

  /** Whether processes on two hosts are connected, and answer each other in time. */
  connects(hostA: number, hostB: number): boolean {
    const { hosts } = this;
    const isSilent = hostA !== hostB && this.isSilent(hosts.centreOf(hostA), hosts.centreOf(hostB));
    return !isSilent && hosts.areConnected(hostA, hostB);
  }

  isSilent(centreA: number, centreB: number): boolean {
    if (this.#isHealthy() || centreA < 0 || centreB < 0) return false;
    const { topology } = this.#core.model;
    const [a, b] = [Math.min(centreA, centreB), Math.max(centreA, centreB)];
    const isWithin = this.#isPlaced || clusterOfCentre(topology, a) === clusterOfCentre(topology, b);
    const check = isWithin ? this.#withinCluster : this.#acrossClusters;
    return this.#silences.hasLasted(0, `members/${a}/${b}`, check, [[allOf(a, [b])]]);
  }

  /** Whether a primary has waited this long for a confirmation, and the stream has not resumed since. */
  hasTimedOut(from: number, to: number, timeoutUs: Micros): boolean {
    if (this.#isHealthy() || timeoutUs === Infinity) return false;
    const key = `confirmations/${from}/${to}/${timeoutUs}`;
    return this.#silences.hasLasted(timeoutUs, key, singleCheck(timeoutUs, false), [[allOf(from, [to])]]);
  }

  /** Whether the renewals of a lock time out. The first that is too slow is still committed, one round trip late. */
  losesLock(centre: number): boolean {
    if (this.#lock === undefined || this.#isHealthy()) return false;
    const stages = this.#lockWrite(centre);
    const lateUs = Math.min(this.#lock.timeoutUs, losslessUs(stages, this.#core.network.hops));
    return this.#silences.hasLasted(lateUs, `lock/${centre}`, this.#lock, stages);
  }

  /** Whether the record that a replica keeps beside the lock has expired, because no renewal succeeded for `ttlUs`. */
  hasLostMembership(centre: number, ttlUs: Micros): boolean {
    if (this.#lock === undefined || this.#isHealthy() || ttlUs === Infinity) return false;
    const reactionUs = Math.max(ttlUs, this.#lock.timeoutUs);
    const check = { ...this.#lock, attempts: reactionUs / this.#lock.timeoutUs, reactionUs };
    return this.#silences.hasLasted(ttlUs, `membership/${centre}`, check, this.#lockWrite(centre));
  }

  #lockWrite(centre: number): Stages {
    const { api } = this.#core;
    const route = this.#isLockInEtcd ? api.etcdRoute(centre) : api.writeRoute(centre);
    if (route === undefined || route.voters.length === 0) return [];
    const { server, member, voters } = route;
    const quorum = { from: member, to: voters, count: Math.min(voters.length, majorityOf(voters.length)) };
    return [[allOf(centre, [server])], [allOf(server, [member])], [quorum]];
  }

  /** The repair of the last path ends every silence, including those that are no longer asked for. */
  #isHealthy(): boolean {
    if (this.#core.network.hops.isAnyDegraded) return false;
    this.#silences.clear();
    return true;
  }
}

/** A consensus protocol sends its heartbeats on its stream. The monitors of a primary connect by themselves. */
function detectionCheck({
  heartbeat,
  detectionUs,
  promotionUs,
  serves,
  election,
  shards,
}: ApplicationModel): Check {
  const reconnects = (serves === "primary" && election === "members") || shards !== undefined;
  const usual = singleCheck(mean(detectionUs), reconnects);
  const timeoutUs = Math.ceil(heartbeat?.timeoutUs || usual.timeoutUs);
  return { ...usual, ...heartbeat, timeoutUs, reactionUs: usual.reactionUs + mean(promotionUs) };
}

function singleCheck(statedUs: Micros, reconnects: boolean): Check {
  const timeoutUs = statedUs || FALLBACK_TIMEOUT_US;
  return { timeoutUs, attempts: 1, reconnects, reactionUs: timeoutUs };
}
