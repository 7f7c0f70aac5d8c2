/** The data of the report of `seatrial plan --layouts`, which uses the page of a plan. */

import type { LayoutSketch } from "../../assessment/choice/layouts/layout-sketch.ts";
import { amountText } from "../../base/metrics/metric-text.ts";
import { untilRepairText } from "../../base/metrics/run-values.ts";
import { VERSION } from "../../base/version.ts";
import { listText, nameText } from "../../base/words.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../capacity/designs/search.ts";
import { isIntact } from "../../capacity/designs/trial.ts";
import type { Model } from "../../cluster/model/model.ts";
import { currencyPrefix } from "../../kube/machines/currencies.ts";
import { caveatsOf } from "../../remedies/fixes/change-set.ts";
import { addedLatencyText, slowestService } from "../added-latency.ts";
import { designsComparison } from "../comparison/designs.ts";
import { comparisonTexts } from "../comparison/notes.ts";
import { designAnswer } from "../designs/answer.ts";
import { designChangeSentence } from "../designs/changes.ts";
import { failureColumns, recoveryIn, resultText, shownDesigns, writeLatencyOf } from "../designs/figures.ts";
import { designName, differenceText, moneyText, monthly } from "../designs/words.ts";
import { sketchOf } from "../layout-sketch.ts";
import type { AnyChart } from "./chart-types.ts";
import { exactEstimate } from "./estimate.ts";
import type { PlanReport } from "./plan.ts";
import type { LargeNumber, Note } from "./report.ts";
import { inventoryData } from "./verdict.ts";

/** A longer list of files ends with their number. */
const FILES_MAX = 12;

export function designReport(plan: DesignPlan, replay: PlanReport["replay"]): PlanReport {
  const { basis, best, planned, improvement, improved } = plan;
  const answer = designAnswer(plan);
  const { verdict, tradeOffs, alternatives, fixes, changes, assumptions } = answer;
  const comparison = designsComparison(plan, answer);
  const notes = (texts: readonly string[]): Note[] => texts.map((text) => ({ text }));
  // The folder is left out, so that the report is the same wherever it is written.
  const checks: Note[] = planned
    ? [{ text: "To confirm it, in the report's folder:", command: planned.commandInFolder }]
    : [];
  const caveats = caveatsOf(improvement?.changes ?? []);
  const blocks = [
    {
      title: "What each objective costs",
      notes: tradeOffs ? [{ text: "", table: tradeOffs }, ...notes(alternatives)] : [],
    },
    {
      title: "What fixes reach",
      notes: [
        ...notes(fixes),
        ...(improved ? [{ text: caveats.join(" "), command: improved.commandInFolder }] : []),
      ],
    },
    {
      title: "Changes from today",
      notes: notes(changes.map(designChangeSentence)),
    },
  ].filter((block) => block.notes.length > 0);
  const files = [...new Set([...basis.opened.read].map((path) => path.split(/[\\/]/).at(-1) ?? path))];
  return {
    kind: "plan",
    name: basis.model.name,
    verdict: {
      ...verdict,
      question: "Which is the cheapest design that meets the objectives?",
      numbers: best ? numbersOf(best, plan) : [],
      assumptions,
      ...inventoryData(answer.inventory, []),
    },
    text: [
      ...comparisonTexts(comparison),
      ...blocks.flatMap((block) => block.notes).flatMap(({ text }) => text || []),
    ],
    comparison,
    checks,
    risks: [],
    charts: chartsOf(plan),
    blocks,
    drawings: shownDesigns(plan).flatMap(({ assessment, model }) => {
      if (model === undefined) return [];
      const sketch = drawingOf(assessment, model);
      const nodes = sketch.sites.flatMap(({ centres }) => centres.map((centre) => centre.nodes)).join("+");
      const caption = `${nodes} nodes, ${moneyText(monthly(assessment), plan)}, ${assessment === best ? "chosen" : resultText(assessment)}`;
      return { name: designName(assessment.design, plan), caption, sketch };
    }),
    ...(replay && { replay }),
    inputs: notes([
      `Files: ${listText(files, FILES_MAX)}. Seatrial ${VERSION}, seed ${basis.model.seed}, Kubernetes ${basis.model.kubernetesVersion}.`,
    ]),
  };
}

function numbersOf(best: RatedDesign, plan: DesignPlan): LargeNumber[] {
  const [today] = plan.designs;
  const recoveries = failureColumns(plan).flatMap((column) => {
    const seconds = recoveryIn(best, column, plan);
    const value = seconds === Infinity ? untilRepairText() : amountText(seconds ?? 0, "s");
    return seconds === undefined ? [] : { label: "Recovery time", value, notes: [column.title] };
  });
  const change =
    today && today !== best
      ? [`${differenceText(best, today, plan)} ${monthly(best) === monthly(today) ? "as" : "than"} today`]
      : [];
  return [
    { label: "Price a month", value: moneyText(monthly(best), plan), notes: change },
    ...recoveries,
    ...latencyNumber(best),
  ];
}

function latencyNumber(best: RatedDesign): LargeNumber[] {
  const [request, writeMs] = [slowestService(best.trials), writeLatencyOf(best)];
  const writes = writeMs === undefined ? [] : [addedLatencyText(writeMs)];
  if (request === undefined)
    return writes.map((value) => ({ label: "Write latency", value, notes: ["for the replicas"] }));
  const notes = [
    `network and commits of ${nameText(request.of)}`,
    ...writes.map((text) => `${text} for each write`),
  ];
  return [{ label: "Request latency", value: addedLatencyText(request.ms), notes }];
}

/** One chart for each column of the table. A design that does not recover has no point. */
function chartsOf(plan: DesignPlan): AnyChart[] {
  const designs = shownDesigns(plan).map(({ assessment }) => assessment);
  return failureColumns(plan).flatMap((column): AnyChart | [] => {
    const points = designs.flatMap((one, series) => {
      const seconds = recoveryIn(one, column, plan) ?? Infinity;
      return seconds === Infinity
        ? []
        : {
            name: designName(one.design, plan),
            series,
            x: exactEstimate(seconds),
            y: exactEstimate(monthly(one)),
          };
    });
    const stuck = designs
      .filter((one) => recoveryIn(one, column, plan) === Infinity)
      .map(({ design }) => designName(design, plan));
    if (points.length === 0) return [];
    return {
      type: "tradeOff",
      title: `Price and recovery time: ${column.title}`,
      note: stuck.length === 0 ? "In the worst run." : `Down until the repair: ${stuck.join("; ")}.`,
      x: { title: "Recovery time", unit: "s", hint: "" },
      y: { title: "Price a month", unit: "money", currency: currencyPrefix(plan.basis.currency), hint: "" },
      points,
    };
  });
}

/** With one cluster, a run shows in which centres the stores are, which the model alone does not. */
function drawingOf({ trials }: RatedDesign, model: Model): LayoutSketch {
  const sketch = sketchOf(model);
  if (model.clusters !== undefined) return sketch;
  const { replicaCentres = {}, caches = [] } = trials.find(isIntact) ?? {};
  const dataIn = (centre: string) =>
    Object.entries(replicaCentres).flatMap(([of, centres]) =>
      centres.includes(centre) && !caches.includes(of) ? { of: nameText(of), role: "replica" as const } : [],
    );
  const sites = sketch.sites.map((site) => ({
    ...site,
    centres: site.centres.map((one) => ({ ...one, data: [...one.data, ...dataIn(one.name)] })),
  }));
  return { ...sketch, sites };
}
