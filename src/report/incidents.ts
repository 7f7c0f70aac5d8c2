/** Describes the failures of a scenario in one sentence, from the failure rows of its runs. */

import type { ScenarioResults } from "../assessment/scenario-results.ts";
import type { FailureSubject } from "../base/failures/failure-kind.ts";
import { FAILURE_KINDS, type FailureKindName, hasTrait } from "../base/failures/failure-kinds.ts";
import { failureNameOf } from "../base/failures/occurrence-names.ts";
import { type TargetName, targetsOfScope } from "../base/failures/target-names.ts";
import { placeText, type TopologyTerms, termFor } from "../base/topology-terms.ts";
import { durationText } from "../base/units/duration-text.ts";
import { isDeepEqual } from "../base/units/plain-data.ts";
import type { Micros } from "../base/units/time.ts";
import { capitalised, countText, listText, subjectText } from "../base/words.ts";
import { at } from "./condition-sentences.ts";

/** One failure, as it occurred in the first run that had it. */
export interface Incident {
  readonly name: string;
  readonly kind: FailureKindName;
  /** The `scope` column of failures.csv: the names of the targets, separated by spaces. */
  readonly scope: string;
  readonly atUs: Micros;
  /** The time at which the failure ended, or null if it lasted until the end of the run. */
  readonly endedUs: Micros | null;
  /**
   * The time for which the repair is scheduled, which may be after the end of the run. It is undefined if no
   * repair is scheduled.
   */
  readonly repairDueUs?: Micros | undefined;
  readonly slow?: FailureSubject["slow"];
}

/** A step of a runbook that caused an outage. Its `scope` is the text of the step. */
export interface StepIncident extends Pick<Incident, "name" | "scope" | "atUs"> {
  readonly kind: "step";
}

/**
 * If there are more failures than this, and they differ in kind or time, the sentence lists only their names.
 */
const DESCRIBED_MAX = 2;

/** Returns each failure once, in order of time. */
export function incidentsOf({ runs }: Pick<ScenarioResults, "runs">): Incident[] {
  const incidents = new Map<string, Incident>();
  for (const run of runs) {
    for (const { failure, kind, scope, atUs, endedUs, repairDueUs, slow } of [
      ...run.failures,
      ...(run.unfelt ?? []),
    ]) {
      if (kind !== "step" && !incidents.has(failure))
        incidents.set(failure, {
          name: failure,
          kind,
          scope,
          atUs,
          endedUs,
          repairDueUs,
          ...(slow && { slow }),
        });
    }
  }
  return [...incidents.values()].sort((a, b) => a.atUs - b.atUs);
}

/** Returns the failures and the steps of a run that have these names, in order of time. */
export function incidentsNamed(
  run: ScenarioResults["runs"][number],
  names: readonly string[],
): (Incident | StepIncident)[] {
  return [...incidentsOf({ runs: [run] }), ...stepIncidentsOf({ runs: [run] })]
    .filter(({ name }) => names.includes(name))
    .sort((a, b) => a.atUs - b.atUs);
}

export function stepIncidentsOf({ runs }: Pick<ScenarioResults, "runs">): StepIncident[] {
  const rows = runs.flatMap(({ failures }) => failures.filter(({ kind }) => kind === "step"));
  return Array.from(Map.groupBy(rows, ({ failure }) => failure).values())
    .flatMap((own) => own.slice(0, 1))
    .map(({ failure, scope, atUs }): StepIncident => ({ name: failure, kind: "step", scope, atUs }))
    .sort((a, b) => a.atUs - b.atUs);
}

/** For example `Runbook "drill" began to drain node a at 5m.` Returns "" without steps. */
export function stepSentence([first, ...others]: readonly StepIncident[]): string {
  if (first === undefined) return "";
  const more =
    others.length === 0 ? "" : `, and ${countText(others.length, "later step")} caused an outage too`;
  return `${capitalised(stepClause(first))} at ${at(first.atUs)}${more}.`;
}

function stepClause({ name, scope }: StepIncident): string {
  return `runbook "${name.slice(0, name.lastIndexOf("/"))}" began to ${scope}`;
}

