/**
 * Turns the stored output of `seatrial check` into a baseline.
 *
 * The first releases tried neither workers, slow starts nor long-lived connections, and reported no partial failures outside
 * rollouts. Only they wrote no list of workers. The findings that they could not have had are not caused by the user's
 * change, so they count as known. For example, a worker with one replica does not fail a pipeline just because Seatrial was
 * updated.
 */
import type { Finding } from "../base/check/result.ts";
import { ruleOf } from "../check/rules/list.ts";
import { moreHarm, needsSlowStart, outcomeIn } from "../check/worsening.ts";
import type { Baseline, BaselineFinding, StoredCheck } from "../scenario/check/baseline.ts";

export function baselineOf(check: StoredCheck, origin: Pick<Baseline, "file" | "commit">): Baseline {
  const { findings, accepted = [], services = [], workloads = [], environments } = check;
  return {
    ...origin,
    findings: [...findings, ...accepted],
    services,
    workloads,
    ...completedLists(check),
    hasFewerTrials: check.workers === undefined,
    environments: environments?.map((environment) => ({ ...environment, ...completedLists(environment) })),
  };
}

/** The first releases listed only Services as unchecked, and gave them no `subject`. */
function completedLists({
  workers = [],
  unchecked = [],
}: Pick<StoredCheck, "workers" | "unchecked">): Pick<Baseline, "workers" | "unchecked"> {
  return { workers, unchecked: unchecked.map(({ subject = "", ...entry }) => ({ ...entry, subject })) };
}

/** Whether the baseline lacks the finding, or a part of it, only because of its release. `earlier` is what it has of it. */
export function wasUntriedIn(
  baseline: Baseline,
  finding: Finding,
  earlier: BaselineFinding | undefined,
): boolean {
  if (!baseline.hasFewerTrials) return false;
  if (baseline.services.includes(finding.subject) && neededLaterTrials(finding, earlier)) return true;
  return earlier === undefined && finding.isWorker === true && wasSkipped(finding.subject, baseline);
}

/** Whether a release with fewer trials would have reported no more than `earlier` for the same manifests. */
function neededLaterTrials(finding: Finding, earlier: BaselineFinding | undefined): boolean {
  if (ruleOf(finding).isCausedByClients) return true;
  // This rule is read from the manifests, and has figures only from a trial with a slow start.
  if (finding.rule === "budget-allows-all") return earlier !== undefined;
  if (needsSlowStart(finding) && (earlier !== undefined || finding.trial.kind === "drain")) return true;
  if (finding.rule !== "missing-readiness-probe" && finding.rule !== "missing-prestop") return false;
  const rollout = outcomeIn(finding, "rollout");
  if (rollout === undefined) return true;
  return earlier !== undefined && moreHarm(earlier.figures, rollout.figures) === undefined;
}

/** Whether the worker was there, but the release did not check it. The earliest ones wrote no list of workloads. */
function wasSkipped(worker: string, { workloads, unchecked }: Baseline): boolean {
  return workloads.length === 0 || unchecked.some(({ subject }) => subject === worker);
}
