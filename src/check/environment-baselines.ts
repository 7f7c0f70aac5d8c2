/**
 * Compares the environments of a repository with those of a baseline. Environments are renamed, added, split and
 * merged, and a chart can put workloads in another namespace. None of that makes a weakness new, so a workload that an
 * environment's own baseline lacks is compared with the most similar environment that had it.
 */

import type { CheckResult } from "../base/check/result.ts";
import type { CheckReview } from "../base/check/review.ts";
import { formatSubject, parseSubject } from "../base/metrics/subject.ts";
import { omissionsIn } from "../base/released-problems.ts";
import type { Baseline, BaselineEnvironment, BaselineFinding } from "../scenario/check/baseline.ts";
import { compareWithBaseline } from "./baseline.ts";
import { brokenSources } from "./lost.ts";

type Part = Omit<BaselineEnvironment, "name" | "sources">;

/** An environment of the baseline, and how similar it is to the present one with the name `to`. */
interface Donor extends Part {
  readonly from: string | undefined;
  readonly to: string;
  readonly isOwn: boolean;
  readonly isNamesake: boolean;
  readonly remains: boolean;
  /** The number of common workloads, and that of the findings which only one of the two has. */
  readonly common: number;
  readonly unlike: number;
}

/** Returns the baseline for each result. `names` are the environments that exist now, whether checked or not. */
export function baselinesFor(
  baseline: Baseline,
  results: ReadonlyMap<string, CheckResult>,
  names: readonly string[],
): Map<string, Baseline> {
  const donors = new Map([...results].map(([name, one]) => [name, donorsFor(baseline, name, one, names)]));
  // Renamed environments are paired one to one. Otherwise each could excuse a weakness with the same former one.
  const pairs: Donor[] = [];
  const unnamed = [...donors.values()].filter((all) => !all.some(({ isOwn }) => isOwn)).flat();
  for (const donor of unnamed.filter(({ remains, common }) => !remains && common > 0).sort(bySimilarity))
    if (!pairs.some(({ from, to }) => from === donor.from || to === donor.to)) pairs.push(donor);
  return new Map(
    [...results].map(([name, result]) => {
      const isPaired = pairs.some(({ to }) => to === name);
      const isOfAnother = (donor: Donor): boolean =>
        isPaired && !donor.isNamesake && pairs.some(({ from, to }) => from === donor.from && to !== name);
      const ranked = (donors.get(name) ?? [])
        .filter((donor) => !isOfAnother(donor))
        .sort(
          (a, b) =>
            Number(b.isOwn) - Number(a.isOwn) ||
            Number(a.remains) - Number(b.remains) ||
            Number(b.isNamesake) - Number(a.isNamesake) ||
            Number(pairs.includes(b)) - Number(pairs.includes(a)) ||
            bySimilarity(a, b),
        );
      return [name, { ...baseline, ...takenFrom(ranked, result) }];
    }),
  );
}

function bySimilarity(a: Donor, b: Donor): number {
  return Number(b.isNamesake) - Number(a.isNamesake) || b.common - a.common || a.unlike - b.unlike;
}

function donorsFor(baseline: Baseline, name: string, result: CheckResult, names: readonly string[]): Donor[] {
  const { environments = [{ ...baseline, name: undefined }] } = baseline;
  const isOnly = environments.length === 1 && names.length === 1;
  const own = environments.find((one) => isOnly || one.name === name);
  const present = subjectsOf(result);
  const ids = new Set(result.findings.map(({ id }) => id));
  return environments.flatMap((one) => {
    const remains = names.includes(one.name ?? "");
    // A workload that is promoted from one existing environment to another is new there.
    const isOther = "isProduction" in one && one.isProduction === false;
    if (own !== undefined && one !== own && (remains || isOther)) return [];
    // A new environment may be production, so the weakness of another stage does not excuse it.
    if (own === undefined && remains && isOther) return [];
    const part = inNamespacesOf(result, one);
    const workloads = [...part.workloads, ...part.unchecked.map(({ subject }) => subject)];
    return {
      ...part,
      from: one.name,
      to: name,
      isOwn: one === own,
      isNamesake: one.name !== undefined && (name.includes(one.name) || one.name.includes(name)),
      remains,
      common: workloads.filter((workload) => present.has(workload)).length,
      unlike: part.findings.reduce((sum, { id }) => sum + (ids.has(id) ? -1 : 1), ids.size),
    };
  });
}

/** Takes each Service and workload, with its findings, from the first donor that has it. */
function takenFrom(donors: readonly Donor[], result: CheckResult): Part {
  const checked = new Set([...result.services, ...result.workloads]);
  const present = subjectsOf(result);
  const taken = new Set<string>();
  const parts = donors.map((donor) => {
    const wanted = donor.remains ? checked : present;
    const isWanted = (subject: string) =>
      !taken.has(subject) && (wanted.has(subject) || subject === "cluster");
    const part = donor.isOwn ? donor : only(donor, isWanted);
    for (const subject of [...part.services, ...part.workloads, ...part.findings.map(ownerOf), "cluster"])
      taken.add(subject);
    const isBorrowed = donor.remains && !donor.isOwn;
    return { ...part, findings: part.findings.map((finding) => ({ ...finding, isBorrowed })) };
  });
  return { ...joined(parts), unchecked: donors[0]?.unchecked ?? [] };
}

