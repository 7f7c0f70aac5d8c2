/**
 * Reads a cluster's events and a later snapshot as changes of nodes and pods. Only names, UIDs and times are kept,
 * because a message or a pod's specification can hold a credential.
 */

import { listAt, valueAt } from "../../base/units/plain-data.ts";
import { MILLISECOND, type Micros, parseCompactDuration, SECOND } from "../../base/units/time.ts";
import { flagValue } from "../../kube/read/command-flags.ts";
import { Field } from "../../kube/read/field.ts";
import type { FileSource } from "../../kube/read/files.ts";
import { readDocuments } from "../../kube/read/json-documents.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { readSnapshotFiles } from "../../kube/read/snapshot.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import type { Moment, PodChange, PodTransition } from "../pod-histories.ts";

export interface NodeTransition extends Moment {
  readonly node: string;
  readonly uid?: string | undefined;
  readonly change: "notReady" | "ready" | "cordoned" | "uncordoned" | "removed" | "other";
}

/** What one file shows. Its times count from 1970. */
export interface Evidence {
  readonly file: string;
  readonly nodes: NodeTransition[];
  readonly pods: PodTransition[];
  /** The flag of kube-controller-manager, if that runs as a static pod. */
  readonly gracePeriodUs?: Micros | undefined;
}

/** The reasons in pkg/kubelet/events, and those of the node lifecycle controller. */
const NODE_REASONS = new Map<string, NodeTransition["change"]>([
  ["NodeNotReady", "notReady"],
  ["NodeReady", "ready"],
  ["NodeNotSchedulable", "cordoned"],
  ["NodeSchedulable", "uncordoned"],
  ["RemovingNode", "removed"],
  ["DeletingNode", "removed"],
]);

/** The first row applies whose reason and message match. */
const POD_REASONS: readonly (readonly [reason: RegExp, change: PodChange, message?: RegExp])[] = [
  [/^FailedScheduling$/, "created"],
  [/^Scheduled$/, "scheduled"],
  [/^SuccessfulAttachVolume$/, "attached"],
  [/^FailedAttachVolume$/, "attachFailed"],
  [/^Started$/, "started"],
  [/^NodeNotReady$/, "nodeNotReady"],
  [/^TaintManagerEviction$/, "evicted", /Marking for deletion/],
  [/^Killing$/, "failing", /will be restarted/],
  [/^(?:Killing|Evicted)$/, "evicted"],
  [/^Preempted$/, "preempted"],
  [/^Unhealthy$/, "unhealthy"],
  [/^(?:BackOff|Failed|FailedMount|FailedCreatePodSandBox)$/, "failing"],
];

const EVENTS_EXPECTED = "expected the output of `kubectl get events -A -o json`";

/** Accepts the Events of both `v1` and `events.k8s.io/v1`. */
export function readEvents(file: string, from: FileSource, problems: Problems): Evidence {
  const evidence: Evidence = { file, nodes: [], pods: [] };
  const { errorCount } = problems;
  let [hasList, hasOthers, hasEvents] = [false, false, false];
  for (const document of readDocuments(file, from, problems)) {
    const root = Field.root(document, problems);
    const isList = Array.isArray(valueAt(root.value, ["items"]));
    hasList ||= isList;
    for (const item of isList ? root.at("items").list() : Array.isArray(root.value) ? root.list() : [root]) {
      const object = valueAt(item.value, ["involvedObject"]) ?? valueAt(item.value, ["regarding"]);
      if (object) addEvent(item, object, evidence);
      hasEvents ||= Boolean(object);
      hasOthers ||= !object;
    }
  }
  // An empty list is what kubectl prints once all events have expired.
  if (!hasEvents && (hasOthers || !hasList) && problems.errorCount === errorCount)
    problems.addFileError(file, `${EVENTS_EXPECTED}, but the file has no Event`);
  return evidence;
}

