/** What the reasons for not checking something are derived from. */

import type { Omission, OmissionType } from "../../base/problem.ts";
import { newOmission } from "../../base/problem.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { keepsRunning } from "../../kube/rules/pod-index.ts";
import { type ServiceClients, serviceClients } from "../../kube/rules/service-clients.ts";
import { topLevelObjects } from "../../kube/rules/snapshot/workloads.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { CheckedCluster } from "../cluster.ts";
import type { Grouping } from "../groups.ts";
import type { Coverage } from "../trials/types.ts";

/** Why a subject is not checked, and whether that matters. */
export type UncheckedReason = Pick<Omission, "message" | "affectsVerdict">;

export const gap = (message: string): UncheckedReason => ({ message, affectsVerdict: true });
export const harmless = (message: string): UncheckedReason => ({ message, affectsVerdict: false });
export const unscheduled = (scheduler: string): UncheckedReason =>
  gap(
    `its pods stay Pending, because controlPlane.scheduler.configuration in seatrial.yaml has no profile for their scheduler ${scheduler}`,
  );

export interface Context {
  readonly cluster: CheckedCluster;
  readonly backends: Grouping["backends"];
  readonly clients: ReadonlyMap<string, ServiceClients>;
  /** The Services that select each workload. */
  readonly servicesOf: ReadonlyMap<string, readonly { readonly service: string }[]>;
  /** The name of the scheduler that never places the pods, for each workload that has one. */
  readonly missingSchedulers: ReadonlyMap<string, string>;
  readonly checked: ReadonlySet<string>;
  readonly started: ReadonlySet<string>;
  /** Why the trials say nothing about a Service that they sent requests to. */
  readonly inconclusive: ReadonlyMap<string, string>;
}

export function contextOf(
  cluster: CheckedCluster,
  { backends }: Grouping,
  covered: readonly Coverage[],
): Context {
  const { objects } = cluster.model;
  const pairs = [...backends].flatMap(([service, own]) => own.map((workload) => ({ service, workload })));
  return {
    cluster,
    backends,
    clients: serviceClients(objects),
    servicesOf: Map.groupBy(pairs, ({ workload }) => workload),
    missingSchedulers: new Map(
      usersOfSchedulers(cluster, "missing").map(([one, name]) => [subjectOf(one), name]),
    ),
    checked: new Set(covered.flatMap(({ checked, workloads }) => [...checked, ...workloads])),
    started: new Set(covered.flatMap(({ started }) => started)),
    inconclusive: new Map(
      covered.flatMap((one) => one.unchecked.map(({ service, reason }) => [service, reason])),
    ),
  };
}

/** Returns the workloads that keep running and have such a scheduler, each with the scheduler's name. */
export function usersOfSchedulers(
  { model, otherSchedulers }: CheckedCluster,
  treatment: "standIn" | "missing",
): [KubernetesObject, string][] {
  if (otherSchedulers.size === 0) return [];
  return topLevelObjects(model.objects).flatMap((object): [KubernetesObject, string][] => {
    const name = podSpecOf(object)?.schedulerName ?? "";
    const isUser = otherSchedulers.get(name) === treatment && keepsRunning({ object, owner: object });
    return isUser ? [[object, name]] : [];
  });
}

/** Returns a function that makes the entry for an object, with the place of its manifest. */
export function entryMaker(cluster: CheckedCluster): EntryOf {
  const fields = new Map([...cluster.fields].map(([object, field]) => [subjectOf(object), field]));
  return (type, object, reason) => {
    const subject = subjectOf(object);
    const field = fields.get(subject)?.in("metadata", "name");
    return newOmission({
      type,
      subject,
      kind: object.kind,
      ...reason,
      ...(field && { file: field.file, line: field.line() }),
    });
  };
}

export type EntryOf = (type: OmissionType, object: KubernetesObject, reason: UncheckedReason) => Omission;