/**
 * Adds what no environment has compared: the sources that no longer render, and what was in the former environments.
 * `isComplete` is false if the user has chosen some environments, so that the others are not gone.
 */
export function withFormerEnvironments(
  review: CheckReview,
  baseline: Baseline | undefined,
  isComplete: boolean,
): CheckReview {
  if (baseline === undefined || review.baseline === undefined) return review;
  const { environments = [{ ...baseline, name: undefined }] } = baseline;
  const result: CheckResult = { ...review, findings: [], unchecked: omissionsIn(review) };
  const present = subjectsOf(result);
  const former = environments
    .filter(({ name }) => isComplete && !review.environments?.some((one) => one.name === name))
    .filter((one) => !("isProduction" in one) || one.isProduction !== false)
    .map((one) =>
      only(inNamespacesOf(result, one), (subject) => subject !== "cluster" && !present.has(subject)),
    );
  const { changes } = compareWithBaseline(result, { ...baseline, ...joined(former) });
  const distinct = <Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] =>
    [...Map.groupBy(items, keyOf).values()].flatMap((alike) => alike.slice(0, 1));
  const lost = distinct(
    [...brokenSources(review, baseline), ...review.baseline.lost, ...changes.lost],
    ({ subject }) => subject,
  );
  const notRechecked = distinct([...review.baseline.notRechecked, ...changes.notRechecked], ({ id }) => id);
  return {
    ...review,
    passed: review.passed && (lost.length === 0 || review.failOn === "never"),
    baseline: { ...review.baseline, lost, notRechecked },
  };
}

/** Returns the paths of the sources that are all rendered now, but were not in the baseline. */
export function newlyRendered(
  now: readonly Pick<BaselineEnvironment, "sources">[],
  { environments = [] }: Baseline,
): string[] {
  const byPath = Map.groupBy(
    now.flatMap(({ sources }) => sources),
    ({ path }) => path,
  );
  const failed = environments.flatMap(({ sources }) =>
    sources.flatMap((one) => (one.isRendered ? [] : one.path)),
  );
  return failed.filter((path) => byPath.get(path)?.every(({ isRendered }) => isRendered));
}

function subjectsOf({ services, workloads, unchecked }: CheckResult): Set<string> {
  return new Set([...services, ...workloads, ...unchecked.map(({ subject }) => subject)]);
}

function ownerOf({ workloads: [workload], subject }: BaselineFinding): string {
  return workload ?? (parseSubject(subject).kind === "service" ? subject : "cluster");
}

function only(part: Part, isWanted: (subject: string) => boolean): Part {
  return {
    ...part,
    services: part.services.filter(isWanted),
    workloads: part.workloads.filter(isWanted),
    findings: part.findings.filter((finding) => isWanted(ownerOf(finding))),
  };
}

function joined(parts: readonly Part[]): Omit<Part, "unchecked"> {
  return {
    services: parts.flatMap(({ services }) => services),
    workloads: parts.flatMap(({ workloads }) => workloads),
    workers: parts.flatMap(({ workers }) => workers),
    findings: parts.flatMap(({ findings }) => findings),
  };
}

/** Renames each namespace that `result` no longer has to the one in which most of its workloads have reappeared. */
function inNamespacesOf(result: CheckResult, part: Part): Part {
  const namespaceOf = (subject: string) => parseSubject(subject).namespace;
  const within = (subject: string, namespace = "") => formatSubject({ ...parseSubject(subject), namespace });
  const current = new Set(
    [
      ...result.services,
      ...result.workloads,
      ...result.unchecked.flatMap(({ type, subject }) =>
        type === "service" || type === "workload" ? subject : [],
      ),
    ].map(namespaceOf),
  );
  const before = new Set(part.workloads);
  const added = Map.groupBy(
    result.workloads.filter((one) => !before.has(one)),
    (one) => within(one),
  );
  const moves = new Map(
    [...Map.groupBy(part.workloads, namespaceOf)].map(([namespace, workloads]) => {
      const namesakes = current.has(namespace)
        ? []
        : workloads.flatMap((one) => added.get(within(one)) ?? []);
      return [
        namespace,
        [...Map.groupBy(namesakes, namespaceOf)].sort(([, a], [, b]) => b.length - a.length)[0]?.[0],
      ];
    }),
  );
  // An id is a subject whose kind follows the rule.
  const moved = (subject: string): string => {
    const namespace = moves.get(namespaceOf(subject));
    return namespace === undefined ? subject : within(subject, namespace);
  };
  return {
    unchecked: part.unchecked,
    services: part.services.map(moved),
    workloads: part.workloads.map(moved),
    workers: part.workers.map(moved),
    findings: part.findings.map((one) => ({
      ...one,
      id: moved(one.id),
      subject: moved(one.subject),
      workloads: one.workloads.map(moved),
      affected: one.affected.map(moved),
    })),
  };
}
