/** The changes that a user can make on the page, and their descriptions. */

import { FAILURE_KINDS, type FailureKindName } from "../../base/failures/failure-kinds.js";
import { counted } from "../../base/text-table.js";
import { durationText } from "../../base/units/duration-text.js";
import { MILLISECOND, SECOND } from "../../base/units/time.js";
import { timeText } from "../../report/page/time.js";

export type Change =
  | {
      readonly kind: "fail";
      readonly failure: FailureKindName;
      /** The target of the failure, in the format of the `scope` field in a scenario file. */
      readonly scope: Readonly<Record<string, string | readonly string[]>>;
      readonly atSeconds: number;
      /** null means that the failure is permanent. */
      readonly forSeconds: number | null;
      /** If true, the scenario's failures that start later are removed. */
      readonly skipsLaterFailures: boolean;
    }
  | {
      readonly kind: "scale";
      readonly workload: "deployment" | "statefulSet";
      /** In the form `namespace/name`. */
      readonly name: string;
      readonly replicas: number;
      readonly atSeconds: number;
    }
  /** Adds copies of an existing node. */
  | { readonly kind: "nodes"; readonly like: string; readonly count: number; readonly atSeconds: number }
  /** Restarts the scheduler with another policy. */
  | { readonly kind: "policy"; readonly policy: string; readonly atSeconds: number }
  /** Adds policies to the comparison. This change is not tied to a time. */
  | { readonly kind: "compare"; readonly policies: readonly string[]; readonly atSeconds: null }
  | {
      readonly kind: "timer";
      readonly timer: TimerName;
      readonly seconds: number;
      /** null means that the value applies from the start of the run. */
      readonly atSeconds: number | null;
    };

/** The timeouts that determine how quickly Kubernetes reacts to a lost node. */
export const TIMERS = {
  nodeMonitorGracePeriod: {
    text: "node-monitor-grace-period",
    path: ["spec", "controlPlane", "controllerManager", "nodeMonitorGracePeriod"],
    isDuration: true,
    canChangeDuringRun: true,
  },
  defaultUnreachableTolerationSeconds: {
    text: "default-unreachable-toleration-seconds",
    path: ["spec", "controlPlane", "apiServer", "defaultUnreachableTolerationSeconds"],
    isDuration: false,
    /**
     * This setting cannot take effect during a run, because existing pods keep the toleration that they were
     * created with.
     */
    canChangeDuringRun: false,
  },
} as const;

export type TimerName = keyof typeof TIMERS;

/** Describes the change in a few words. */
export function changeText(change: Change): string {
  switch (change.kind) {
    case "fail": {
      const [[scopeKey, target] = ["", ""]] = Object.entries(change.scope);
      const name =
        scopeKey === "between"
          ? `link ${[target].flat().join(" – ")}`
          : `${scopeKey} ${[target].flat().join(" ")}`;
      const span = change.forSeconds === null ? "permanently" : `for ${timeText(change.forSeconds)}`;
      const summary = FAILURE_KINDS[change.failure].summary({
        text: name,
        isPlural: false,
        kinds: [scopeKey === "between" ? "link" : "node"],
      });
      return `${summary} at ${timeText(change.atSeconds)}, ${span}${change.skipsLaterFailures ? "; later failures are skipped" : ""}`;
    }
    case "scale":
      return `${change.name} is scaled to ${counted(change.replicas, "replica")} at ${timeText(change.atSeconds)}`;
    case "nodes": {
      const { count, like, atSeconds } = change;
      return `${counted(count, "node")} like ${like} ${count === 1 ? "joins" : "join"} at ${timeText(atSeconds)}`;
    }
    case "policy":
      return `the scheduling policy changes to ${change.policy} at ${timeText(change.atSeconds)}`;
    case "compare":
      return `policies added to the comparison: ${change.policies.join(", ")}`;
    case "timer": {
      const since = change.atSeconds === null ? "" : ` at ${timeText(change.atSeconds)}`;
      return `${TIMERS[change.timer].text} is set to ${durationText(change.seconds * SECOND, MILLISECOND)}${since}`;
    }
  }
}
