/**
 * The summary of a scenario's results, as plain data. The terminal, `--json`, the HTML report and the web page
 * all render this one object. Numbers are in the unit of their metric.
 */

import type { ReportedFindings } from "../../assessment/challenge/reported-risks.ts";
import type { WitnessFile } from "../../assessment/challenge/risks.ts";
import type { PolicyChoice } from "../../assessment/choice/policies/policy-choice.ts";
import type { PolicyTable } from "../../assessment/choice/policies/policy-table.ts";
import type { Judgement } from "../../assessment/judgement/judge.ts";
import type { VerdictStatus } from "../../assessment/label.ts";
import type { Margins } from "../../assessment/margins/types.ts";
import type { Assumption } from "../../base/assumption.ts";
import type { Inventory } from "../../base/inventory.ts";
import type { RunState } from "../../base/metrics/cluster-state.ts";
import type { MetricRef, Ranking } from "../../base/metrics/ranking.ts";
import type { RunValue } from "../../base/metrics/replication.ts";
import type { UnmodelledRecord } from "../../base/released-problems.ts";
import type { TopologyTerms } from "../../base/topology-terms.ts";
import type { OutageStage } from "../../outages/diagnosis/stages.ts";
import type { RecoveryTable } from "../../outages/types.ts";
import type { Improvements } from "../../remedies/improvements/types.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { RankedCause } from "../causes.ts";
import type { ExplainedState } from "../states.ts";
import type { RankedFact } from "./facts/table.ts";

export interface Headline {
  readonly status: VerdictStatus;
  /** Replaces the status where it is shown, if that concerns only some of the candidates, or was not challenged. */
  readonly label?: string;
  /** False if a placement that was not tried could change the status. An EtcdStudy has no placements. */
  readonly challenged?: boolean;
  /** One short sentence that answers the question. */
  readonly headline: string;
  /** The sentences that support the headline, or "". */
  readonly detail: string;
  /** The headline followed by the detail. */
  readonly text: string;
  /** The same text, for an output that shows only a part of it. */
  readonly sentences: readonly string[];
}

/** What the summaries of all kinds of experiment have in common. */
export interface Answer {
  readonly verdict: Headline;
  /** Why the verdict has its label. */
  readonly judgement: Judgement;
  /** The question that the file's author wrote, or "". */
  readonly question: string;
  /** The metric that decides comes first. A scenario with one policy has none. */
  readonly rankings: readonly Ranking[];
  /** The best candidate and those that tie with it. A scenario with one policy has none. */
  readonly choice?: Pick<PolicyChoice, "chosen" | "passes">;
  /** What was simulated, and what was not. It is absent if the candidates have different inputs, as layouts do. */
  readonly inventory?: Inventory;
  /** Absent if everything that matters was simulated. */
  readonly unmodelled?: readonly UnmodelledRecord[];
  /** Set if the placements were challenged. */
  readonly placements?: ReportedFindings;
  /** The sentence of the verdict that says why they were not. */
  readonly unchallenged?: string;
}

export interface Summary extends Answer {
  /** In a comparison: the policies to choose, and why the others are ruled out. */
  readonly choice?: PolicyChoice;
  readonly policyTable?: PolicyTable;
  /** What the first screen takes from the verdict. */
  readonly opening: Opening;
  /** What follows the verdict. A PASS and a comparison have neither a cause nor a step. */
  readonly explanation: Explanation;
  /** Set if the scenario says "zone" or "region". */
  readonly terms?: TopologyTerms;
  /** The policy that the fields below describe, unless they name another. It is the baseline of a comparison. */
  readonly policy: string;
  /** The number of its runs that finished. */
  readonly runs: number;
  /** In a comparison: what happened under `policy`. Otherwise "". */
  readonly baseline: string;
  /** The injected failures as a sentence, or "". */
  readonly incident: string;
  /** What each failure does under `policy`. It is null if nothing failed. */
  readonly recovery: RecoveryTable | null;
  /** In a comparison: the table of the policy with the worst result, if that is worse than under `policy`. */
  readonly worseRecovery?: RecoveryTable;
  /** If the failures take turns: the one that is worst for each policy on the file's own nodes. The `rankings` cover its runs. */
  readonly worstFailures?: readonly { readonly policy: string; readonly failure: string }[];
  /** The worst failure of the policy with the worst result. */
  readonly rankedUnder?: string;
  /** Everything that can be said about `policy`, the most important first. */
  readonly facts: readonly RankedFact[];
  /** The first four facts that are metrics. */
  readonly keyNumbers: readonly KeyNumber[];
  /** Every Service with traffic, the most harmed first. */
  readonly services: readonly ServiceRow[];
  /** If the failures have `separateRuns`: the most harmed Service under each of them, the worst first. */
  readonly failures: readonly FailureHarm[];
  /** The causes of failed requests, the largest first. If the failures take turns, those of each follow one another. */
  readonly causes: readonly RankedCause[];
  /** The bad states under `policy` with their causes, one for each root. Each describes the first run that has it. */
  readonly diagnoses: readonly (ExplainedState & { readonly failure?: string })[];
  /** The text of the facts about replicas, Jobs and abnormal conditions. */
  readonly findings: readonly string[];
  /** Under any policy. It is null if no run stands out. */
  readonly worstRun: WorstRun | null;
  /** One entry for each objective over all its subjects and policies. Missed ones come first. */
  readonly objectives: readonly ObjectiveResult[];
  readonly assumptions: readonly Assumption[];
  /** If a policy wins by its nodes in use under a loss: how to find the nodes that each one needs. */
  readonly planHint?: { readonly flag: string; readonly command: string };
  /** Present with `--try-fixes`. */
  readonly improvements?: Improvements;
  /** Present with `--margins`. */
  readonly margins?: Margins;
}

