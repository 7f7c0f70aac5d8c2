/** Says why the importance of a Service or worker has decided the severity of its finding. */
import type { Importance } from "../../base/check/result.ts";
import { capitalised, subjectText } from "../../base/words.ts";
import { ANNOTATION_IMPORTANCE } from "../../scenario/importance/stated.ts";

export const EVIDENCE_CLAUSES: Readonly<Record<Exclude<Importance["evidence"], "stated" | "used">, string>> =
  {
    noService: "no Service sends it requests",
    metricsService: "its Service only serves metrics",
    uncalledWorker: "it is named like a queue worker, and nothing exposes or calls its Service",
    uncalledReplicas:
      "the input names only the Service of its primary, and nothing exposes or calls this one",
    ignoredWebhooks:
      "its only known client is the API server, which skips the webhook (failurePolicy: Ignore)",
    ownWebhooks: "its only known client is the API server, which calls it only for custom resources",
    controller: "it belongs to a controller, and nothing but controllers is known to call it",
    dashboard: "it runs a dashboard or a console for administrators",
    monitoringPorts: "its Service only has ports for metrics, health checks or debugging",
    monitoringSystem: "it is part of a monitoring system, and no application is known to need it",
    telemetry: "nothing exposes it, and applications only send it traces, metrics or logs",
    tool: "it runs an exporter, a console, a test tool or a placeholder, and nothing exposes or needs it",
  };

/** The text starts with a space. */
export function importanceText(importance: Importance): string {
  switch (importance.evidence) {
    case "stated":
      return ` Its importance is set to ${importance.level}.`;
    case "used":
      return ` ${capitalised(subjectText(importance.by))} needs its ${subjectText(importance.service)}.`;
    default:
      return ` It is not critical, because ${EVIDENCE_CLAUSES[importance.evidence]}. To change that, annotate it with "${ANNOTATION_IMPORTANCE}: critical".`;
  }
}
