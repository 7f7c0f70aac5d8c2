/** How the workloads got their replicas back, and which stages of a recovery took the time. */
import { amountText } from "../../../base/metrics/metric-text.ts";
import { CAPACITY_STAGES } from "../../../base/metrics/recovery-breakdown.ts";
import { worseFirst } from "../../../base/metrics/run-values.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { listText, nameText, subjectText } from "../../../base/words.ts";
import { workloadKindOfSubject } from "../../../kube/rules/workload-kinds.ts";
import { breakdownsOf } from "../../data/run-breakdowns.ts";
import { sentenceFrom } from "../prose.ts";
import { isHarmed } from "../services.ts";
import { type PolicyResults, runValueText } from "../spread.ts";
import type { Spread } from "../types.ts";
import { type Fact, type FactSources, type HighlightRow, rowsFact, type Severity, titleFor } from "./fact.ts";

export function replicaFacts(sources: FactSources): Fact[] {
  const { results } = sources;
  const { unrecovered, slowest } = replicaRecovery(results);
  const missing = unrecovered.map(({ of }) => {
    const runs = results.values({ metric: "fullCapacity", of }).filter(({ censored }) => censored);
    return `${subjectText(of)}${results.inRuns(runs)}`;
  });
  const findings = [
    ...(missing.length === 0 ? [] : [{ clause: `${listText(missing)} did not return to full capacity` }]),
    ...(slowest ? [{ clause: slowestClause(results, slowest.of, slowest.spread), of: slowest.of }] : []),
  ];
  return [
    ...findings.map(({ clause, ...subject }, index): Fact => {
      const { text, startsWithName } = sentenceFrom(clause);
      const severity = index === 0 ? "result" : "detail";
      return { severity, ...subject, sentences: [text], startsWithName, isFinding: true };
    }),
    ...rowsFact(severityOf(sources), titleFor(results, "Replicas", "median run"), replicaRows(results)),
  ];
}

/** A stage is listed if it takes at least this fraction of the recovery. */
const STAGE_FRACTION_MIN = 0.05;

export function recoveryStageFacts(sources: FactSources): Fact[] {
  return breakdownsOf(sources.results.runs).flatMap(({ kind, bars }) => {
    const [bar] = bars.toSorted((a, b) => (b.slowest?.seconds ?? 0) - (a.slowest?.seconds ?? 0));
    if (bar?.slowest == null) return [];
    const { seconds: total, stages } = bar.slowest;
    const rows = stages
      .filter(({ seconds }) => seconds >= STAGE_FRACTION_MIN * total)
      .map(({ label, group, seconds }) => ({
        label,
        value: amountText(seconds, "s"),
        fraction: seconds / total,
        stage: group,
      }));
    const what = kind === "users" ? "recovery" : "replacement";
    const completed = bars.some(({ unrecoveredRuns }) => unrecoveredRuns > 0) ? " completed" : "";
    const title = `Slowest${completed} ${what}: ${bar.workload}, ${amountText(total, "s")}`;
    return rowsFact(severityOf(sources), title, rows, rows.length);
  });
}

/** If requests failed, the course of the recovery is part of the answer. */
function severityOf({ services }: FactSources): Severity {
  return services.some(isHarmed) ? "answer" : "detail";
}

interface ReplicaRecovery {
  /** The workloads that still lacked replicas when a run ended, each with the number of such runs. */
  readonly unrecovered: readonly { readonly of: string; readonly runs: number }[];
  /** Of the other workloads that lost pods, the one with the slowest run. */
  readonly slowest: { readonly of: string; readonly spread: Spread } | undefined;
}

/** DaemonSets are left out, because their pods return only when the node does. */
export function replicaRecovery(results: PolicyResults): ReplicaRecovery {
  const workloads = results.subjects("fullCapacity").flatMap((of) => {
    const name = { metric: "fullCapacity", of };
    const spread = results.spread(name);
    if (spread === null || workloadKindOfSubject(of)?.size !== "replicas") return [];
    return [{ of, spread, runs: results.row(name)?.censored ?? 0 }];
  });
  const [slowest] = workloads
    .filter(({ runs, spread }) => runs === 0 && spread.worst.value > 0)
    .sort((a, b) => worseFirst("lower")(a.spread.worst, b.spread.worst));
  return { unrecovered: workloads.filter(({ runs }) => runs > 0).sort((a, b) => b.runs - a.runs), slowest };
}

/** A stage is mentioned if it takes at least this fraction of the recovery. */
const MAIN_STAGE_FRACTION = 0.2;

function slowestClause(results: PolicyResults, of: string, { worst, runs }: Spread): string {
  const [row] = (results.run(worst.replication)?.failures ?? [])
    .filter(({ workload }) => workload === of)
    .sort((a, b) => (b.capacity?.fullUs ?? 0) - (a.capacity?.fullUs ?? 0));
  const delays = (row?.capacity?.spans ?? [])
    .filter(({ fromUs, toUs }) => toUs - fromUs >= MAIN_STAGE_FRACTION * worst.value * SECOND)
    .map(({ stage, fromUs, toUs }) => `${durationText(toUs - fromUs)} until ${CAPACITY_STAGES[stage]}`);
  const why = delays.length === 0 ? "" : `, mainly ${delays.join(", then ")}`;
  return `the return of ${nameText(of)} to full capacity took ${runs > 1 && !worst.censored ? "up to " : ""}${runValueText(worst, "s")}${why}`;
}

/** The workloads whose number of replicas changed. */
function replicaRows(results: PolicyResults): HighlightRow[] {
  return results.subjects("replicasMin").flatMap((of) => {
    const [lowest, peak] = ["replicasMin", "replicasMax"].map(
      (metric) => results.spread({ metric, of })?.median.value,
    );
    return lowest === peak ? [] : { label: nameText(of), value: `between ${lowest} and ${peak}` };
  });
}
