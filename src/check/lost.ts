/**
 * Finds the Services and workloads that a baseline had checked, and that have since lost their pods or their
 * coverage. They have no findings, so a comparison of findings would take such a change for an improvement.
 */

import type { CheckResult } from "../base/check/result.ts";
import type { CheckReview, LostSubject } from "../base/check/review.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import type { Omission } from "../base/problem.ts";
import { omissionPlace } from "../base/problem.ts";
import { omissionsIn } from "../base/released-problems.ts";
import { nameText, subjectText } from "../base/words.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import type { Baseline, BaselineEnvironment } from "../scenario/check/baseline.ts";

export function lostSubjects(result: CheckResult, baseline: Baseline): LostSubject[] {
  const checked = new Set([...result.services, ...result.workloads]);
  const [workers, formerWorkers] = [new Set(result.workers), new Set(baseline.workers)];
  const serving = new Set(result.workloads.filter((one) => !workers.has(one)));
  const entries = Map.groupBy(result.unchecked, ({ subject }) => subject);
  const added = addedGaps(result, baseline);
  return [...baseline.services, ...baseline.workloads].flatMap((subject): LostSubject[] => {
    // No request was lost with a worker, so scaling it to zero does not fail the check.
    if (formerWorkers.has(subject)) return [];
    if (workers.has(subject)) return [{ subject, reason: "no checked Service selects it any more" }];
    if (checked.has(subject)) return [];
    const entry = entries.get(subject)?.find(({ type }) => type === "service" || type === "workload");
    if (entry !== undefined) return isLoss(entry, serving) ? [lossAt(entry, subject, entry.message)] : [];
    // A deletion is deliberate, unless the Service may only have moved to where it is not checked.
    if (parseSubject(subject).kind !== "service") return [];
    // A baseline names a Service's workloads only in its findings.
    const backends = baseline.findings.flatMap((one) => (one.subject === subject ? one.workloads : []));
    const orphan = [...workers].find(
      (one) => !formerWorkers.has(one) && (backends.includes(one) || nameText(one) === nameText(subject)),
    );
    if (orphan !== undefined)
      return [{ subject, reason: `it is no longer in the input, but ${subjectText(orphan)} still is` }];
    const namesake = added.find(
      (one) => one.type !== "source" && (backends.includes(one.subject) || isNamesake(one, subject)),
    );
    const gap = namesake ?? added.find(({ type }) => type === "source");
    if (gap === undefined) return [];
    const name = gap.kind === undefined ? gap.subject : `${gap.kind} ${nameText(gap.subject)}`;
    return [lossAt(gap, subject, `it is no longer in the input, and ${name} is not checked: ${gap.message}`)];
  });
}

/**
 * Returns the sources that are rendered less often than in the baseline, and named as not checked more often. They are
 * counted over all environments, because the name of an environment can depend on what is rendered.
 */
export function brokenSources(review: CheckReview, baseline: Baseline): LostSubject[] {
  return omissionsIn(review).flatMap((gap) => {
    if (gap.type !== "source" || !gap.affectsVerdict) return [];
    const isSource = ({ deployer, path }: BaselineEnvironment["sources"][number]): boolean =>
      deployer
        ? gap.subject === `${deployer.kind.toLowerCase()}/${deployer.name}`
        : gap.kind === undefined && gap.file === path;
    const countsIn = ({ environments = [] }: Pick<Baseline, "environments">) => ({
      rendered: environments.flatMap(({ sources }) =>
        sources.filter((one) => one.isRendered && isSource(one)),
      ).length,
      gaps: environments.flatMap(({ unchecked }) =>
        unchecked.filter(({ subject }) => subject === gap.subject),
      ).length,
    });
    const [before, now] = [countsIn(baseline), countsIn(review)];
    return now.rendered < before.rendered && now.gaps > before.gaps
      ? [lossAt(gap, gap.subject, gap.message)]
      : [];
  });
}

/** Nothing is known about a source that seatrial.yaml lacks, so a change must not add one. Throws {@link BadInput}. */
export function refuseUnlisted(
  unlisted: readonly Omission[],
  baseline: Baseline | undefined,
  strict = false,
): void {
  const known = new Set(baseline?.unchecked.map(({ subject }) => subject));
  // A stored baseline may be from another folder.
  const added =
    baseline?.commit === undefined
      ? baseline && addedGaps({ unchecked: unlisted }, baseline)
      : unlisted.filter(({ subject }) => !known.has(subject));
  const errors = (strict ? unlisted : (added ?? [])).map(
    ({ subject }) =>
      `${subject}: expected it under spec.sources in seatrial.yaml; to leave it out, list it with an environment that is not production`,
  );
  if (errors.length > 0) throw new BadInput(errors);
}

/** A Service keeps its name if its namespace is mistyped. */
function isNamesake({ type, subject }: Omission, service: string): boolean {
  return type === "service"
    ? parseSubject(subject).name === parseSubject(service).name
    : nameText(subject) === nameText(service);
}

/** A Service that cannot affect the verdict is still lost, unless its pods are checked through another Service. */
function isLoss({ type, affectsVerdict, backends = [] }: Omission, checked: ReadonlySet<string>): boolean {
  return affectsVerdict || (type === "service" && !backends.some((workload) => checked.has(workload)));
}

/** A baseline is often checked in another folder, so files are compared by their names alone. */
function addedGaps({ unchecked }: Pick<CheckResult, "unchecked">, baseline: Baseline): Omission[] {
  const keyOf = ({ subject, kind }: Baseline["unchecked"][number]): string =>
    kind === undefined ? (subject.split("/").findLast((part) => part !== "") ?? "") : subject;
  const before = Map.groupBy(baseline.unchecked, keyOf);
  const gaps = unchecked.filter(({ affectsVerdict }) => affectsVerdict);
  return [...Map.groupBy(gaps, keyOf)].flatMap(([key, now]) =>
    now.length > (before.get(key)?.length ?? 0) ? now : [],
  );
}

function lossAt(omission: Omission, subject: string, reason: string): LostSubject {
  return { subject, reason, ...omissionPlace(omission) };
}
