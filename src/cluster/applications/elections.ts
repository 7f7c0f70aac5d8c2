/** The ways in which an application keeps or replaces its leader within its primary cluster. */
import { unreachable } from "../../base/assert.ts";
import type { CauseName } from "../../base/metrics/conditions.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import { Lock } from "./lock.ts";
import type { Member, Members } from "./members.ts";
import type { ApplicationModel } from "./rules/model.ts";
import { winsElection } from "./rules/quorum.ts";

export interface Election {
  readonly lock?: Lock;
  /** Whether the running leader still has what it needs to stay in office. If not, it steps down. */
  isConfirmed(leader: Member): boolean;
  /** Whether those who would replace the leader regard it as lost. */
  isSuspected(leader: Member, isConfirmed: boolean): boolean;
  /** Whether a running member could be promoted now. */
  isElectable(candidate: Member): boolean;
  /** What keeps the members from being electable, apart from their own state. */
  obstacle(): CauseName | undefined;
  /** What keeps a person from changing the primary or the configuration through this member. */
  lockObstacle(member: Member): CauseName | undefined;
  /** The centre from which the leader's label is written, or -1 if it cannot be written now. */
  labellingCentre(leader: Member): number;
}

export function createElection(
  core: ClusterCore,
  model: ApplicationModel,
  members: Members,
  runningOperators: () => readonly PodRecord[],
): Election {
  const byMembers: Election = {
    // A provider lets no primary continue that it cannot reach.
    isConfirmed: (leader) => members.hasQuorum(leader) && !(model.isPlaced && members.isOnLosingSide(leader)),
    // With a quorum below a majority, a leader that is cut off stays confirmed while the others replace it.
    isSuspected: (leader, isConfirmed) => !isConfirmed || members.isOnLosingSide(leader),
    isElectable: (candidate) =>
      members.hasQuorum(candidate) &&
      !members.isOnLosingSide(candidate) &&
      (model.serves !== "majority" ||
        winsElection(candidate, members.primary.running, members.reaches, members.primary.quorum)),
    obstacle: () =>
      members.primary.running.some((one) => members.hasQuorum(one)) ? undefined : "tooFewMembers",
    lockObstacle: () => undefined,
    labellingCentre: ({ pod }) => (members.reachesApi(pod) ? members.centreOf(pod) : -1),
  };
  switch (model.election) {
    case "members":
      return byMembers;
    case "none":
      return {
        ...byMembers,
        isConfirmed: () => true,
        isElectable: () => true,
        isSuspected: (_, isConfirmed) => !isConfirmed,
        obstacle: () => "noFailover",
      };
    case "lease":
      return { ...byMembers, ...byLease(core, model, members) };
    case "operator":
      return byOperator(members, runningOperators);
    default:
      return unreachable(model.election);
  }
}

/** Patroni's rule: only the holder of a lock may be the primary. */
function byLease(core: ClusterCore, model: ApplicationModel, members: Members) {
  const lock = new Lock(core, model, members);
  const noAccess = model.lock?.isInEtcd ? "noEtcdAccess" : "noApiAccess";
  return {
    lock,
    isConfirmed: (leader) => members.reachesLock(leader) || lock.passesFailsafe(leader),
    isSuspected: (_, isConfirmed) => !isConfirmed,
    isElectable: (one) => members.reachesLock(one) && lock.admits(one),
    obstacle() {
      const { running } = members.primary;
      return running.length > 0 && !running.some((one) => members.reachesLock(one)) ? noAccess : undefined;
    },
    lockObstacle: (member) => (members.reachesLock(member) ? undefined : noAccess),
  } satisfies Partial<Election>;
}

/**
 * CloudNativePG's rule: the operator replaces a primary whose pod is not Ready in the API. A primary that
 * reaches neither the API nor any other member shuts itself down.
 */
function byOperator(members: Members, runningOperators: () => readonly PodRecord[]): Election {
  /** An operator that is not in the manifests is assumed to run beside the member. */
  const operatorFor = (member: Member): PodRecord | undefined =>
    (members.votersOf(member).instance.operators.length === 0 ? [member.pod] : runningOperators()).find(
      (pod) =>
        pod.cluster === member.pod.cluster &&
        members.reachesApi(pod) &&
        members.heartbeats.connects(pod.node, member.pod.node),
    );
  const isReady = ({ pod }: Member): boolean => pod.ready && pod.deletingUs < 0;
  const canAct = (): boolean => members.primary.running.some((one) => operatorFor(one) !== undefined);
  return {
    isConfirmed: (leader) =>
      members.reachesApi(leader.pod) ||
      members.primary.count === 1 ||
      members.primary.running.some((other) => other !== leader && members.reaches(leader, other)),
    isSuspected: (leader) => !isReady(leader) && canAct(),
    isElectable: (one) => isReady(one) && members.reachesApi(one.pod) && operatorFor(one) !== undefined,
    obstacle() {
      if (members.primary.running.length === 0 || canAct()) return undefined;
      return anyReachesApi(members) ? "noOperator" : "noApiAccess";
    },
    lockObstacle(member) {
      if (!members.reachesApi(member.pod)) return "noApiAccess";
      return operatorFor(member) === undefined ? "noOperator" : undefined;
    },
    labellingCentre(leader) {
      const operator = operatorFor(leader);
      return operator === undefined ? -1 : members.centreOf(operator);
    },
  };
}

function anyReachesApi(members: Members): boolean {
  return members.primary.running.some(({ pod }) => members.reachesApi(pod));
}