function addEvent(event: Field, object: unknown, { file, nodes, pods }: Evidence): void {
  const [kind, name = "", namespace = "default", uid, path = ""] = [
    "kind",
    "name",
    "namespace",
    "uid",
    "fieldPath",
  ].map((key) => textAt(object, key));
  const reason = textAt(event.value, "reason") ?? "";
  const message = textAt(event.value, "message") ?? textAt(event.value, "note") ?? "";
  const moments = momentsOf(event, message, file);
  const deleted =
    reason === "SuccessfulDelete" ? /deleted? pod:? ([a-z0-9.-]+)/i.exec(message)?.[1] : undefined;
  const change = POD_REASONS.find(
    ([reasons, , text]) => reasons.test(reason) && (text?.test(message) ?? true),
  )?.[1];
  if (kind === "Node") {
    // The kubelet uses the node's name as its UID.
    const node = {
      node: name,
      uid: uid === name ? undefined : uid,
      change: NODE_REASONS.get(reason) ?? "other",
    };
    nodes.push(...moments.map((moment) => ({ ...moment, ...node })));
  } else if (deleted !== undefined) {
    pods.push(
      ...moments.map((moment) => ({
        ...moment,
        pod: `${namespace}/${deleted}`,
        change: "scaledDown" as const,
      })),
    );
  } else if (kind === "Pod" && change && !(change === "started" && /^spec\.(?:init|ephemeral)/.test(path))) {
    const pod = {
      pod: `${namespace}/${name}`,
      uid,
      change,
      node:
        change === "scheduled" ? /assigned \S+ to ([a-z0-9.-]+)/.exec(message)?.[1] : kubeletOf(event.value),
      container: (/\{(.+)\}/.exec(path) ?? /^Started container:? (\S+)/.exec(message))?.[1],
      by: /^Preempted by (?:pod )?(\S+) on node/.exec(message)?.[1],
      byTaint: reason === "TaintManagerEviction",
    };
    pods.push(...moments.map((moment) => ({ ...moment, ...pod })));
  }
}

function kubeletOf(event: unknown): string | undefined {
  const reporter = textAt(event, "reportingComponent") ?? textAt(event, "reportingController");
  const host = textAt(event, "source", "host") ?? textAt(event, "deprecatedSource", "host");
  return host ?? (reporter === "kubelet" ? textAt(event, "reportingInstance") : undefined);
}

/** A merged event keeps only the times of its first and last occurrence (client-go's EventCorrelator). */
function momentsOf(event: Field, message: string, source: string): Moment[] {
  const firstOf = (...paths: string[]): Field | undefined => {
    const path = paths.map((one) => one.split(".")).find((keys) => valueAt(event.value, keys));
    return path && event.in(...path);
  };
  const [firstUs, lastUs] = [
    firstOf("eventTime", "firstTimestamp", "deprecatedFirstTimestamp", "metadata.creationTimestamp"),
    firstOf("series.lastObservedTime", "lastTimestamp", "deprecatedLastTimestamp"),
  ].map((field) => {
    const atUs = timeAt(field?.value);
    if (atUs === undefined) field?.problem("expected a time such as 2027-03-01T22:15:00Z");
    return atUs;
  });
  const count = Number(firstOf("series.count", "count", "deprecatedCount")?.value ?? 1);
  // The message of combined events is that of the last one.
  const hasFirst = firstUs !== undefined && !message.startsWith("(combined from similar events)");
  const first = hasFirst ? [{ atUs: firstUs, source }] : [];
  if (lastUs === undefined || (hasFirst && lastUs <= firstUs)) return first;
  return [...first, { atUs: lastUs, source, isUpperBound: count > first.length + 1 }];
}

export function readLaterSnapshot(file: string, from: FileSource, problems: Problems): Evidence {
  const { errorCount } = problems;
  const { objects, raw } = readSnapshotFiles([file], from, problems, KNOWN_PRODUCTS);
  const ofKind = (kind: string) => raw.filter((_, index) => objects[index]?.kind === kind);
  const nodes = ofKind("Node").flatMap((node) => nodeTransitions(node, file));
  const pods = ofKind("Pod").flatMap((pod) => podTransitions(pod, file));
  if (!pods.some(({ change }) => change === "scheduled") && problems.errorCount === errorCount)
    problems.addFileError(
      file,
      "expected pods with the times of their conditions, as from `kubectl get nodes,pods -A -o yaml`",
    );
  const [gracePeriodUs] = objects
    .filter((object) => object.kind === "Pod")
    .flatMap(
      ({ staticCommand = [] }) =>
        parseCompactDuration(flagValue(staticCommand, "node-monitor-grace-period") ?? "") ?? [],
    );
  return { file, nodes, pods, gracePeriodUs };
}

