/** Why nobody leads etcd, the controller manager or the scheduler, from the failures that there are. */

import { hasTrait } from "../../base/failures/failure-kinds.js";
import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { Micros } from "../../base/units/time.js";
import { centresOf } from "../failures/failure-targets.js";
import type { Model } from "../model.js";
import type { LeaderOf } from "../observer.js";
import type { PresentFailure } from "./recovery.js";
import { listed } from "./waiting-owners.js";

type Reason = Pick<ConditionRow, "cause" | "detail">;

/** `voters`: the members of etcd that have a vote. */
export function whyLeaderless(
  model: Model,
  present: readonly PresentFailure[],
  voters: readonly number[],
): Reason {
  const dark = membersDown(model, present);
  const down = voters.filter((id) => dark.has(id));
  const needed = Math.floor(voters.length / 2) + 1;
  if (voters.length - down.length >= needed) {
    const slow = slowMembers(model, present);
    if (slow.length > 0) return { cause: "slowDisk", detail: listed(slow) };
    const detail = `${needed} of ${voters.length} members have to reach each other`;
    return { cause: present.some(isPeerExpired) ? "expired" : "cutOff", detail };
  }
  const { topology, controlPlane } = model;
  const where = new Set(
    down.map((id) => topology.centres[controlPlane.etcd.members[id]?.centre ?? -1]?.name ?? ""),
  );
  const detail = `${down.length} of ${voters.length} members ${down.length === 1 ? "is" : "are"} down (${[...where].join(", ")})`;
  return { cause: "quorumLost", detail };
}

/** Why a controller manager or scheduler has no leader now. */
export function whyIdle(
  model: Model,
  present: readonly PresentFailure[],
  component: Exclude<LeaderOf, "etcd">,
): Reason {
  const lost = lostProcessRows(model, present).find(({ of }) => of === component);
  if (lost !== undefined) return { cause: lost.cause, detail: lost.detail };
  const slow = slowMembers(model, present);
  return slow.length > 0 ? { cause: "slowDisk", detail: listed(slow) } : { cause: "noApi", detail: "" };
}

/** Controller manager or scheduler with no process left to lead. */
export function lostProcessRows(model: Model, present: readonly PresentFailure[]): ConditionRow[] {
  const { mode, controllerManager, scheduler } = model.controlPlane;
  if (mode === "ideal") return [];
  const processes = [
    ["kube-controller-manager", "controllerManager", controllerManager.instances],
    ["kube-scheduler", "scheduler", scheduler.instances],
  ] as const;
  return processes.flatMap(([of, kind, instances]) => {
    const downSince = instances.map((centre) =>
      Math.min(...present.filter((one) => holdsDown(model, one, kind, centre)).map(({ atUs }) => atUs)),
    );
    const sinceUs = Math.max(...downSince);
    if (!Number.isFinite(sinceUs)) return [];
    const isExpired = instances.every((centre) =>
      present.some(
        (one) => hasTrait(one.model.kind, "expiresCertificates") && holdsDown(model, one, kind, centre),
      ),
    );
    const cause = isExpired ? "expired" : "processesLost";
    return [leaderlessRow(of, sinceUs, null, { cause, detail: "" })];
  });
}

export function leaderlessRow(
  of: string,
  fromUs: Micros,
  untilUs: Micros | null,
  { cause, detail }: Reason,
): ConditionRow {
  return { of, condition: "noLeader", cause, amount: 1, unit: "members", fromUs, untilUs, detail };
}

/** Whether the failure keeps the process of a centre from running. */
function holdsDown(
  { topology }: Model,
  { model: { kind }, targets }: PresentFailure,
  process: "controllerManager" | "scheduler",
  centre: number,
): boolean {
  return targets.some(
    (target) =>
      (hasTrait(kind, "stopsProcesses") && centresOf(topology, target).includes(centre)) ||
      (hasTrait(kind, "stopsLeaders") && target.kind === process && target.centre === centre),
  );
}

/** Members that the failures hold down. */
function membersDown({ topology, controlPlane }: Model, failures: readonly PresentFailure[]): Set<number> {
  const down = new Set<number>();
  for (const {
    model: { kind },
    targets,
  } of failures) {
    if (!hasTrait(kind, "stopsProcesses")) continue;
    for (const target of targets) {
      if (target.kind === "etcdMember") down.add(target.member);
      const dark = centresOf(topology, target);
      controlPlane.etcd.members.forEach(({ centre }, id) => {
        if (dark.includes(centre)) down.add(id);
      });
    }
  }
  return down;
}

/** Names of the members whose disks the failures make slow. */
function slowMembers({ controlPlane }: Model, present: readonly PresentFailure[]): string[] {
  const struck = present
    .filter(({ model }) => hasTrait(model.kind, "slowsDisks"))
    .flatMap(({ targets }) => targets);
  const slow = struck.flatMap((target) => (target.kind === "etcdMember" ? [target.member] : []));
  return [...new Set(slow)].map((id) => controlPlane.etcd.members[id]?.name ?? "");
}

function isPeerExpired({ model: { kind }, targets }: PresentFailure): boolean {
  return hasTrait(kind, "expiresCertificates") && targets.some((target) => target.kind === "etcdMember");
}
