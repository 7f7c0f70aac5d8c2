/** Decides whether the outcome of a trial is a finding, how severe it is, and which rule explains it. */
import type { Severity } from "../../base/check/result.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { ROLES } from "../../cluster/applications/rules/model.ts";
import { longestBootUs } from "../../cluster/failures/node-repairs.ts";
import { quantile, type Variate } from "../../engine/variates.ts";
import { diagnoseOutage } from "../../outages/diagnosis/diagnose.ts";
import { nodeRepairIn, roundedStages } from "../../outages/diagnosis/stages.ts";
import type { DiagnosedPeriod, OutageDiagnosis } from "../../outages/diagnosis/types.ts";
import { outageText } from "../../report/phrases/stages.ts";
import { leaderLossUs, removalUs } from "../../scenario/applications/describe.ts";
import { detectAll, detectFirst } from "../rules/list.ts";
import type { ClusterImpact, Impact } from "../rules/rule.ts";
import { downPeriods, FIGURE_STEP_US } from "../trials/measure.ts";
import type { Symptom, Weakness } from "../trials/types.ts";
import { workerOutage } from "../trials/workers.ts";
import { detectionTimeUs, FAILOVER_QUANTILE } from "./detection-time.ts";
import { isChange } from "./outages.ts";
import { routeSentence, type SubsetOutage, subsetOutages } from "./subsets.ts";

/**
 * A shorter outage is the time that endpoints need to reach the proxies. It is often just over kube-proxy's
 * minSyncPeriod of 1 s, so the limit keeps clear of that value.
 */
export const OUTAGE_MIN_US = 1.5 * SECOND;
/** The time for a changed label or endpoint to reach every client after a failover. */
const FAILOVER_TO_CLIENTS_US = 10 * SECOND;
/** The outage of a subset with a smaller fraction of the requests, such as a canary, is at most a warning. */
const CRITICAL_FRACTION_MIN = 0.5;

export function weaknessesOf(impact: Impact): Weakness[] {
  const { run, timed, target, figures } = impact;
  const severity = outageSeverity(impact);
  const others = detectAll(({ inTrial }) => inTrial?.(impact, severity !== undefined));
  const outage =
    severity && explained(impact, severity, downPeriods(run, timed, target, figures), routeSentence(target));
  return [...others, ...(outage ?? []), ...subsetOutages(impact).flatMap(subsetWeakness)];
}

function subsetWeakness({ impact, periods, destination }: SubsetOutage): Weakness[] {
  const { fraction } = destination;
  const severity = outageSeverity(impact);
  if (severity === undefined) return [];
  const { downSeconds, untilRepair } = impact.figures;
  const route = routeSentence(impact.target, destination);
  const found = explained(impact, fraction < CRITICAL_FRACTION_MIN ? "warning" : severity, periods, route);
  return found.map((weakness) => ({ ...weakness, subset: { fraction, downSeconds, untilRepair } }));
}

/** Returns the weakness of the first rule that claims an outage. Its explanation begins with `preface`. */
function explained(
  impact: Impact,
  byLength: Severity,
  periods: readonly DiagnosedPeriod[],
  preface: string,
): Weakness[] {
  const diagnosis = diagnosisOf(impact, periods);
  const found = detectFirst(({ outage }) => outage?.({ ...impact, diagnosis }));
  if (found === undefined) return [];
  const severity = found.isWorstCase ? "warning" : byLength;
  const why = `${preface}${found.why}`;
  if (impact.target.isWorker) {
    const outage = workerOutage(impact);
    return [{ ...found, ...outage, why: `${why} ${outage.why}`.trim(), severity, isWorker: true }];
  }
  if (diagnosis === undefined) return [{ ...found, why, severity }];
  const { cause, chain, field, stages } = diagnosis;
  const measured = {
    why: [why, repairSentence(impact, stages), outageText(diagnosis)].filter(Boolean).join(" "),
    cause: { kind: cause.kind, object: cause.object, roots: chain.map(({ kind }) => kind) },
    stages: stages.map(({ stage, durationUs }) => ({ stage, seconds: durationUs / SECOND })),
  };
  return [{ field, ...found, ...measured, severity }];
}

/** Names the provider whose repair is a stage of the outage. A boot is not an event of its own, so it is named here. */
function repairSentence({ run, timed }: Impact, stages: OutageDiagnosis["stages"]): string {
  const repair = nodeRepairIn(run.result, timed);
  if (repair === undefined || !stages.some(({ stage }) => stage === "restarted" || stage === "terminated"))
    return "";
  const boot = durationText(longestBootUs(run.model));
  return repair.action === "restart"
    ? `It waits for ${repair.provider} to restart the node, which then boots for ${boot}.`
    : `It waits for ${repair.provider} to terminate the node, whose Node object is then deleted.`;
}

function diagnosisOf(
  { run, target }: Impact,
  periods: readonly DiagnosedPeriod[],
): OutageDiagnosis | undefined {
  const diagnosis = diagnoseOutage(run.result, target.service ?? "", periods);
  return diagnosis && { ...diagnosis, stages: roundedStages(diagnosis.stages, FIGURE_STEP_US) };
}

/** Only a run of the whole cluster shows these, and only while the failure lasts to the end of the run. */
export function clusterSymptoms(impact: ClusterImpact): Symptom[] {
  const { trial, untilUs, replay } = impact.timed;
  const isLoss = trial.kind === "zoneOutage" || trial.kind === "nodeFailure";
  if (impact.setup.job.scope === "sampled" || !isLoss || untilUs < impact.run.model.horizonUs) return [];
  const found = detectFirst(({ inCluster }) => inCluster?.(impact));
  return found === undefined ? [] : [{ trial, replay, involved: [], workloads: [], ...found }];
}

/**
 * An outage is critical if it is longer than failure detection plus the application's own failover. A shorter one is
 * a warning, unless it is that failover, which the application cannot avoid.
 */
function outageSeverity(impact: Impact): Severity | undefined {
  const { setup, figures } = impact;
  const downUs = figures.downSeconds * SECOND;
  const failoverUs = failoverTimeUs(impact);
  const detectionUs = detectionTimeUs(setup);
  if (downUs > detectionUs + failoverUs || (isChange(impact) && figures.untilRepair)) return "critical";
  if (failoverUs > 0 && (!isChange(impact) || downUs <= failoverUs)) return undefined;
  return downUs >= OUTAGE_MIN_US ? "warning" : undefined;
}

/** It is 0 for a target that has no other member to fail over to. In a change, no member is lost silently. */
function failoverTimeUs(impact: Impact): Micros {
  const { application } = impact.target;
  if (application === undefined) return 0;
  const {
    members,
    serves,
    election,
    shards,
    detectionUs,
    crashDetectionUs = detectionUs,
    promotionUs,
  } = application;
  const candidates = members.reduce(
    (sum, { role, replicas }) => sum + (ROLES[role].canLead ? replicas : 0),
    0,
  );
  const longest = (step: Variate): Micros => quantile(step, FAILOVER_QUANTILE);
  const hasFailover = candidates > (shards?.pods.length ?? 1) && (election !== "none" || serves === "quorum");
  const [leaderUs, followerUs] = isChange(impact)
    ? [longest(crashDetectionUs) + longest(promotionUs), 0]
    : [leaderLossUs(application, longest), removalUs(application, longest)];
  if (!hasFailover && followerUs === 0) return 0;
  const cacheUs = impact.setup.model.discovery?.dns.cacheUs ?? 0;
  return Math.max(hasFailover ? leaderUs : 0, followerUs) + cacheUs + FAILOVER_TO_CLIENTS_US;
}