/** A snapshot does not say when it was taken. This stands for that time, which is after all of its timestamps. */
export const AT_SNAPSHOT = Number.MAX_SAFE_INTEGER;

function nodeTransitions(node: unknown, source: string): NodeTransition[] {
  const base = { node: textAt(node, "metadata", "name") ?? "", uid: textAt(node, "metadata", "uid"), source };
  const ready = conditionOf(node, "Ready");
  const taint = listAt(node, "spec", "taints").find(
    (one) => textAt(one, "key") === "node.kubernetes.io/unschedulable",
  );
  const times = [
    [textAt(ready, "status") === "True" ? "ready" : "notReady", timeAt(ready, "lastTransitionTime")],
    ["other", timeAt(ready, "lastHeartbeatTime")],
    ["other", AT_SNAPSHOT],
    ["cordoned", timeAt(taint, "timeAdded")],
  ] as const;
  return times.flatMap(([change, atUs]) => (atUs === undefined ? [] : { ...base, change, atUs }));
}

function podTransitions(pod: unknown, source: string): PodTransition[] {
  const metadata = valueAt(pod, ["metadata"]);
  const name = `${textAt(metadata, "namespace") ?? "default"}/${textAt(metadata, "name")}`;
  const base = { pod: name, uid: textAt(metadata, "uid"), node: textAt(pod, "spec", "nodeName"), source };
  const at = (change: PodChange, atUs: Micros | undefined, more?: Partial<PodTransition>): PodTransition[] =>
    atUs === undefined ? [] : [{ ...base, change, atUs, ...more }];
  const sinceUs = (type: string, status = "True"): Micros | undefined => {
    const condition = conditionOf(pod, type);
    return textAt(condition, "status") === status ? timeAt(condition, "lastTransitionTime") : undefined;
  };
  // The deletion timestamp is the end of the grace period.
  const deadlineUs = timeAt(metadata, "deletionTimestamp");
  const graceUs = Number(valueAt(metadata, ["deletionGracePeriodSeconds"]) ?? 0) * SECOND;
  return [
    ...at("created", timeAt(metadata, "creationTimestamp")),
    ...at("scheduled", sinceUs("PodScheduled")),
    ...listAt(pod, "status", "containerStatuses").flatMap((status) => {
      const startedUs = timeAt(status, "state", "running", "startedAt");
      return [
        ...at("started", startedUs, { container: textAt(status, "name") }),
        ...at("failing", valueAt(status, ["restartCount"]) ? startedUs : undefined),
      ];
    }),
    ...at("ready", sinceUs("Ready")),
    ...at("unhealthy", textAt(pod, "status", "phase") === "Running" ? sinceUs("Ready", "False") : undefined),
    ...(deadlineUs === undefined
      ? at("listedAfter", AT_SNAPSHOT)
      : at("evicted", sinceUs("DisruptionTarget") ?? deadlineUs - graceUs)),
  ];
}

function conditionOf(object: unknown, type: string): unknown {
  return listAt(object, "status", "conditions").find((one) => textAt(one, "type") === type);
}

function textAt(data: unknown, ...path: string[]): string | undefined {
  const value = valueAt(data, path);
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** Without an offset, `Date.parse` would use the machine's time zone. */
function timeAt(data: unknown, ...path: string[]): Micros | undefined {
  const text = textAt(data, ...path) ?? "";
  const ms = /^\d{4}-.+T.+(?:Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms * MILLISECOND;
}

export function instantText(atUs: Micros): string {
  return new Date(atUs / MILLISECOND).toISOString().replace(".000", "");
}
