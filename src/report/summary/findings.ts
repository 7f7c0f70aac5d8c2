/** The sentences below the verdict: how the replicas recovered, and which abnormal conditions occurred. */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { CAPACITY_STAGES } from "../../base/metrics/recovery-breakdown.js";
import { worseFirst } from "../../base/metrics/run-values.js";
import { durationText } from "../../base/units/duration-text.js";
import { groupedBy } from "../../base/units/lists.js";
import { DAY, type Micros, SECOND } from "../../base/units/time.js";
import { capitalised, listText, nameText, ninesText, subjectText } from "../../base/words.js";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.js";
import { conditionSentences } from "../condition-sentences.js";
import { type PolicyResults, runValueText } from "./spread.js";
import type { Spread } from "./types.js";

export function findingsOf(results: PolicyResults, measuredUs: Micros): string[] {
  return [
    ...ninesSentences(results, measuredUs),
    ...groupedConditions(results),
    ...replicaSentences(results),
    ...jobSentences(results),
  ];
}

export interface ReplicaRecovery {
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

function replicaSentences(results: PolicyResults): string[] {
  const { unrecovered, slowest } = replicaRecovery(results);
  const missing = unrecovered.map(({ of, runs }) => `${subjectText(of)}${results.inRuns(runs)}`);
  const sentences =
    missing.length === 0 ? [] : [`${capitalised(listText(missing))} did not return to full capacity.`];
  if (slowest === undefined) return sentences;
  const { worst } = slowest.spread;
  const [row] = (results.run(worst.replication)?.failures ?? [])
    .filter(({ workload }) => workload === slowest.of)
    .sort((a, b) => (b.capacity?.fullUs ?? 0) - (a.capacity?.fullUs ?? 0));
  const delays = (row?.capacity?.spans ?? [])
    .filter(({ fromUs, toUs }) => toUs - fromUs >= MAIN_STAGE_FRACTION * worst.value * SECOND)
    .map(({ stage, fromUs, toUs }) => `${durationText(toUs - fromUs)} until ${CAPACITY_STAGES[stage]}`);
  const why = delays.length === 0 ? "" : `, mainly ${delays.join(", then ")}`;
  const time = `${slowest.spread.runs > 1 ? "up to " : ""}${runValueText(worst, "s")}`;
  return [...sentences, `The return of ${nameText(slowest.of)} to full capacity took ${time}${why}.`];
}

/** A kind of condition with more sentences than this is reduced to its first one. */
const SIMILAR_MAX = 3;

/** Merges the sentences about one condition and cause, so that their number does not grow with the cluster. */
function groupedConditions({ runs, policy }: PolicyResults): string[] {
  const kindOf = ({ condition, cause, facts }: ConditionRow): string =>
    `${condition} ${cause} ${condition === "nodesKept" ? facts?.reason : ""}`;
  let sentences = conditionSentences({ runs }, policy);
  for (const [kind, rows] of groupedBy(
    runs.flatMap((run) => run.conditions ?? []),
    kindOf,
  )) {
    const only = runs.map((run) => ({
      ...run,
      conditions: (run.conditions ?? []).filter((row) => kindOf(row) === kind),
    }));
    const [first, ...others] = conditionSentences({ runs: only }, policy);
    if (others.length < SIMILAR_MAX) continue;
    const subjects = [...new Set(rows.map(({ of }) => nameText(of)))];
    const more =
      subjects.length > 1
        ? `The same happened to ${listText(subjects.slice(1), 2)} (conditions.csv).`
        : `conditions.csv has ${others.length} more like this.`;
    const dropped = new Set(others);
    sentences = sentences.flatMap((text) =>
      text === first ? [`${text} ${more}`] : dropped.has(text) ? [] : [text],
    );
  }
  return [...new Set(sentences)];
}

const JOBS_MAX = 3;

/** Reports the Jobs that lost a pod but still completed. */
function jobSentences(results: PolicyResults): string[] {
  const affected = results.runs.flatMap(({ failures }) =>
    failures.filter(({ capacity }) => capacity?.lostPods !== 0).map(({ workload }) => workload),
  );
  return [...new Set(affected)]
    .flatMap((of) => {
      const worst = results.spread({ metric: "completion", of })?.worst;
      if (worst === undefined || worst.censored) return [];
      return [`${subjectText(of)} lost a pod and completed within ${runValueText(worst, "s")}.`];
    })
    .slice(0, JOBS_MAX);
}

/** The shortest measured period for which availability is extrapolated to downtime per year. */
const YEARLY_MIN_US = 7 * DAY;

function ninesSentences(results: PolicyResults, measuredUs: Micros): string[] {
  const row = results.row({ metric: "availability", of: "cluster" });
  if (row?.mean == null || measuredUs < YEARLY_MIN_US) return [];
  const { mean, ci95Low, ci95High } = row;
  const interval =
    ci95Low === null || ci95High === null
      ? ""
      : ` (95 % interval: ${ninesText(ci95Low)} to ${ninesText(ci95High)})`;
  const downtime = durationText((1 - mean) * 365 * DAY);
  return [`Availability is ${ninesText(mean)} nines${interval}, or ${downtime} of downtime a year.`];
}
