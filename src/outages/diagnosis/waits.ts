/** Explains a wait by the reason that its component reported, and a stalled rollout by the wait that it waited on. */
import { unreachable } from "../../base/assert.ts";
import { ownerOf } from "../../base/metrics/bad-states.ts";
import type { CauseKindName } from "../../base/metrics/cause-kinds.ts";
import type { Cause } from "../../base/metrics/causes.ts";
import type { ConditionRow, LaunchCount, LaunchOutcome } from "../../base/metrics/conditions.ts";
import type { PendingReasons } from "../../base/metrics/pending-reasons.ts";
import type { PodProblem } from "../../base/metrics/state-facts.ts";
import { storageCause } from "../../base/metrics/storage-faults.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { lostNodesOf, type WaitReason } from "../../base/metrics/wait-reasons.ts";
import { listText } from "../../base/words.ts";
import { CROWDING, pendingChain, shortageRoot, webhookRoot } from "./diagnose.ts";
import type { ClusterSpan, RunConditions } from "./run-conditions.ts";
import type { Root, StateDiagnosis } from "./types.ts";

export type WaitCause = Pick<StateDiagnosis, "cause" | "chain">;

export const UNKNOWN: WaitCause = { chain: [] };

/** The workload that waited, and the period to explain. */
type WaitingWorkload = ClusterSpan & Pick<ConditionRow, "of" | "facts">;

export function explainWait(
  reason: WaitReason,
  subject: WaitingWorkload,
  conditions: RunConditions,
): WaitCause {
  const unlessLeaderless = (component: string, root: Root): WaitCause => {
    const down = conditions.controlPlaneChain(subject, [component, "etcd"]);
    return { chain: down.length > 0 ? down : [root] };
  };
  switch (reason.kind) {
    case "rollout": {
      const root = { kind: "rolloutWait", waitsFor: reason.waitsFor } as const;
      return root.waitsFor === "deletion"
        ? { chain: [root] }
        : unlessLeaderless("kube-controller-manager", root);
    }
    case "lostNode":
      return unlessLeaderless("kube-controller-manager", { kind: "lostPods", nodes: reason.node });
    case "notAttempted":
      return unlessLeaderless("kube-scheduler", reason);
    case "unschedulable": {
      const chain = rejectionChain(reason.pending, subject, conditions);
      return chain.length > 0 ? { chain } : explainWait({ kind: "notAttempted" }, subject, conditions);
    }
    case "webhook":
      return { chain: [webhookRoot(reason.webhook, conditions.of(subject.of))] };
    case "notAdmitted":
    case "overQuota":
      return { chain: [reason] };
    case "blocked":
      if (reason.storage) return { cause: storageCause(ownerOf(subject), reason.storage), chain: [] };
      return { cause: causeOf(subject, reason.cause, reason.detail), chain: [] };
    case "backOff":
    case "unready":
    case "evicted":
      return problemReason(subject, reason.problem);
    default:
      return unreachable(reason);
  }
}

/** Explains a row by its `facts.stall`. */
export function explainStall(row: WaitingWorkload, conditions: RunConditions): WaitCause {
  const { atUs = 0, waits = [] } = row.facts?.stall ?? {};
  const [own, awaited = own] = waits;
  if (own === undefined || awaited === undefined) return UNKNOWN;
  const subject = { ...row, fromUs: atUs, untilUs: row.untilUs === null ? null : atUs };
  const { reason } = awaited;
  if (reason.kind === "lostNode")
    return explainWait({ ...reason, node: listText(lostNodesOf(waits)) }, subject, conditions);
  if (reason.kind !== "unschedulable" && reason.kind !== "notAttempted")
    return explainWait(reason, subject, conditions);
  // New nodes are requested at the start of a wait, and join at its end.
  const { progressUs = awaited.fromUs, resumedUs = row.untilUs } = row.facts?.rollout ?? {};
  const whole = { ...row, fromUs: progressUs, untilUs: resumedUs };
  const limit = own.reason.kind === "rollout" ? own.reason.zeroMaxUnavailable : undefined;
  const chain = explainWait(reason, whole, conditions).chain.filter(
    ({ kind }) => !limit || kind !== "daemonPod",
  );
  if (limit && lacksSpace(chain.at(-1))) chain.push({ kind: "zeroMaxUnavailable", ...limit });
  return { cause: causeOf(row, "unschedulable"), chain };
}

