/** Says whether the survivors of a lost centre, site or cluster carry the load: their cores against the work. */
import { amountText, percentText } from "../../base/metrics/metric-text.js";
import { groupedBy, sumOf } from "../../base/units/lists.js";
import { listText, nameText } from "../../base/words.js";
import { coresUsed } from "../../cluster/load/rules/cost.js";
import type { Model } from "../../cluster/model/model.js";
import { runningRequestCores } from "../../cluster/model/pod-resources.js";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.js";
import type { FailureOutcome } from "../../outages/types.js";
import { calibrationOf } from "../../scenario/busy/calibration.js";
import { capacitySentences } from "../disaster-text.js";

export type LoadRow = readonly [
  failures: string,
  work: string,
  left: string,
  requested: string,
  answer: string,
];

/** Failures with the same figures share a row. */
export function loadRows(model: Model, failures: readonly FailureOutcome[]): LoadRow[] {
  const losses = failures.filter(({ carriedLoad }) => carriedLoad !== undefined);
  const work = losses.length > 0 ? workOf(model) : new Map<string, number>();
  const rows = losses.map((outcome) => {
    const { requested, available, workloads = [] } = outcome.carriedLoad?.cores ?? {};
    const isKnown = workloads.length > 0 && workloads.every((one) => work.has(one));
    const cores = isKnown ? sumOf(workloads, (one) => work.get(one) ?? Number.NaN) : undefined;
    const answer = answerOf(outcome, cores && available !== undefined ? cores / available : undefined);
    return {
      outcome,
      cells: [coresText(cores), coresText(available), coresText(requested), answer] as const,
    };
  });
  return [...groupedBy(rows, ({ cells }) => cells.join()).values()].flatMap((same) =>
    same
      .slice(0, 1)
      .map(({ cells }): LoadRow => [listText(same.map(({ outcome }) => outcome.failure)), ...cells]),
  );
}

/** `usage` is the work as a fraction of the cores that are left. */
function answerOf(outcome: FailureOutcome, usage: number | undefined): string {
  const { carriedLoad, rows, busiest, missed } = outcome;
  const { fraction = 1, served, withoutNodes = [] } = carriedLoad ?? {};
  const details =
    fraction < 1 || served !== undefined || withoutNodes.length > 0 ? capacitySentences(outcome) : [];
  const answer = (text: string): string => [text, ...details].join(" ");
  if (usage !== undefined && usage > 1) return answer("No, there is more work than cores.");
  if (served !== undefined) return answer("No.");
  if (rows.some(({ rto }) => rto !== null && rto.course !== "recovers"))
    return answer("No, requests keep failing.");
  if (usage === undefined || busiest === undefined)
    return answer("Unknown, because the use of the CPU is not given for every workload.");
  const peak = `The busiest pods, those of ${nameText(busiest.of)}, use up to ${percentText(busiest.fraction)} of their CPU requests.`;
  return answer(
    `${missed.includes("rto") ? "Only after the RTO objective" : details.length > 0 ? "Yes, with fewer pods" : "Yes"}. ${peak}`,
  );
}

/** The cores that each workload uses while nothing has failed, if the scenario tells. */
function workOf(model: Model): Map<string, number> {
  const work = new Map<string, number>();
  if (model.load === undefined) return work;
  for (const object of model.objects.filter(isWorkload)) {
    const busy = model.load.background?.get(subjectOf(object));
    if (busy !== undefined)
      work.set(
        subjectOf(object),
        busy * (workloadSize(object) ?? 0) * runningRequestCores(object.template.spec),
      );
  }
  for (const [of, { total }] of calibrationOf(model)) {
    const cost = model.load.costs.get(of);
    if (cost !== undefined) work.set(of, coresUsed(cost, total));
  }
  return work;
}

function coresText(cores: number | undefined): string {
  return cores === undefined ? "unknown" : amountText(Number(cores.toFixed(cores < 100 ? 1 : 0)), "");
}
