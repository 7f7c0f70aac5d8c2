/**
 * Shrinks a failing plan while it still fails in the same way. It removes faults (delta debugging, Zeller and
 * Hildebrandt 2002), clients, operations and members, shortens the run, and simplifies links and disks. Each
 * attempt is an independent deterministic run, so the result is reproducible.
 */

import { MILLISECOND, type Micros, SECOND } from "../../src/base/units/time.ts";
import { ETCD_MODEL_DEFAULTS, type EtcdModel, type HostId, type MemberNumber } from "../../src/etcd/model.ts";
import type { ClientPlan, Fault, FuzzPlan, MemberSelector } from "./plan.ts";

export interface Shrunk {
  readonly plan: FuzzPlan;
  /** The number of candidate plans that were run. */
  readonly tries: number;
}

/**
 * Returns a smaller plan that still fails. `stillFails` tells whether a candidate plan shows the same
 * failure, and must be true for `plan`.
 */
export function shrink(plan: FuzzPlan, stillFails: (plan: FuzzPlan) => boolean, maxTries = 600): Shrunk {
  let best = plan;
  let tries = 0;
  const accept = (candidate: FuzzPlan | undefined): boolean => {
    if (candidate === undefined || tries >= maxTries) return false;
    tries++;
    if (!stillFails(candidate)) return false;
    best = candidate;
    return true;
  };
  for (let isSmaller = true; isSmaller && tries < maxTries;) {
    const before = best;
    removeFaults(() => best, accept);
    removeClients(() => best, accept);
    shorten(() => best, accept);
    removeMembers(() => best, accept);
    simplify(() => best, accept);
    shortenFaults(() => best, accept);
    isSmaller = best !== before;
  }
  return { plan: best, tries };
}

type Best = () => FuzzPlan;
type Accept = (candidate: FuzzPlan | undefined) => boolean;

/** Tries to remove contiguous chunks of faults, halving the chunk size each time. */
function removeFaults(best: Best, accept: Accept): void {
  for (let size = best().faults.length; size >= 1; size = Math.floor(size / 2)) {
    for (let from = 0; from < best().faults.length;) {
      const { faults } = best();
      const left = [...faults.slice(0, from), ...faults.slice(from + size)];
      if (!accept({ ...best(), faults: left })) from += size;
    }
  }
}

function removeClients(best: Best, accept: Accept): void {
  for (let at = best().clients.length - 1; at >= 0; at--) {
    const clients = best().clients.filter((_, i) => i !== at);
    accept({ ...best(), clients, operationsLeast: 0 });
  }
  for (const limit of [5, 10, 20, 50, 100]) {
    const clients = best().clients.map((client): ClientPlan => {
      if (client.type !== "mixed" || (client.operationsMost ?? Number.POSITIVE_INFINITY) <= limit)
        return client;
      return { ...client, operationsMost: limit };
    });
    if (clients.some((client, i) => client !== best().clients[i])) {
      if (accept({ ...best(), clients, operationsLeast: 0 })) break;
    }
  }
}

/** Tries to end the fault phase earlier, dropping later faults, and to move all faults earlier. */
function shorten(best: Best, accept: Accept): void {
  for (const fraction of [0.1, 0.25, 0.5, 0.75, 0.9]) {
    const endUs = Math.max(5 * SECOND, Math.floor(best().faultsEndUs * fraction));
    if (endUs >= best().faultsEndUs) continue;
    const faults = best().faults.filter(({ atUs }) => atUs < endUs);
    if (accept({ ...best(), faults, faultsEndUs: endUs, operationsLeast: 0 })) break;
  }
  const { faults } = best();
  const firstUs = faults[0]?.atUs ?? 0;
  const byUs = firstUs - 3 * SECOND;
  if (byUs > SECOND) {
    const sooner = faults.map((fault): Fault => ({ ...fault, atUs: fault.atUs - byUs }));
    accept({ ...best(), faults: sooner, faultsEndUs: best().faultsEndUs - byUs, operationsLeast: 0 });
  }
}

function shortenFaults(best: Best, accept: Accept): void {
  for (let at = 0; at < best().faults.length; at++) {
    for (const fraction of [0.25, 0.5]) {
      const fault = best().faults[at];
      if (fault === undefined || !("forUs" in fault) || fault.forUs < 500 * MILLISECOND) break;
      const forUs = Math.floor(fault.forUs * fraction);
      if (accept(withFault(best(), at, { ...fault, forUs }))) break;
    }
  }
}

function withFault(plan: FuzzPlan, at: number, fault: Fault): FuzzPlan {
  return { ...plan, faults: plan.faults.map((one, i) => (i === at ? fault : one)) };
}

/**
 * Tries to simplify the plan with etcd's default settings, constant latencies and fault times rounded to
 * whole seconds.
 */
