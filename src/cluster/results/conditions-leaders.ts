/** Derives from the active failures why etcd, the controller manager or the scheduler has no leader. */

import { type FailureKindName, hasTrait } from "../../base/failures/failure-kinds.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { ConditionCause, ConditionRow } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import { leaderlessReason } from "../../etcd/leaderless.ts";
import { locationsOf } from "../failures/failure-targets.ts";
import type { Model } from "../model/model.ts";
import { locationName, nodeAt } from "../network/rules/locations.ts";
import type { LeaderOf } from "../observer.ts";
import type { ActiveFailure } from "./failed-nodes.ts";
import { formatNames } from "./waiting-owners.ts";

/** Returns why etcd has no leader. `voters` are its voting members. */
export function whyEtcdHasNoLeader(
  model: Model,
  activeFailures: readonly ActiveFailure[],
  voters: readonly number[],
): ConditionCause {
  const affected = membersDown(model, activeFailures);
  const downIn = voters
    .filter((id) => affected.has(id))
    .map((id) => locationName(model, model.controlPlane.etcd.members[id]?.centre ?? -1));
  const reason = leaderlessReason(voters.length, downIn, formatNames(slowMembers(model, activeFailures)));
  return reason.cause === "cutOff" && activeFailures.some(isPeerExpired)
    ? { ...reason, cause: "expired" }
    : reason;
}

/** Returns why the controller manager or the scheduler has no leader. */
export function whyComponentHasNoLeader(
  model: Model,
  activeFailures: readonly ActiveFailure[],
  component: Exclude<LeaderOf, "etcd">,
): ConditionCause {
  const lost = lostProcessRows(model, activeFailures).find(({ of }) => of === component);
  if (lost !== undefined) return { cause: lost.cause, detail: lost.detail };
  const slow = slowMembers(model, activeFailures);
  return slow.length > 0 ? { cause: "slowDisk", detail: formatNames(slow) } : { cause: "noApi", detail: "" };
}

/**
 * No failure explains why a component gets no answer from a full or locked database. This replaces the cause `noApi` of
 * its rows if etcd was in such a state while it tried to renew its lease.
 */
export function withDatabaseCauses({ controlPlane }: Model, rows: readonly ConditionRow[]): ConditionRow[] {
  const states = rows.filter(({ condition }) => condition === "noSpace" || condition === "defragmenting");
  return rows.map((row) => {
    if (row.condition !== "noLeader" || row.cause !== "noApi") return row;
    const component = row.of === "kube-scheduler" ? controlPlane.scheduler : controlPlane.controllerManager;
    const renewingUs = row.fromUs - component.leaderElection.renewDeadlineUs;
    const during = states.filter(
      ({ cluster, fromUs, untilUs }) =>
        cluster === row.cluster && fromUs <= renewingUs && (untilUs ?? Infinity) > renewingUs,
    );
    if (during.length === 0) return row;
    return {
      ...row,
      cause: during.some(({ condition }) => condition === "noSpace") ? "noSpace" : "defragmenting",
    };
  });
}

/** Returns a row for the controller manager or the scheduler if failures keep all of its instances down. */
export function lostProcessRows(model: Model, activeFailures: readonly ActiveFailure[]): ConditionRow[] {
  const { mode, controllerManager, scheduler } = model.controlPlane;
  if (mode === "ideal") return [];
  const processes = [
    ["kube-controller-manager", "controllerManager", controllerManager.instances],
    ["kube-scheduler", "scheduler", scheduler.instances],
  ] as const;
  return processes.flatMap(([of, kind, instances]) => {
    const downSince = instances.map((centre) =>
      Math.min(
        ...activeFailures.filter((one) => keepsDown(model, one, kind, centre)).map(({ atUs }) => atUs),
      ),
    );
    const sinceUs = Math.max(...downSince);
    if (!Number.isFinite(sinceUs)) return [];
    const isExpired = instances.every((centre) =>
      activeFailures.some(
        (one) => hasTrait(one.model.kind, "expiresCertificates") && keepsDown(model, one, kind, centre),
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
  { cause, detail }: ConditionCause,
): ConditionRow {
  return { of, condition: "noLeader", cause, amount: 1, unit: "members", fromUs, untilUs, detail };
}

/** Whether the failure keeps the process in this centre from running. */
function keepsDown(
  model: Model,
  { model: { kind }, targets }: ActiveFailure,
  process: "controllerManager" | "scheduler",
  centre: number,
): boolean {
  return targets.some(
    (target) =>
      stoppedLocations(model, kind, target).includes(centre) ||
      (hasTrait(kind, "stopsLeaders") && target.kind === process && target.centre === centre),
  );
}

/** Returns the locations whose processes a failure stops. A failure of nodes stops only those on the nodes. */
function stoppedLocations(model: Model, kind: FailureKindName, target: FailureTarget): number[] {
  if (hasTrait(kind, "stopsProcesses")) return locationsOf(model, target);
  if (!hasTrait(kind, "stopsNodes")) return [];
  return locationsOf(model, target).filter((location) => nodeAt(model, location) >= 0);
}

/** Returns the etcd members that the failures keep down. */
function membersDown(model: Model, failures: readonly ActiveFailure[]): Set<number> {
  const down = new Set<number>();
  for (const {
    model: { kind },
    targets,
  } of failures) {
    for (const target of targets) {
      if (target.kind === "etcdMember" && hasTrait(kind, "stopsProcesses")) down.add(target.member);
      const affected = stoppedLocations(model, kind, target);
      model.controlPlane.etcd.members.forEach(({ centre }, id) => {
        if (affected.includes(centre)) down.add(id);
      });
    }
  }
  return down;
}

/** Returns the names of the etcd members whose disks the failures slow down. */
function slowMembers({ controlPlane }: Model, activeFailures: readonly ActiveFailure[]): string[] {
  const slowed = activeFailures
    .filter(({ model }) => hasTrait(model.kind, "slowsDisks"))
    .flatMap(({ targets }) => targets);
  const slow = slowed.flatMap((target) => (target.kind === "etcdMember" ? [target.member] : []));
  return [...new Set(slow)].map((id) => controlPlane.etcd.members[id]?.name ?? "");
}

function isPeerExpired({ model: { kind }, targets }: ActiveFailure): boolean {
  return hasTrait(kind, "expiresCertificates") && targets.some((target) => target.kind === "etcdMember");
}