export interface Opening {
  /** The first two sentences of the verdict. */
  readonly sentences: readonly string[];
  /** The further sentences that explain a WARN. */
  readonly reasons: readonly string[];
  /** The others, without those that the recovery table or the list of objectives repeats. */
  readonly notes: readonly string[];
}

/** The cause of the outage that the verdict names, and what to do next. The texts are full sentences. */
export interface Explanation {
  /** The most important sentence comes first. */
  readonly cause: readonly string[];
  /** Set if the second sentence is the reason for the first, so that a place for only one cause shows both. */
  readonly hasReason?: true;
  readonly remedy?: string;
  /** Set if the remedy was simulated, and removes the miss. */
  readonly isSimulated?: true;
  /** Set if the remedy meets the objectives, but is no change that `--try-fixes` could make. It is shown beside those. */
  readonly isBeyondFixes?: true;
  /** The setting that the remedy changes, and where it is, as `FILE:LINE`. */
  readonly setting?: string;
  readonly location?: string;
  /** The edit or command that decides a WARN, or an objective that the runs left undecided. */
  readonly decides?: string;
  /** The scenario in the results folder that repeats a bad placement. */
  readonly witness?: WitnessFile;
}

/** The values of a metric over runs. The median is the `p50` of summary.csv, unless `failure` is set. */
export interface Spread {
  readonly median: Pick<RunValue, "value" | "censored">;
  readonly worst: RunValue;
  /** The number of runs that have a value. */
  readonly runs: number;
  /** If the failures have `separateRuns`: that of the worst run. The median covers only the runs of this failure. */
  readonly failure?: string;
}

export interface KeyNumber extends MetricRef, Spread {
  readonly label: string;
  readonly unit: string;
  /** The first objective on this metric and subject, if there is one. */
  readonly objective: { readonly bound: string; readonly met: boolean } | null;
}

export interface ServiceRow {
  /** For example `service/shop/web`. */
  readonly of: string;
  readonly name: string;
  /** The workloads behind the Service. */
  readonly workloads: readonly string[];
  /** Over the whole run. It is null if the Service got no requests. */
  readonly successRate: Spread | null;
  /** The lowest success rate at any time. */
  readonly lowestSuccess: Spread | null;
  /** The number of runs in which the Service was down for some time. */
  readonly outageRuns: number;
  /** In seconds, over the runs in which a failure affected the Service. It is null if none did. */
  readonly recovery: Spread | null;
  readonly failedRequests: Spread;
}

/** A Service in the runs of one failure. */
export interface FailureHarm extends ServiceRow {
  readonly failure: string;
}

export interface WorstRun {
  readonly policy: string;
  readonly replication: number;
  /** Set if it ran on a sampled placement. `--replication` cannot repeat it. */
  readonly isChosen?: true;
  /** Set if it started in another state than the written one. */
  readonly state?: RunState;
  /** What makes it the worst, as a clause such as `shop/cart recovered after 6m 27s`. */
  readonly text: string;
  /** The name of the Service that has recovered, if the run is the worst for its recovery. */
  readonly service?: string;
  /** If the failures take turns: the one that it had. */
  readonly failure?: string;
  /** That failure as a clause, such as `zone a lost its power at 5m`. */
  readonly incident?: string;
  /** The stages of that recovery, in order. */
  readonly stages: readonly {
    readonly stage: OutageStage;
    readonly seconds: number;
    readonly text: string;
  }[];
  /** The command that replays the run, or null if it cannot be replayed from a file. */
  readonly command: string | null;
}

export interface ObjectiveResult extends MetricRef {
  readonly objective: Objective;
  /** The subject whose value decides it and, if the failures take turns, the failure. For `causedBy`, see `Verdict`. */
  readonly worst: { readonly of: string; readonly failure?: string | undefined; readonly causedBy?: string };
  /** The same for `sentence`. If the objective is missed for a Service that users call, an internal one does not hide that. */
  readonly stated: ObjectiveResult["worst"];
  /** Set if `sentence` is about a Service that users do not call. */
  readonly isInternal?: true;
  /** For a met bound on a time after a failure: how far the deciding value is below it. */
  readonly spareSeconds?: number;
  /** It is `none` for an objective that is met but that the user did not choose. */
  readonly status: VerdictStatus;
  /** For example `at most 2m`. */
  readonly bound: string;
  /** The metric, its subject and the bound. */
  readonly title: string;
  /** A shorter title for a table, such as `RTO of web ≤ 2m, any zone`. */
  readonly label: string;
  /** The value of `measured` alone, such as `1m 07s`. */
  readonly reached: string;
  /** The value that decides it, such as `1m 07s under zone-a`. */
  readonly measured: string;
  /** For example `met (1m 07s under zone-a)`. */
  readonly outcome: string;
  /** The same in plain words, for the verdict. */
  readonly sentence: string;
  /** Set if it fails without being shown to be missed, because the runs were too short or had other failures too. */
  readonly isUndecided?: true;
  /** Set if all or some of the failures that it is limited to did not occur, and no other reason counts against it. */
  readonly untested?: "all" | "some";
  /** Set if its exceptions leave it no subject that is measured. It then counts neither for nor against the verdict. */
  readonly hasNoSubject?: true;
  /** Set if it is met by way of a simplification. */
  readonly isSimplified?: true;
  /** Set if it is met, but missed on another placement. */
  readonly atRisk?: true;
  /** Set if it is met, but the challenge has ended at a FAIL before it had tried every placement. */
  readonly isUnsearched?: true;
  /** Set if `sentence` opens the verdict. */
  readonly isStated?: true;
  /** The objective and its result, as a sentence. */
  readonly text: string;
}
