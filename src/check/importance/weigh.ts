/**
 * Lowers the severity of the outages that no user notices. The trials rate an outage by its length alone. Without
 * evidence or a statement of the user, the outage of a Service keeps that severity.
 */
import type { Importance, Severity } from "../../base/check/result.ts";
import { isAtLeast } from "../../base/check/review.ts";
import { Evidence } from "../../scenario/importance/evidence.ts";
import { statedFinder } from "../../scenario/importance/stated.ts";
import type { CheckedCluster } from "../cluster.ts";
import type { Grouping } from "../groups.ts";
import type { Defect, Symptom } from "../trials/types.ts";
import type { CheckInput } from "../types.ts";
import { importanceInput } from "./input.ts";

export type Weigh = <Found extends Symptom | Defect>(symptom: Found) => Found;

export function weigher(input: CheckInput, cluster: CheckedCluster, { backends }: Grouping): Weigh {
  const known = importanceInput(input.documents, cluster, backends);
  const statedFor = statedFinder(input.settings.importance ?? [], known.fields);
  const evidence = new Evidence(known);
  const ofService = (service: string): Importance | undefined =>
    statedFor([service]) ?? statedFor(backends.get(service) ?? []) ?? evidence.ofService(service);
  const ofWorker = (worker: string): Importance =>
    statedFor([worker]) ?? statedFor(evidence.servicesOf(worker)) ?? evidence.ofWorker(worker);
  return (symptom) => {
    if (symptom.isWorker) {
      const importance = ofWorker(symptom.involved[0] ?? "");
      return limited(symptom, importance, workerLimit(importance, symptom));
    }
    if (symptom.severity !== "critical") return symptom;
    const services = symptom.alsoDown ?? (symptom.service === undefined ? [] : [symptom.service]);
    const all = services.map(ofService);
    const [importance] = all;
    if (importance === undefined || all.some((one) => one === undefined || one.level === "critical"))
      return symptom;
    return limited(symptom, importance, "warning");
  };
}

function limited<Found extends Symptom | Defect>(
  symptom: Found,
  importance: Importance,
  limit: Severity,
): Found {
  const { severity } = symptom;
  return {
    ...symptom,
    importance,
    ...(!isAtLeast(limit, severity) && { severity: limit, fullSeverity: severity }),
  };
}

/** The highest severity of a worker's outage. As for a Service, one that needs bad luck is a step lower. */
function workerLimit({ level }: Importance, { isAvoidable }: Symptom | Defect): Severity {
  if (level === "critical") return "critical";
  return level === "auxiliary" || isAvoidable ? "info" : "warning";
}
