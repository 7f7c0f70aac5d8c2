/**
 * Reads the reasons from the text of a FailedScheduling message. This is only for messages that come without their
 * reasons, such as the events of a real cluster.
 */
import type { ConditionRow } from "./conditions.ts";
import {
  NO_REASONS,
  type PendingReasons,
  type PlainReasonCode,
  type ReasonCount,
  type SchedulerReason,
  untoleratedTaintReason,
} from "./pending-reasons.ts";

/** The first pattern that matches decides. They include the wording of older Kubernetes versions. */
const PATTERNS: readonly (readonly [RegExp, PlainReasonCode])[] = [
  [/^(Too many|Insufficient) pods/, "pods"],
  [/cannot allocate all claims|invalid resource pools|timed out trying to allocate devices/, "devices"],
  [/resourceclaim not available on the node/, "devicesElsewhere"],
  [/resourceclaim|device class/i, "deviceClaim"],
  [/\(missing required label\)/, "label"],
  [/pod topology spread constraints/, "spread"],
  [/existing pods anti-affinity/, "existingAntiAffinity"],
  [/anti-affinity/, "antiAffinity"],
  [/pod affinity rules/, "affinity"],
  [/PersistentVolume's node affinity|volume node affinity conflict|no available volume zone/, "volumeZone"],
  [/max volume count/, "volumeLimit"],
  [/no available disk|ReadWriteOncePod/, "volumeInUse"],
  [/persistent volumes to bind|enough free storage|CSI driver is not installed/, "noVolume"],
  [/free ports/, "ports"],
  [/persistentvolume|storageclass|non-existent pv/i, "claim"],
  [/exceeded quota/, "quota"],
  [/scheduling gates/, "gate"],
  [/scheduler-enforced node affinity/, "addedAffinity"],
  [/node affinity\/selector|requested node name|satisfy plugin|affinity terms conflict/, "nodeSelector"],
  [/pod ?group|minCount pods|of its group/i, "podGroup"],
  [/unschedulable/, "cordon"],
  [/^No preemption victims/, "noVictims"],
];

/** Returns the reasons of a condition `unscheduled`. A row from conditions.csv has only the message. */
export function reasonsOfCondition({ facts, detail }: ConditionRow): readonly SchedulerReason[] {
  return facts?.pending?.filters ?? parseReasons(detail).filters;
}

export function parseReasons(message: string): PendingReasons {
  if (message === "") return NO_REASONS;
  const [filters, postFilter] = failureParts(message);
  const [, preemption] = postFilter.split(/(?:^|, )preemption: /);
  return {
    filters: parseCounts(filters),
    preemption: preemption === undefined ? [] : parseCounts(preemption),
  };
}

/**
 * Splits a failure message into the filter rejections and the part that PostFilter plugins added (about
 * device claims and preemption). The second part is "" if they added nothing.
 */
export function failureParts(message: string): readonly [filters: string, postFilter: string] {
  const found =
    /(?<=[.:]) (?=no new claims to deallocate|still not schedulable|preemption: |not found$)/.exec(message);
  if (found === null) return [message, ""];
  return [message.slice(0, found.index), message.slice(found.index + 1)];
}

/**
 * Parses a message of the form "0/N nodes are available: ..." into reasons with node counts. A reason without
 * a count applies to all N nodes.
 */
function parseCounts(text: string): ReasonCount[] {
  const found = /^0\/(\d+) nodes are available: ?(.*?)\.?$/s.exec(text);
  if (found === null) return [{ ...parseReason(text.replace(/\.$/, "")), nodes: 0 }];
  const all = Number(found[1]);
  return (found[2] ?? "")
    .split(/, (?=\d+ )/)
    .filter((part) => part !== "")
    .map((part) => {
      const [, count, reason = part] = /^(\d+) (.*)$/s.exec(part) ?? [];
      return { ...parseReason(reason), nodes: count === undefined ? all : Number(count) };
    });
}

function parseReason(reason: string): SchedulerReason {
  const [, resource] = /^Insufficient (?!pods$)(?:free )?(.*)$/.exec(reason) ?? [];
  if (resource !== undefined) return { code: "resource", reason, resource };
  const [taint, key, value = ""] = /untolerated taint(?: \{(.*?): (.*)\})?/.exec(reason) ?? [];
  if (key !== undefined) return untoleratedTaintReason(key, value);
  if (taint !== undefined) return { code: "taint", reason };
  return { code: PATTERNS.find(([pattern]) => pattern.test(reason))?.[1] ?? "other", reason };
}
