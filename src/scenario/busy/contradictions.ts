/** Warns where `busy` has no effect, or does not agree with another input. */
import { percentText } from "../../base/metrics/metric-text.ts";
import { listText, nameText } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import { cpuLimitOf, runningRequestCores } from "../../cluster/model/pod-resources.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { addAssumption } from "../assumptions.ts";
import { durationUs } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, type Place } from "../shape.ts";
import { type Calibration, entriesFor, specificity } from "./calibration.ts";

/** Two utilisations agree within this fraction, which is also the default tolerance of a HorizontalPodAutoscaler. */
const TOLERANCE = 0.1;

/** `place` is the location of `spec`. */
export function checkBusy(
  spec: ScenarioSpec,
  model: Model,
  calibration: Calibration,
  place: Place,
  problems: Problems,
): void {
  const findings = model.objects.filter(isWorkload).flatMap((object) => {
    const of = subjectOf(object);
    const { busy, cpu } = entriesFor(of, spec.workload?.load ?? []);
    if (busy === undefined || (cpu && specificity(cpu) > specificity(busy.entry))) return [];
    const { fullUs, workload = object } = calibration.get(of) ?? {};
    const finding = (text: string, isWarning = true) => ({
      of,
      index: busy.index,
      text,
      isWarning,
      isOfAutoscaler: false,
    });
    if (cpu?.cpu !== undefined && specificity(cpu) === specificity(busy.entry)) {
      const implied = fullUs ? durationUs(cpu.cpu) / fullUs : busy.fraction;
      const agrees = Math.abs(implied - busy.fraction) <= TOLERANCE * busy.fraction;
      return agrees
        ? []
        : finding(`cpu: ${cpu.cpu} is used instead of busy, and keeps the pods ${percentText(implied)} busy`);
    }
    if (fullUs === 0)
      return finding("busy has no effect without CPU requests, so one pod serves any load; give cpu instead");
    if (fullUs === undefined) {
      const text =
        "no traffic and no call reaches the pods, so they use a constant amount of CPU and cannot be overloaded";
      return model.load?.background?.has(of) ? finding(text, calibration.size === 0) : [];
    }
    const { metadata, template } = workload;
    const limit =
      cpuLimitOf(model, { namespace: metadata.namespace, template }) / runningRequestCores(template.spec);
    const conflict =
      spec.autoscaling?.horizontal?.enabled !== false && autoscalerConflict(model, workload, busy.fraction);
    const { serviceTime } = busy.entry;
    return [
      busy.fraction >= limit &&
        `the CPU limit lets the pods be at most ${percentText(limit)} busy, so they are overloaded from the start`,
      serviceTime !== undefined &&
        durationUs(serviceTime) < Math.round(busy.fraction * fullUs) &&
        "busy gives a request more CPU time than its serviceTime, which is therefore not used",
      conflict,
    ].flatMap((text) => (text ? { ...finding(text), isOfAutoscaler: text === conflict } : []));
  });
  for (const same of Map.groupBy(findings, ({ index, text, isWarning, isOfAutoscaler }) =>
    isOfAutoscaler ? "autoscalers" : isWarning ? index + text : text,
  ).values()) {
    const [first] = same;
    if (first === undefined) continue;
    const path = ["workload", "load", first.index, "busy"];
    const namesOf = (isAlike: boolean): string[] =>
      same.filter(({ text }) => (text === first.text) === isAlike).map(({ of }) => nameText(of));
    const others = namesOf(false).length === 0 ? "" : `, also for ${listText(namesOf(false))}`;
    const message = `for ${listText(namesOf(true))}, ${first.text}${others}`;
    if (first.isWarning) addProblem(place, path, { message, warning: "overridden" }, problems);
    else addAssumption(place, path, message, problems);
  }
}

function autoscalerConflict({ objects }: Model, workload: WorkloadObject, busy: number): string | undefined {
  const replicas = workloadSize(workload) ?? 0;
  for (const { metadata, spec } of objects.filter((one) => one.kind === "HorizontalPodAutoscaler")) {
    const { kind, name } = spec.scaleTargetRef;
    if (subjectOf({ kind, metadata: { namespace: metadata.namespace, name } }) !== subjectOf(workload))
      continue;
    for (const metric of spec.metrics) {
      if (metric.type !== "Resource" || metric.resource !== "cpu") continue;
      const target =
        metric.target.type === "Utilization"
          ? metric.target.percent / 100
          : metric.target.milli / 1_000 / runningRequestCores(workload.template.spec);
      // Another metric can keep the replicas up.
      const min = spec.metrics.length > 1 ? replicas : spec.minReplicas;
      const wanted = Math.min(spec.maxReplicas, Math.max(min, Math.ceil((replicas * busy) / target - 1e-6)));
      if (wanted !== replicas && Math.abs(busy / target - 1) > TOLERANCE)
        return `busy refers to ${replicas} replicas, but the HorizontalPodAutoscaler has a target of ${percentText(target)} and would run ${wanted}; set the replicas that run today`;
    }
  }
  return undefined;
}
