/** What can be changed by hand on the page, and how it is said. */

import { FAILURE_KINDS, type FailureKindName } from "../../base/failures/failure-kinds.js";
import { counted } from "../../base/text-table.js";
import { durationText } from "../../base/units/duration-text.js";
import { MILLISECOND, SECOND } from "../../base/units/time.js";
import { timeText } from "../../report/page/time.js";

export type Change =
  | {
      readonly kind: "fail";
      readonly failure: FailureKindName;
      /** As a failure's `scope` has it. */
      readonly scope: Readonly<Record<string, string | readonly string[]>>;
      readonly atSeconds: number;
      /** null: for good. */
      readonly forSeconds: number | null;
      /** What the scenario has fail at later moments is left out. */
      readonly isLast: boolean;
    }
  | {
      readonly kind: "scale";
      readonly workload: "deployment" | "statefulSet";
      /** namespace/name */
      readonly name: string;
      readonly replicas: number;
      readonly atSeconds: number;
    }
  /** Nodes that join, like one that is there. */
  | { readonly kind: "nodes"; readonly like: string; readonly count: number; readonly atSeconds: number }
  /** The scheduler restarts with another policy. */
  | { readonly kind: "policy"; readonly policy: string; readonly atSeconds: number }
  /** More policies to compare with; no matter of any moment. */
  | { readonly kind: "compare"; readonly policies: readonly string[]; readonly atSeconds: null }
  | {
      readonly kind: "timer";
      readonly timer: TimerName;
      readonly seconds: number;
      /** null: from the start of the run. */
      readonly atSeconds: number | null;
    };

/** Timers that decide how fast a loss is answered. */
export const TIMERS = {
  nodeMonitorGracePeriod: {
    text: "node-monitor-grace-period",
    path: ["spec", "controlPlane", "controllerManager", "nodeMonitorGracePeriod"],
    isDuration: true,
    changesLater: true,
  },
  defaultUnreachableTolerationSeconds: {
    text: "default-unreachable-toleration-seconds",
    path: ["spec", "controlPlane", "apiServer", "defaultUnreachableTolerationSeconds"],
    isDuration: false,
    /** Pods keep what they were created with. */
    changesLater: false,
  },
} as const;

export type TimerName = keyof typeof TIMERS;

/** The change in a few words. */
export function changeText(change: Change): string {
  switch (change.kind) {
    case "fail": {
      const [[what, which] = ["", ""]] = Object.entries(change.scope);
      const name =
        what === "between" ? `link ${[which].flat().join(" – ")}` : `${what} ${[which].flat().join(" ")}`;
      const span = change.forSeconds === null ? "permanently" : `for ${timeText(change.forSeconds)}`;
      const summary = FAILURE_KINDS[change.failure].summary({
        text: name,
        isPlural: false,
        kinds: [what === "between" ? "link" : "node"],
      });
      return `${summary} at ${timeText(change.atSeconds)}, ${span}${change.isLast ? "; later failures are skipped" : ""}`;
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