/** Returns one sentence that describes the failures, or "" if nothing failed. */
export function incidentSentence(incidents: readonly Incident[], terms?: TopologyTerms): string {
  const [first] = incidents;
  if (first === undefined) return "";
  const areAlike = incidents.every(
    (one) =>
      one.kind === first.kind &&
      one.atUs === first.atUs &&
      one.endedUs === first.endedUs &&
      one.repairDueUs === first.repairDueUs,
  );
  if (areAlike) return `${clauseOf(first, incidents, terms)}.`;
  if (incidents.length > DESCRIBED_MAX) {
    const names = new Set(incidents.map(({ name }) => failureNameOf(name)));
    return `${incidents.length} failures occurred (${listText([...names])}), the first at ${at(first.atUs)}.`;
  }
  return `${incidents.map((one) => clauseOf(one, [one], terms)).join("; ")}.`;
}

/**
 * Describes failures without their times, such as `zone a lost its power`, or without names, `a zone lost its power`.
 * Returns undefined if that takes more than two clauses.
 */
export function incidentClause(
  all: readonly (Incident | StepIncident)[],
  withNames: boolean,
  terms?: TopologyTerms,
): string | undefined {
  const incidents = all.flatMap((one) => (one.kind === "step" ? [] : one));
  const steps = new Set(all.flatMap((one) => (one.kind === "step" ? stepClause(one) : [])));
  const byKind = Map.groupBy(incidents, ({ kind }) => kind);
  const clauses = [...byKind].map(([kind, alike]) => {
    const targets = distinctTargets(alike, terms);
    const subject = subjectOf(targets);
    const text = withNames && targets.length <= 2 ? subject.text : unnamedText(targets);
    return targets.length === 0
      ? ""
      : FAILURE_KINDS[kind].summary({ ...subject, text, slow: sharedSlowdown(alike) });
  });
  clauses.push(...steps);
  const isDescribable = clauses.length > 0 && clauses.length <= DESCRIBED_MAX && !clauses.includes("");
  return isDescribable ? clauses.join(" and ") : undefined;
}

/** For example "a node", or "3 etcd members and a node". */
function unnamedText(targets: readonly NamedTarget[]): string {
  const parts = [...Map.groupBy(targets, ({ noun }) => noun)].map(([noun, alike]) => {
    if (noun === "")
      return listText(
        alike.map(({ name }) => name),
        2,
      );
    if (alike[0]?.kind === "podsOf")
      return `${noun} ${listText(
        alike.map(({ name }) => name),
        2,
      )}`;
    const bare = noun.replace(/^the /, "");
    return alike.length > 1 ? `${alike.length} ${bare}s` : `${/^[aeiou]/i.test(bare) ? "an" : "a"} ${bare}`;
  });
  return listText(parts);
}

/** Describes, in one clause, a group of failures that all have the same kind and times as `first`. */
function clauseOf(first: Incident, incidents: readonly Incident[], terms: TopologyTerms | undefined): string {
  const targets = distinctTargets(incidents, terms);
  // A failure can have no target. For example, the scope `nodeOf` (the node of a workload's pod) matches
  // nothing while the workload has no scheduled pod.
  if (targets.length === 0) return `failure ${first.name} found no node to affect at ${at(first.atUs)}`;
  const subject = subjectOf(targets);
  return `${FAILURE_KINDS[first.kind].summary({ ...subject, slow: sharedSlowdown(incidents) })} ${timeOf(first, subject)}`;
}

function sharedSlowdown([first, ...others]: readonly Incident[]): Incident["slow"] {
  return others.every(({ slow }) => isDeepEqual(slow, first?.slow)) ? first?.slow : undefined;
}

function distinctTargets(incidents: readonly Incident[], terms: TopologyTerms | undefined): NamedTarget[] {
  const all = incidents.flatMap(({ scope, kind }) =>
    namedTargets(targetsOfScope(scope)).map((target) =>
      // The summary of this kind speaks of the store's data, and not of its members.
      hasTrait(kind, "damagesData") ? { ...target, noun: "" } : target,
    ),
  );
  const targets = new Map(all.map((target) => [`${target.noun} ${target.name}`, target]));
  return [...targets.values()].map((target) => ({ ...target, noun: termFor(target.noun, terms) }));
}

