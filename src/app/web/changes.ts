/** The changes that a user can make on the page, and their descriptions. */

import { FAILURE_KINDS, type FailureKindName } from "../../base/failures/failure-kinds.ts";
import { counted } from "../../base/text-table.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";

export type Change = ChangeBody & {
  /** The entry of `spec.clusters` whose workload, pod, timer or scheduler is meant. */
  readonly cluster?: string;
};

export type ChangeBody =
  | {
      readonly kind: "fail";
      readonly failure: FailureKindName;
      /** A key of the `scope` field in a scenario file, such as `zone` or `between`. */
      readonly scope: string;
      /** One name, or the two ends of a link. */
      readonly target: readonly string[];
      readonly atSeconds: number;
      /** null means that the failure is permanent. */
      readonly forSeconds: number | null;
      /** If true, the scenario's failures that start later are removed. */
      readonly skipsLaterFailures: boolean;
    }
  /** Repairs a failure that is in effect. */
  | {
      readonly kind: "restore";
      /** What is restored, for the description. */
      readonly target: string;
      /** The failure's index in `spec.failures`. */
      readonly entry: number;
      /** The field in which the entry has its time to repair. */
      readonly field: RepairField;
      readonly forSeconds: number;
      readonly atSeconds: number;
    }
  | {
      readonly kind: "scale";
      /** A workload kind, such as `Deployment`. */
      readonly workload: string;
      /** In the form `namespace/name`. */
      readonly name: string;
      readonly replicas: number;
      readonly atSeconds: number;
    }
  /** Adds copies of an existing node. */
  | { readonly kind: "nodes"; readonly like: string; readonly count: number; readonly atSeconds: number }
  /** Restarts the scheduler with another policy. */
  | { readonly kind: "policy"; readonly policy: string; readonly atSeconds: number }
  | {
      readonly kind: "timer";
      readonly timer: TimerName;
      readonly seconds: number;
      /** null means that the value applies from the start of the run. */
      readonly atSeconds: number | null;
    }
  /** Replaces `removed` lines of a file, starting at `line` (counted from 1). */
  | {
      readonly kind: "edit";
      readonly path: string;
      readonly line: number;
      readonly removed: number;
      readonly added: readonly string[];
    }
  /** Applies a unified diff, which can change several files. */
  | {
      readonly kind: "patch";
      readonly source: keyof typeof PATCH_SOURCES;
      /** Describes each fix. */
      readonly items: readonly string[];
      readonly diff: string;
    };

export const PATCH_SOURCES = {
  values: "your values were entered",
  fixes: "the fixes were applied",
  table: "the table's values were restored",
  takenBack: "the fixes were taken back",
} as const;

export const REPAIR_FIELDS = ["for", "timeToRepair"] as const;
export type RepairField = (typeof REPAIR_FIELDS)[number];

/** The timeouts that determine how quickly Kubernetes reacts to a lost node. */
export const TIMERS = {
  nodeMonitorGracePeriod: {
    text: "node-monitor-grace-period",
    description: "How long kube-controller-manager waits before it marks a silent node NotReady.",
    path: ["controlPlane", "controllerManager", "nodeMonitorGracePeriod"],
    isDuration: true,
    canChangeDuringRun: true,
  },
  defaultUnreachableTolerationSeconds: {
    text: "default-unreachable-toleration-seconds",
    description: "The tolerationSeconds of pods that set none: how long they stay on an unreachable node.",
    path: ["controlPlane", "apiServer", "defaultUnreachableTolerationSeconds"],
    isDuration: false,
    /** Existing pods keep the toleration that they were created with. */
    canChangeDuringRun: false,
  },
} as const;

export type TimerName = keyof typeof TIMERS;

/** The keys of a failure's `scope` that are not plain words. */
const SCOPE_TEXTS: Readonly<Record<string, string>> = {
  between: "link",
  controlPlane: "the control plane of cluster",
  etcdMember: "etcd member",
  apiServer: "API server",
  controllerManager: "kube-controller-manager",
  scheduler: "kube-scheduler",
  containersOf: "every container of",
};

