/** The matrices that show how each Service and each isolation rule fares under each policy. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { isolationResults, type RuleResult } from "../summary/facts/isolation.ts";
import { isHarmed, serviceState } from "../summary/services.ts";
import { PolicyResults, runValueText } from "../summary/spread.ts";
import type { ServiceRow, Summary } from "../summary/types.ts";
import type { AnyChart, HeatCell, HeatMapData } from "./chart-types.ts";
import { titleUnder } from "./run-failures.ts";

/** One policy's part of a comparison. */
export interface PolicySummary {
  readonly name: string;
  readonly input: ScenarioResults;
  readonly summary: Summary;
}

const SERVICES_MAX = 8;

/** Returns nothing if no request failed. */
export function serviceMatrix(policies: readonly PolicySummary[]): AnyChart[] {
  const all = policies.flatMap(({ summary }) => summary.services);
  if (!all.some(isHarmed)) return [];
  const services = [...new Map([...all.filter(isHarmed), ...all].map(({ of, name }) => [of, name]))];
  const more =
    services.length > SERVICES_MAX ? ` Each policy's page lists ${services.length - SERVICES_MAX} more.` : "";
  return [
    {
      type: "heatMap",
      title: "Services",
      note: `The longest recovery (or else the failed requests) and the lowest success rate of any run.${more}`,
      rowTitle: "Service",
      states: {
        ok: "available",
        degraded: "some requests failed",
        down: "outage, or not recovered",
        unknown: "no requests",
      },
      columns: policies.map(({ name }) => name),
      rows: services.slice(0, SERVICES_MAX).map(([of, name]) => ({
        name,
        cells: policies.map(({ summary, input }) =>
          serviceCell(
            summary.services.find((row) => row.of === of),
            input,
          ),
        ),
      })),
    },
  ];
}

export function isolationMatrix(policies: readonly PolicySummary[], ranked: ScenarioResults): AnyChart[] {
  const results = policies.map(({ name, input }) => isolationResults(new PolicyResults(input, name)));
  const rules = [...new Set(results.flat().map(({ rule }) => rule))];
  if (rules.length === 0) return [];
  return [
    {
      type: "heatMap",
      title: "Isolation rules",
      note: "For a broken rule, the time in violation in the worst run, summed over its workloads.",
      rowTitle: "rule",
      states: { ok: "held in every run", degraded: "preferred, and partly satisfied", down: "broken" },
      columns: policies.map(({ name }) => name),
      rows: [
        ...rules.map((name) => ({
          name,
          cells: results.map((own) => ruleCell(own.find(({ rule }) => rule === name))),
        })),
        ...costRows(policies, ranked),
      ],
    },
  ];
}

/** What keeping the rules costs, as means over the runs that are ranked. */
function costRows(
  policies: readonly PolicySummary[],
  { summary, failure }: ScenarioResults,
): HeatMapData["rows"] {
  const rowOf = (name: string, metric: string) => ({
    name: titleUnder(name, failure),
    cells: policies.map(({ name: policy }) => {
      const value =
        summary.find((row) => row.policy === policy && row.metric === metric && row.of === "cluster")?.mean ??
        null;
      return value === null ? null : { text: value.toFixed(1), value };
    }),
  });
  return [rowOf("Nodes in use", "nodesUsed"), rowOf("Pending pods", "podsPending")].filter(({ cells }) =>
    cells.some((cell) => cell !== null),
  );
}

function serviceCell(service: ServiceRow | undefined, { runs }: ScenarioResults): HeatCell | null {
  if (service === undefined) return null;
  const { health, text } = serviceState(service);
  if (!isHarmed(service)) return { health, text };
  const { recovery, lowestSuccess, failedRequests } = service;
  // Only an injected failure records the exact lowest rate. Otherwise it comes from the time series.
  const intervalUs = runs[0]?.series?.intervalUs;
  const averaged = recovery === null && intervalUs !== undefined ? ` over ${durationText(intervalUs)}` : "";
  const hasRecovery = recovery !== null && (recovery.worst.value > 0 || recovery.worst.censored);
  return {
    health,
    text: hasRecovery
      ? runValueText(recovery.worst, "s")
      : `${runValueText(failedRequests.worst, "requests")} failed`,
    value: recovery?.worst.value ?? null,
    note: lowestSuccess ? `low of ${runValueText(lowestSuccess.worst, "share")}${averaged}` : undefined,
    details: [`Failed requests in the worst run: ${runValueText(failedRequests.worst, "requests")}`],
  };
}

/** The colour and the legend already say that a rule was broken, so the cell keeps only the time. */
function ruleCell(result: RuleResult | undefined): HeatCell | null {
  if (result === undefined) return null;
  const text = result.shortText;
  return { health: result.health, text, details: text === result.text ? [] : [result.text] };
}