/** For example `zone a` and `the link between a and b`. */
export function targetTexts(targets: readonly TargetName[], terms: TopologyTerms | undefined): string[] {
  return [...new Set(namedTargets(targets).map(({ noun, name }) => placeText(termFor(noun, terms), name)))];
}

interface NamedTarget {
  readonly kind: FailureSubject["kinds"][number];
  readonly noun: string;
  readonly name: string;
}

const NOUNS: Readonly<Record<Exclude<TargetName["kind"], "nodeOf">, string>> = {
  node: "node",
  rack: "rack",
  centre: "centre",
  site: "site",
  cluster: "cluster",
  controlPlane: "the control plane",
  link: "the link",
  etcdMember: "etcd member",
  apiServer: "API server",
  controllerManager: "kube-controller-manager",
  scheduler: "kube-scheduler",
  entryPoint: "entry point host",
  store: "the members of",
  containers: "the containers of",
  sandboxes: "the sandboxes of",
};

/** If both directions of a link are listed, both get the name "between A and B", so that the caller can merge them. */
function namedTargets(targets: readonly TargetName[]): NamedTarget[] {
  return targets.flatMap(({ kind, name, to }): NamedTarget | [] => {
    // A run replaces it with the node on which it finds the pod.
    if (kind === "nodeOf") return [];
    const noun = NOUNS[kind];
    if (kind === "containers" || kind === "sandboxes")
      return { kind: "podsOf", noun, name: subjectText(name) };
    if (kind === "store") return { kind, noun, name: subjectText(name) + (to ? ` in ${to}` : "") };
    if (kind === "controlPlane") return { kind, noun, name: `of ${placeText("cluster", name)}` };
    if (to === undefined) return { kind, noun, name };
    const isBothWays = targets.some((other) => other.name === to && other.to === name);
    return {
      kind,
      noun,
      name: isBothWays ? `between ${[name, to].sort().join(" and ")}` : `from ${name} to ${to}`,
    };
  });
}

/** For example "node a", "nodes a, b and c" or "node a and rack r". */
function subjectOf(targets: readonly NamedTarget[]): FailureSubject {
  const kinds = targets.map(({ kind }) => kind);
  const noun = targets[0]?.noun ?? "";
  const isPlural = targets.length > 1 || kinds.includes("podsOf") || kinds.includes("store");
  const sharesNoun = !noun.startsWith("the ") && targets.every((target) => target.noun === noun);
  // A name such as `zone-a` already says what it is.
  const prefix =
    noun === "" || targets.every(({ name }) => placeText(noun, name) === name)
      ? ""
      : `${noun}${isPlural ? "s" : ""} `;
  const text = sharesNoun
    ? prefix + listText(targets.map(({ name }) => name))
    : listText(targets.map((target) => placeText(target.noun, target.name)));
  return { text, isPlural, kinds };
}

function timeOf({ atUs, endedUs, repairDueUs, kind }: Incident, { kinds }: FailureSubject): string {
  const start = `at ${at(atUs)}`;
  if (hasTrait(kind, "expiresCertificates")) {
    const renewed =
      endedUs === null ? "not renewed in the run" : `renewed after ${durationText(endedUs - atUs)}`;
    return `${start}, ${renewed}`;
  }
  if (endedUs !== null) return `${start}, for ${durationText(endedUs - atUs)}`;
  if (repairDueUs !== undefined)
    return `${start}, for ${durationText(repairDueUs - atUs)}, beyond the end of the run`;
  // Leave out the word "permanently" if the failure needs no repair. That is true of maintenance, and of
  // killed containers and pod sandboxes, which the kubelet restarts. Damaged data is restored instead.
  const needsNoRepair =
    hasTrait(kind, "isMaintenance") ||
    hasTrait(kind, "damagesData") ||
    kinds.every((target) => target === "podsOf");
  return needsNoRepair ? start : `${start}, permanently`;
}