/** The simulated time at which a change takes effect, or null if it applies from the start. */
export function timeOf(change: Change): number | null {
  return change.kind === "edit" || change.kind === "patch" ? null : change.atSeconds;
}

export function changesFailures({ kind }: Change): boolean {
  return kind === "fail" || kind === "restore";
}

/** Returns the edit that turns `before` into `after`, or undefined if they have the same lines. */
export function editOf(path: string, before: string, after: string): Change | undefined {
  const [old, now] = [before.split(/\r?\n/), after.split(/\r?\n/)];
  const shorter = Math.min(old.length, now.length);
  let head = 0;
  while (head < shorter && old[head] === now[head]) head++;
  if (head === old.length && head === now.length) return undefined;
  let tail = 0;
  while (head + tail < shorter && old.at(-1 - tail) === now.at(-1 - tail)) tail++;
  const added = now.slice(head, now.length - tail);
  return { kind: "edit", path, line: head + 1, removed: old.length - head - tail, added };
}

/** With it, a description says if a repair comes too late for the run. */
export interface RunEnd {
  readonly endSeconds: number;
}

/** Describes the changes in order. Several visits in a row to the step for the values count as one change. */
export function changeTexts(changes: readonly Change[], run?: RunEnd): string[] {
  const isValues = (change: Change | undefined): boolean =>
    change?.kind === "patch" && change.source === "values";
  // A failure that was restored no longer lasts as long as its own change says.
  const hasRestore = changes.some(({ kind }) => kind === "restore");
  return changes
    .filter((change, index) => !(isValues(change) && isValues(changes[index - 1])))
    .map((change) => changeText(change, hasRestore ? undefined : run));
}

/** Describes the change in a few words. */
export function changeText(change: Change, run?: RunEnd): string {
  const seconds = timeOf(change);
  const at = seconds === null ? "" : ` at ${secondsText(seconds)}`;
  const where = change.cluster === undefined ? "" : ` in cluster ${change.cluster}`;
  switch (change.kind) {
    case "fail": {
      const { failure, scope, forSeconds, skipsLaterFailures } = change;
      const summary = FAILURE_KINDS[failure].summary({
        text: targetText(change),
        isPlural: false,
        kinds: [scope === "between" ? "link" : "node"],
      });
      const span = forSeconds === null ? "permanently" : `for ${secondsText(forSeconds)}`;
      const outlastsRun = run && forSeconds !== null && change.atSeconds + forSeconds > run.endSeconds;
      const beyond = outlastsRun ? ", beyond the end of the run" : "";
      return `${summary}${at}, ${span}${beyond}${skipsLaterFailures ? "; the later failures were removed" : ""}`;
    }
    case "restore":
      return `${change.target} was restored${at}`;
    case "scale":
      return `${change.name} was scaled to ${counted(change.replicas, "replica")}${where}${at}`;
    case "nodes":
      return `${counted(change.count, "node")} like ${change.like} joined${at}`;
    case "policy":
      return `the scheduling policy changed to ${change.policy}${where}${at}`;
    case "timer":
      return `${TIMERS[change.timer].text} was set to ${secondsText(change.seconds)}${where}${at}`;
    case "edit":
      return `${change.path} was edited at line ${change.line}`;
    case "patch":
      return `${PATCH_SOURCES[change.source]}${change.items.length > 0 ? ` (${change.items.map((item) => item.replace(/\.$/, "")).join("; ")})` : ""}`;
  }
}

/** For example `node web-3`, or `zone-b` if the name already says what it is. */
export function targetText({ scope, target, cluster }: Extract<Change, { readonly kind: "fail" }>): string {
  const names = `${target.join(" – ")}${cluster === undefined ? "" : ` in cluster ${cluster}`}`;
  return names.startsWith(`${scope}-`) ? names : `${SCOPE_TEXTS[scope] ?? scope} ${names}`;
}

export function secondsText(seconds: number): string {
  return durationText(seconds * SECOND);
}
