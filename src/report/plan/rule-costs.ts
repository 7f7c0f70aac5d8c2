/** Says what the placement rules of a plan cost. */

import { qualifiedName } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { capitalised, listText } from "../../base/words.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import type { PricedPools } from "../../capacity/pools.ts";
import type { RemovableRule } from "../../capacity/removable-rules.ts";
import type { RuleCosts } from "../../capacity/rule-costs.ts";
import type { PlanTable } from "./answer.ts";
import { type Money, moneyOf, pricesOfPlan } from "./money.ts";
import { totalsText } from "./second-plan.ts";

export interface RuleCostsAnswer {
  readonly sentence: string;
  /** It is undefined if it would only repeat the sentence. */
  readonly table: PlanTable | undefined;
}

/** A text names this many rules of each kind. plan.json has all. */
const NAMES_MAX = 2;

export function ruleCostsAnswer(plan: CapacityPlan): RuleCostsAnswer | undefined {
  const { ruleCosts } = plan.report;
  if (ruleCosts === undefined) return undefined;
  const prices = pricesOfPlan(plan);
  const secondPlan = plan.kind === "multiPool" ? plan.report.withChanges : undefined;
  const hasTable = ruleCosts.others.length + ruleCosts.untried > 0;
  return {
    sentence: sentenceOf(ruleCosts, prices, secondPlan && totalsText(secondPlan.alternative, prices)),
    table: hasTable ? tableOf(ruleCosts, moneyOf(prices)) : undefined,
  };
}

/** `secondTotals` are those of the second answer, which follows the sentence and need not be said twice. */
function sentenceOf(
  { month, plannedNodes, withRules, dearest, monthsWithout }: RuleCosts,
  prices: PricedPools,
  secondTotals: string | undefined,
): string {
  const { counts, nodes, cost } = dearest.without;
  const saved = withRules.nodes - nodes;
  const money = moneyOf(prices);
  // Nodes of other sizes cannot be counted against the plan's.
  const hasOtherMix = money.isPriced && (dearest.without.plannedPart ?? withRules.plannedPart) !== undefined;
  const price = saved > 0 && !hasOtherMix ? counted(saved, "node") : money.text(withRules.cost, cost);
  const [verb, pronoun] = dearest.rules.length > 1 ? ["together cost", "them"] : ["costs", "it"];
  const totals = monthsWithout ?? (month === undefined && { counts, nodes, costs: [cost], purchases: 0 });
  const alternative = totals ? totalsText(totals, prices) : `${counted(nodes, "node")} at the peak`;
  const instead = withRules.nodes === plannedNodes ? "" : `, instead of ${withRules.nodes}`;
  const costText = `${capitalised(rulesText(dearest.rules))} ${verb} ${price}.`;
  if (alternative === secondTotals && instead === "") return costText;
  return `${costText} Without ${pronoun}, ${alternative} would do by placement${instead}.`;
}

function tableOf({ month, withRules, dearest, others, untried }: RuleCosts, money: Money): PlanTable {
  return {
    title: `What the rules cost${month === undefined ? "" : " at the peak"}`,
    header: ["WITHOUT", "NODES", "NODES SAVED", ...(money.isPriced ? ["SAVING"] : [])],
    rows: [dearest, ...others].map(({ rules, without }) => [
      rulesText(rules),
      String(without.nodes),
      String(withRules.nodes - without.nodes),
      ...(money.isPriced ? [money.text(withRules.cost, without.cost)] : []),
    ]),
    footnotes: [
      "Each row is a plan by placement, so the savings of several rules need not add up.",
      ...(untried > 0
        ? [`To limit the time, no plan was made for ${counted(untried, "further rule")} alone.`]
        : []),
    ],
  };
}

/** For example `the rule "cards" and the podAntiAffinity of shop/web`. */
export function rulesText(rules: readonly RemovableRule[]): string {
  const texts = Array.from(
    Map.groupBy(rules, ({ kind }) => kind),
    ([kind, ofKind]) => {
      const names = ofKind.map(({ name }) => (kind === "isolation" ? `"${name}"` : qualifiedName(name)));
      const plural = names.length > 1 ? "s" : "";
      const nouns = {
        isolation: `rule${plural}`,
        antiAffinity: "podAntiAffinity of",
        spread: `spread constraint${plural} of`,
      };
      return `the ${nouns[kind]} ${listText(names, NAMES_MAX)}`;
    },
  );
  return listText(texts);
}

/** The short form for a table, such as `rule cards` or `2 rules`. */
export function rulesLabel([first, ...others]: readonly RemovableRule[]): string {
  if (first === undefined || others.length > 0) return counted(others.length + 1, "rule");
  return first.kind === "isolation" ? `rule ${first.name}` : `rule of ${qualifiedName(first.name)}`;
}
