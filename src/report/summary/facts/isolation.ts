/** Which isolation rules held. */

import { keptMinimum, ruleRows } from "../../../assessment/judgement/isolation.ts";
import { present } from "../../../base/assert.ts";
import { qualifiedName } from "../../../base/metrics/subject.ts";
import { counted } from "../../../base/text-table.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { listText, nameText } from "../../../base/words.ts";
import type { Health } from "../../data/report.ts";
import { type PolicyResults, runValueText } from "../spread.ts";
import { type Fact, type FactSources, rowsFact, titleFor } from "./fact.ts";

const RULES_MAX = 12;

export function isolationFacts({ results }: FactSources): Fact[] {
  const { rules, broken } = isolationRules(results);
  const [held, runs] = [rules.length - broken.length, results.runs.length];
  const isBroken = broken.length > 0;
  const rows = isolationResults(results).map(({ rule, text, health }) => ({
    label: rule,
    value: text,
    health,
  }));
  const title = titleFor(results, "Isolation rules", "worst run");
  return rowsFact(isBroken ? "problem" : "result", title, rows, RULES_MAX).map((fact): Fact => {
    if (rules.length === 0) return fact;
    const text = `${held} of ${rules.length}`;
    const sentence =
      rules.length === 1
        ? `The required isolation rule ${listText(rules.map(nameText))} ${isBroken ? "was violated" : "held in every run"}.`
        : `${text} required isolation rules held in every run${isBroken ? `; ${listText(broken.map(nameText))} did not` : ""}.`;
    const notes = runs > 1 ? [`in all ${runs} runs`] : [];
    const health = isBroken ? "down" : "ok";
    const number = {
      label: "Isolation rules held",
      value: held,
      unit: "rules",
      text,
      notes,
      health,
    } as const;
    return {
      ...fact,
      sentences: [sentence],
      isEssential: isBroken,
      reason: isBroken ? "isolation" : undefined,
      number,
    };
  });
}

/** Says which workload broke a required rule of the scenario or of the manifests, in the run in which it did so the longest. */
export function brokenRuleFacts({ results }: FactSources): Fact[] {
  const rows = results.runs
    .flatMap(({ isolation }) => isolation?.rules ?? [])
    .filter(({ level, violatedUs, facts }) => level === "required" && violatedUs > 0 && !facts?.keptMinimum)
    .sort((a, b) => b.violatedUs - a.violatedUs);
  return Array.from(
    Map.groupBy(rows, ({ rule }) => rule),
    ([rule, ofRule]): Fact => {
      const { source, workload, violatedUs, fromUs, untilUs, worstPods } = present(
        ofRule[0],
        "a group has a row",
      );
      const others = [...new Set(ofRule.map((row) => row.workload))]
        .filter((other) => other !== "" && other !== workload)
        .map(nameText);
      const name = source === "manifest" ? `constraint ${rule}` : `isolation rule ${rule}`;
      const whose = workload === "" ? "" : ` of ${nameText(workload)}`;
      const from = fromUs === null ? "" : ` from ${durationText(fromUs)}`;
      const length = untilUs === null ? " to the end of the run" : `, for ${durationText(violatedUs)}`;
      const sentence = `${worstPods > 1 ? "Up to " : ""}${counted(worstPods, "pod")}${whose} violated the required ${name}${from}${length}.`;
      const sentences = [sentence, ...(others.length > 0 ? [`So did pods of ${listText(others)}.`] : [])];
      return { severity: "detail", of: `isolation/${rule}`, sentences, isFinding: true };
    },
  );
}

/** Returns the required isolation rules, and those that were violated in any run. */
export function isolationRules(results: PolicyResults): { rules: string[]; broken: string[] } {
  const rules = results.subjects("violation");
  return { rules, broken: rules.filter((of) => brokenRuns(results, of).length > 0) };
}

function brokenRuns(results: PolicyResults, of: string): number[] {
  return violatedRuns(results, of).filter((run) => !keptMinimum(results.run(run), of));
}

function violatedRuns(results: PolicyResults, of: string): number[] {
  return results
    .values({ metric: "violation", of })
    .flatMap(({ value, replication }) => (value > 0 ? replication : []));
}

export const SECOND_LOSS_TEXT = "held; a second loss is not tolerated";

export interface RuleResult {
  readonly rule: string;
  readonly health: Health;
  /** Describes the worst run. */
  readonly text: string;
  /** Only its value, for a cell whose colour says the rest. */
  readonly shortText: string;
}

/** The required isolation rules come first, and then the preferred ones. */
export function isolationResults(results: PolicyResults): RuleResult[] {
  return ["violation", "preferenceKept"].flatMap((metric) =>
    results.subjects(metric).flatMap((of): RuleResult | [] => {
      const [rule, worst] = [qualifiedName(of), results.spread({ metric, of })?.worst];
      if (worst === undefined) return [];
      if (metric === "preferenceKept") {
        const shortText = runValueText(worst, "share");
        const health = worst.value === 1 ? "ok" : "degraded";
        return { rule, health, text: `preferred, ${shortText} satisfied`, shortText };
      }
      const [broken, shortText] = [brokenRuns(results, of), runValueText(worst, "s")];
      if (broken.length === 0 && violatedRuns(results, of).length > 0)
        return { rule, health: "degraded", text: SECOND_LOSS_TEXT, shortText: "held" };
      if (broken.length === 0) return { rule, health: "ok", text: "held", shortText: "held" };
      const rows = ruleRows(results.run(worst.replication), of) ?? [];
      const workloads = new Set(rows.flatMap(({ violatedUs, workload }) => (violatedUs > 0 ? workload : [])))
        .size;
      const sum = workloads > 1 ? `, summed over ${workloads} workloads` : "";
      return {
        rule,
        health: "down",
        text: `broken for ${shortText}${sum}${results.inRuns(broken.map((replication) => ({ replication })))}`,
        shortText,
      };
    }),
  );
}