function simplify(best: Best, accept: Accept): void {
  const { heartbeatUs, electionUs, preVote, checkQuorum, snapshotCount, quotaBytes } = ETCD_MODEL_DEFAULTS;
  const { strictReconfigCheck } = ETCD_MODEL_DEFAULTS;
  const changes: Partial<EtcdModel>[] = [
    { heartbeatUs, electionUs },
    { preVote },
    { checkQuorum },
    { strictReconfigCheck },
    { snapshotCount },
    { quotaBytes },
    { costs: { ...best().model.costs, fsyncUs: { kind: "constant", value: 1000 }, applyUs: 20 } },
    { costs: { ...best().model.costs, bootUs: { kind: "constant", value: 100_000 } } },
    {
      paths: best().model.paths.map((row) =>
        row.map(() => ({ oneWayUs: { kind: "constant", value: 500 }, loss: 0 })),
      ),
    },
  ];
  for (const change of changes) {
    const model = { ...best().model, ...change };
    if (JSON.stringify(model) !== JSON.stringify(best().model)) accept({ ...best(), model });
  }
  const whole = (us: Micros): Micros => Math.round(us / SECOND) * SECOND;
  const faults = best().faults.map((fault): Fault => ({ ...fault, atUs: whole(fault.atUs) }));
  if (JSON.stringify(faults) !== JSON.stringify(best().faults)) accept({ ...best(), faults });
}

function removeMembers(best: Best, accept: Accept): void {
  for (let member = best().model.members.length - 1; member >= 0; member--)
    accept(withoutMember(best(), member));
}

/**
 * Returns the plan without the member and its host, or undefined if no initial voter would remain. Later
 * members and hosts are renumbered, and faults that involved the removed ones are dropped.
 */
function withoutMember(plan: FuzzPlan, removed: MemberNumber): FuzzPlan | undefined {
  const { model } = plan;
  const host = model.members[removed]?.host;
  const initialVoters = model.members.filter(
    (one, m) => m !== removed && one.joinsLater !== true && one.isLearner !== true,
  );
  if (host === undefined || initialVoters.length === 0) return undefined;
  const hostOf = (old: HostId): HostId => (old > host ? old - 1 : old);
  const memberOf = (old: MemberNumber): MemberNumber => (old > removed ? old - 1 : old);
  const isKept = (_: unknown, i: number): boolean => i !== host;
  return {
    ...plan,
    adminHost: hostOf(plan.adminHost),
    model: {
      ...model,
      hosts: model.hosts.filter(isKept),
      paths: model.paths.filter(isKept).map((row) => row.filter(isKept)),
      members: model.members
        .filter((_, m) => m !== removed)
        .map((member) => ({ ...member, host: hostOf(member.host) })),
    },
    clients: plan.clients.map((client) => ({
      ...client,
      host: hostOf(client.host),
      targets: client.targets.filter((member) => member !== removed).map(memberOf),
    })),
    faults: plan.faults.flatMap((fault) => renumbered(fault, removed, host, memberOf, hostOf)),
  };
}

/**
 * Adjusts a fault's member and host numbers after a member has been removed from the plan. Returns an empty
 * list if the fault depended on that member or its host.
 */
function renumbered(
  fault: Fault,
  removed: MemberNumber,
  host: HostId,
  memberOf: (member: MemberNumber) => MemberNumber,
  hostOf: (host: HostId) => HostId,
): readonly Fault[] {
  const selectorOf = (one: MemberSelector): MemberSelector => (one === "leader" ? one : memberOf(one));
  switch (fault.type) {
    case "kill":
    case "isolate":
    case "slow-disk":
    case "remove":
      return fault.member === removed ? [] : [{ ...fault, member: selectorOf(fault.member) }];
    case "lose-disk":
      if (fault.member === removed || fault.replacement === removed) return [];
      return [{ ...fault, member: selectorOf(fault.member), replacement: memberOf(fault.replacement) }];
    case "add":
    case "promote":
    case "wipe":
      return fault.member === removed ? [] : [{ ...fault, member: memberOf(fault.member) }];
    case "burst":
      return fault.member === removed
        ? []
        : [{ ...fault, member: memberOf(fault.member), host: hostOf(fault.host) }];
    case "move-leader":
      return fault.target === removed ? [] : [{ ...fault, target: memberOf(fault.target) }];
    case "power-off": {
      const members = fault.members.filter((one) => one !== removed).map(selectorOf);
      return members.length === 0 ? [] : [{ ...fault, members }];
    }
    case "cut":
    case "line":
      if (fault.from === host || fault.to === host) return [];
      return [{ ...fault, from: hostOf(fault.from), to: hostOf(fault.to) }];
    case "flap": {
      const [a, b] = fault.between;
      return a === host || b === host ? [] : [{ ...fault, between: [hostOf(a), hostOf(b)] }];
    }
    default:
      return [fault];
  }
}
