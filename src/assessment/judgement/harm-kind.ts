/** Says which diagnosis explains a reason: that of failed requests, of lost data, or of a bad state. */

import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import type { JudgedHarm } from "./harms.ts";
import type { Reason } from "./reasons.ts";
import { REQUEST_METRICS } from "./requirements.ts";

type DiagnosedHarm = "requests" | "data" | "state";

/** Returns undefined for a reason that is no harm, such as an untested failure. */
export function harmKindOf(reason: Reason): DiagnosedHarm | undefined {
  switch (reason.kind) {
    case "objective":
    case "missedRuns":
      return kindOfMetric(reason.metric);
    case "missedForPart":
      return kindOfMetric(reason.bounded);
    case "requirement":
      return kindOfHarm(reason.harm);
    case "runTooShort":
      if (reason.about === "objective") return kindOfMetric(reason.metric);
      return reason.about === "requirement" ? kindOfHarm(reason.harm) : undefined;
    case "internalHarm":
      return harmKindOf(reason.reason);
    case "dataLoss":
      return "data";
    case "wasDown":
    case "lastingOutage":
    case "longOutage":
    case "uncoveredOutage":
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

export function kindOfMetric(metric: string): DiagnosedHarm {
  if (DATA_METRICS.includes(metric)) return "data";
  return REQUEST_METRICS.includes(metric) ? "requests" : "state";
}

function kindOfHarm({ kind }: JudgedHarm): DiagnosedHarm {
  if (kind === "data") return "data";
  return ["service", "down", "quorum"].includes(kind) ? "requests" : "state";
}
