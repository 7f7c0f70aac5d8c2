import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { REQUEST_METRICS } from "./judge.js";
import type { Reason } from "./reasons.js";

/** Says which diagnosis explains a reason. It is undefined for a reason that is no harm, such as an untested failure. */
export function harmKindOf(reason: Reason): "requests" | "data" | "state" | undefined {
  switch (reason.kind) {
    case "objective":
    case "missedRuns":
    case "requirement":
    case "runTooShort":
      if ("metric" in reason) {
        if (DATA_METRICS.includes(reason.metric)) return "data";
        return REQUEST_METRICS.includes(reason.metric) ? "requests" : "state";
      }
      if (!("harm" in reason)) return undefined;
      if (reason.harm.kind === "data") return "data";
      return ["service", "down", "quorum"].includes(reason.harm.kind) ? "requests" : "state";
    case "dataLoss":
      return "data";
    case "wasDown":
    case "lastingOutage":
    case "uncoveredOutage":
    case "noQuorum":
      return "requests";
    case "obstacle":
      return reason.condition === "unanswered" || reason.condition === "stepRefused" ? "requests" : "state";
    case "badState":
    case "noRunningPod":
      return "state";
    default:
      return undefined;
  }
}