function rejectionChain(
  pending: PendingReasons,
  subject: WaitingWorkload,
  conditions: RunConditions,
): Root[] {
  const own = {
    condition: "unscheduled",
    cause: null,
    amount: 1,
    unit: "pods",
    detail: "",
    ...subject,
  } as const;
  const chain = pendingChain([own, ...conditions.ofNodes(subject)], subject.of, pending);
  const root = chain.at(-1);
  if (root === undefined) return [];
  if (
    parseSubject(subject.of).kind === "daemonset" &&
    lacksSpace(chain[0]) &&
    root.kind !== "overlappingJobs"
  )
    return [...chain.slice(0, 1), { kind: "daemonPod" }];
  const [added] = newNodesChain(subject, conditions);
  // After a time-out, the autoscaler's own reason is only the back-off that follows from it.
  const before = root.kind === "noNewNode" && added?.timedOut ? chain.slice(0, -1) : chain;
  return added && lacksSpace(before.at(-1)) ? [...before, added] : chain;
}

function causeOf(row: WaitingWorkload, kind: CauseKindName, detail?: string): Cause {
  return { kind, object: ownerOf(row), effect: "direct", detail };
}

function problemReason(row: WaitingWorkload, { kind, detail, shortage, eviction }: PodProblem): WaitCause {
  if (kind === "unknown") return UNKNOWN;
  const cause = causeOf(row, kind, detail);
  if (shortage !== undefined) return { cause, chain: [shortageRoot(cause.object, shortage)] };
  if (eviction !== undefined && eviction.by !== "drain")
    return { cause, chain: [{ kind: "evicted", ...eviction }] };
  return { cause, chain: kind === "brokenVersion" ? [{ kind: "brokenRevision" }] : [] };
}

/** A request that failed says more than one that succeeded. Nodes that joined explain no wait that outlasted them. */
function newNodesChain(wait: ClusterSpan, conditions: RunConditions): Extract<Root, { kind: "newNodes" }>[] {
  const { cluster, fromUs, untilUs } = wait;
  const row = conditions.of("nodes").find((one) => one.condition === "nodesAdded" && one.cluster === cluster);
  if (row === undefined) return [];
  const { autoscaler = "", launches: all = [], outcomes, hasProvisionTime = false } = row.facts ?? {};
  const during = outcomes?.filter(({ atUs }) => atUs >= fromUs && atUs <= (untilUs ?? atUs));
  const launches: readonly Omit<LaunchCount, "count">[] =
    (untilUs !== null && during) || (conditions.overlapping(wait, "nodes").includes(row) ? all : []);
  const failures: LaunchOutcome[] = ["zoneDown", "notRegistered", "outOfStock"];
  // If no machine ever arrived, the autoscaler cancelled its requests at the time-out.
  if (hasProvisionTime && launches.every(({ outcome }) => outcome !== "joined")) failures.push("cancelled");
  for (const outcome of [...failures, wait.untilUs === null ? "provisioning" : "joined"] as const) {
    const pools = [...new Set(launches.filter((one) => one.outcome === outcome).map(({ pool }) => pool))];
    const timedOut = hasProvisionTime && failures.includes(outcome);
    if (pools.length > 0) return [{ kind: "newNodes", autoscaler, pools, outcome, timedOut }];
  }
  return [];
}

/** Whether a Pending pod would fit if other pods were gone, or on another node of the same kind. */
function lacksSpace(root: Root | undefined): boolean {
  return (
    root?.kind === "rejected" && !root.isTooLarge && root.reasons.every(({ code }) => CROWDING.includes(code))
  );
}
