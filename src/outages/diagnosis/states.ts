/**
 * Explains the bad states of a run (base/metrics/bad-states.ts), whether or not they failed a request.
 *
 * One state often follows from another: a rollout is stuck because its pods are Pending, and these are Pending because
 * the Jobs of a CronJob overlap. The chain follows the conditions of the same workload and period to such a root.
 */

import { unreachable } from "../../base/assert.js";
import {
  type BadState,
  impliesFailure,
  isAboutRollout,
  isBadState,
  ownerOf,
} from "../../base/metrics/bad-states.js";
import { type CauseKindName, causeKind } from "../../base/metrics/cause-kinds.js";
import type { Cause } from "../../base/metrics/causes.js";
import type { ConditionName, ConditionRow, LaunchOutcome } from "../../base/metrics/conditions.js";
import { NO_REASONS, type ReasonCode } from "../../base/metrics/pending-reasons.js";
import type { InjectedFailure } from "../../base/metrics/replication.js";
import { parseSubject } from "../../base/metrics/subject.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import { fieldOfRoot } from "./blame.js";
import { admissionChain, databaseChain, pendingChain, scalingChain, shortageRoot } from "./diagnose.js";
import type { DiagnosedRun, Root, StateDiagnosis } from "./types.js";

type Reason = Pick<StateDiagnosis, "cause" | "chain">;

const UNKNOWN: Reason = { chain: [] };

/** The reasons of the scheduler that are due to other pods. */
const CROWDING: readonly ReasonCode[] = [
  "resource",
  "pods",
  "ports",
  "devices",
  "antiAffinity",
  "existingAntiAffinity",
  "volumeInUse",
];

/** What can hold up a rollout, in the order in which a new pod meets it. */
const ROLLOUT_OBSTACLES: readonly ConditionName[] = [
  "refused",
  "overQuota",
  "unscheduled",
  "volume",
  "address",
  "image",
  "restarts",
  "evicted",
  "unready",
];

/** `endUs` is the end of the run. The diagnoses are in the order of the conditions. */
export function diagnoseStates(run: DiagnosedRun, endUs: Micros): StateDiagnosis[] {
  const own = new Conditions(run.conditions ?? [], endUs);
  const rows = run.facts?.conditionsWithoutFailures;
  const control = rows && new Conditions(rows, endUs);
  const injected = [...(run.failures ?? []), ...(run.unfelt ?? [])];
  return own.states.map((row) => {
    const withoutFailures = control?.sameAs(row);
    const isCaused = impliesFailure(row) || (control !== undefined && withoutFailures === undefined);
    // If a rollout is stuck anyway, a repair would not finish it.
    const isStuckAnyway = control && withoutFailures && isAboutRollout(row);
    const { cause, chain } = isStuckAnyway ? control.reasonFor(withoutFailures) : own.reasonFor(row);
    const [root, object] = [chain.at(-1), ownerOf(row)];
    const setting = cause && causeKind(cause.kind).setting;
    const field = root ? fieldOfRoot(root, object) : setting && { object, setting };
    const failures = isCaused ? failuresBehind(row, injected) : [];
    return { row, object, cause, chain, field, isCaused, failures, withoutFailures };
  });
}

function failuresBehind(row: BadState, injected: readonly InjectedFailure[]): readonly string[] {
  const { fromUs, untilUs, facts } = row;
  // An EtcdStudy records with each condition which of its events were in effect.
  if (facts?.failures !== undefined) return facts.failures;
  const namesOf = (some: readonly InjectedFailure[]): string[] => [
    ...new Set(some.map(({ failure }) => failure)),
  ];
  const before = injected.filter(({ atUs }) => atUs <= fromUs).sort((a, b) => a.atUs - b.atUs);
  if (facts?.problem?.kind === "crash")
    return namesOf(before.filter(({ kind }) => kind === "crash").slice(-1));
  if (impliesFailure(row)) return namesOf(before.filter(({ endedUs }) => (endedUs ?? fromUs) >= fromUs));
  // The control run leaves out all failures at once.
  const candidates = namesOf(injected.filter(({ atUs }) => atUs <= (untilUs ?? atUs)));
  return candidates.length === 1 ? candidates : [];
}

/** The kind of the root, or else of the cause. */
export function rootCauseOf({ chain, cause }: StateDiagnosis): Root["kind"] | CauseKindName {
  return chain.at(-1)?.kind ?? cause?.kind ?? "unknown";
}

class Conditions {
  readonly states: readonly BadState[];
  readonly #endUs: Micros;
  readonly #byOwner: ReadonlyMap<string, readonly ConditionRow[]>;
  /** The conditions that keep pods from nodes, whatever their workload. */
  readonly #ofNodes: readonly ConditionRow[];

  constructor(rows: readonly ConditionRow[], endUs: Micros) {
    this.states = rows.filter((row) => isBadState(row, endUs));
    this.#endUs = endUs;
    this.#byOwner = groupedBy(rows, ownerOf);
    this.#ofNodes = rows.filter(({ condition, facts }) => condition === "noNewNode" || facts?.blockedBy);
  }

  /** Returns the state that matches one of another run. One that ended does not match one that lasted. */
  sameAs(other: BadState): BadState | undefined {
    const kindOf = ({ condition, facts }: ConditionRow): string =>
      [condition, facts?.problem?.kind, facts?.latency?.bound.metric].join();
    // A failure can delay the kills that a leak causes anyway, and a latency objective is about the whole run.
    const isAnyTime = other.facts?.latency !== undefined || other.facts?.problem?.shortage !== undefined;
    const rows = isAnyTime
      ? this.#byOwner.get(ownerOf(other))?.filter(({ cluster }) => cluster === other.cluster)
      : this.#during(other, ownerOf(other));
    return rows?.filter((row) => isBadState(row, this.#endUs)).find((row) => kindOf(row) === kindOf(other));
  }

  reasonFor(row: BadState): Reason {
    const { of, cause, facts = {} } = row;
    const because = (kind: CauseKindName): Reason => ({ cause: causeOf(row, kind), chain: [] });
    switch (row.condition) {
      case "restarts":
      case "evicted":
      case "preempted":
      case "unready":
        return problemReason(row);
      case "unscheduled":
      case "scheduledLate":
        return { chain: this.#pendingChain(row) };
      case "image":
        return because(cause === "pullAlways" ? "imagePullAlways" : "imagePull");
      case "address":
        return because("noAddress");
      case "volume":
        return because(cause === "multiAttach" ? "multiAttach" : "volume");
      case "refused":
      case "overQuota":
        return { chain: admissionChain([row]) };
      case "rollOut":
      case "rollOutFailed":
        return this.#rolloutReason(row);
      case "slowResponses": {
        const { slowness } = facts.latency ?? {};
        if (slowness === undefined) return UNKNOWN;
        const isQueue = ["cpuLimit", "nodeCpu", "concurrency"].includes(slowness.by);
        const limits = isQueue ? this.#overlapping(row, slowness.of).flatMap(scalingChain) : [];
        return { chain: [{ kind: "slow", ...slowness }, ...limits.slice(0, 1)] };
      }
      case "cannotScale":
        return { chain: scalingChain(row) };
      case "noLeader":
      case "noSpace":
        return { chain: this.#controlPlaneChain(row, [of, "etcd"]) };
      case "requestFailed":
        return {
          chain: cause === "strictReconfigCheck" ? [{ kind: cause }] : this.#controlPlaneChain(row, ["etcd"]),
        };
      case "tooManyRequests":
        return { chain: [{ kind: "inFlightLimit" }] };
      default:
        return unreachable(row.condition);
    }
  }

  #pendingChain(row: BadState): Root[] {
    const obstacles = this.#ofNodes.filter((one) => holdsDuring(one, row));
    const chain = pendingChain([row, ...obstacles], row.of, row.facts?.pending ?? NO_REASONS);
    const root = chain.at(-1);
    if (root === undefined) {
      const down = this.#controlPlaneChain(row, ["kube-scheduler", "etcd"]);
      return down.length > 0 ? down : [{ kind: "notAttempted" }];
    }
    if (parseSubject(row.of).kind === "daemonset" && lacksSpace(chain[0]) && root.kind !== "overlappingJobs")
      return [...chain.slice(0, 1), { kind: "daemonPod" }];
    const launches = this.#overlapping(row, "nodes").find(({ condition }) => condition === "nodesAdded");
    const [added] = launches ? newNodesChain(launches, row) : [];
    // After a time-out, the autoscaler's own reason is only the back-off that follows from it.
    const before = root.kind === "noNewNode" && added?.timedOut ? chain.slice(0, -1) : chain;
    return added && lacksSpace(before.at(-1)) ? [...before, added] : chain;
  }

  #rolloutReason(row: BadState): Reason {
    const rows = this.#during(row, row.of);
    const { cause, facts = {} } = rows.find(({ condition }) => condition === "rollOut") ?? row;
    const { zeroMaxUnavailable: value, waitsFor } = facts.rollout ?? {};
    if (waitsFor === "deletion") return { chain: [{ kind: "rolloutWait", waitsFor }] };
    // If it only waits for its old pods, all new ones are available. If it waits for the API, there are none.
    const [lasting] = (waitsFor === "oldPods" || waitsFor === "api" ? [] : ROLLOUT_OBSTACLES)
      .flatMap((name) =>
        rows.filter(
          ({ condition }) => condition === name || (name === "unscheduled" && condition === "scheduledLate"),
        ),
      )
      .filter((one) => isBadState(one, Number.POSITIVE_INFINITY));
    const obstacle = lasting ?? (waitsFor === undefined ? this.#backOffCause(row) : undefined);
    const stuckUs = Math.max(row.fromUs, obstacle?.fromUs ?? this.#endUs);
    const down = this.#controlPlaneChain(row, ["kube-controller-manager", "etcd"], stuckUs);
    if (down.length > 0) return { chain: down };
    if (obstacle !== undefined) {
      const reason = this.reasonFor(obstacle);
      const chain = reason.chain.filter(({ kind }) => value === undefined || kind !== "daemonPod");
      const limit: Root[] =
        value !== undefined && lacksSpace(chain.at(-1))
          ? [{ kind: "zeroMaxUnavailable", value, replicas: facts.total ?? 0 }]
          : [];
      const isPending = obstacle.facts?.pending !== undefined;
      const own = reason.cause ?? (isPending ? causeOf(row, "unschedulable") : undefined);
      return { cause: own, chain: [...chain, ...limit] };
    }
    if (cause === "lostPods") return { chain: [{ kind: "lostPods", nodes: facts.nodes ?? "" }] };
    return waitsFor === undefined ? UNKNOWN : { chain: [{ kind: "rolloutWait", waitsFor }] };
  }

  /** A controller backs off for minutes after a pod was refused, and that of a DaemonSet after an eviction too. */
  #backOffCause(rollout: BadState): BadState | undefined {
    const causes: ConditionName[] = ["refused", "overQuota"];
    if (parseSubject(rollout.of).kind === "daemonset") causes.push("evicted");
    return this.#overlapping(rollout, rollout.of)
      .filter((row) => isBadState(row, this.#endUs))
      .findLast(({ condition }) => causes.includes(condition));
  }

  /** A full database comes first, because it takes the leases of the other components. Later trouble than `latestUs` is left out. */
  #controlPlaneChain(during: BadState, components: readonly string[], latestUs = this.#endUs): Root[] {
    const rows = components
      .flatMap((of) => this.#during(during, of))
      .filter(({ fromUs }) => fromUs <= latestUs);
    const full = databaseChain(rows);
    if (full.length > 0 && during.cause !== "quorumLost") return full;
    const leaderless = [...rows.toReversed(), during].filter(({ condition }) => condition === "noLeader");
    const { of, cause } = (during.of === "etcd" ? during : leaderless[0]) ?? {};
    return of && cause ? [{ kind: "leaderless", of, cause }] : [];
  }

  #during(state: BadState, owner: string): ConditionRow[] {
    return (this.#byOwner.get(owner) ?? []).filter((row) => holdsDuring(row, state));
  }

  /** The row of a Service belongs to no cluster, so that the rows of every cluster count. */
  #overlapping(state: BadState, owner: string): ConditionRow[] {
    return (this.#byOwner.get(owner) ?? []).filter(
      (row) => row.cluster === (state.cluster ?? row.cluster) && overlaps(row, state),
    );
  }
}

/** Only a condition that lasts can explain a state that lasts. */
function holdsDuring(row: ConditionRow, state: BadState): boolean {
  return (
    row.cluster === state.cluster && (state.untilUs === null ? row.untilUs === null : overlaps(row, state))
  );
}

function overlaps(a: ConditionRow, b: ConditionRow): boolean {
  return (
    a.fromUs <= (b.untilUs ?? Number.POSITIVE_INFINITY) && b.fromUs <= (a.untilUs ?? Number.POSITIVE_INFINITY)
  );
}

function causeOf(row: ConditionRow, kind: CauseKindName, detail?: string): Cause {
  return { kind, object: ownerOf(row), effect: "direct", detail };
}

function problemReason(row: BadState): Reason {
  const { kind = "unknown", detail, shortage, eviction } = row.facts?.problem ?? {};
  if (kind === "unknown") return UNKNOWN;
  const cause = causeOf(row, kind, detail);
  if (shortage !== undefined) return { cause, chain: [shortageRoot(cause.object, shortage)] };
  if (eviction !== undefined && eviction.by !== "drain")
    return { cause, chain: [{ kind: "evicted", ...eviction }] };
  return { cause, chain: kind === "brokenVersion" ? [{ kind: "brokenRevision" }] : [] };
}

/** A request that failed says more than one that succeeded. Nodes that joined explain no wait that outlasted them. */
function newNodesChain({ facts = {} }: ConditionRow, wait: BadState): Extract<Root, { kind: "newNodes" }>[] {
  const { autoscaler = "", launches = [], hasProvisionTime = false } = facts;
  const failures: LaunchOutcome[] = ["zoneDown", "notRegistered", "outOfStock"];
  // If no machine ever arrived, the autoscaler cancelled its requests at the time-out.
  if (hasProvisionTime && launches.every(({ outcome }) => outcome !== "joined")) failures.push("cancelled");
  for (const outcome of [...failures, wait.untilUs === null ? "provisioning" : "joined"] as const) {
    const pools = launches.filter((one) => one.outcome === outcome).map(({ pool }) => pool);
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
