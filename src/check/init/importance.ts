/** Proposes an importance for each Service, from the same evidence that a check without settings uses. */
import type { Importance, ImportanceLevel } from "../../base/check/result.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { capitalised, subjectText } from "../../base/words.ts";
import { BadInput, type Warn } from "../../experiments/input/bad-input.ts";
import { Evidence } from "../../scenario/importance/evidence.ts";
import { statedFinder } from "../../scenario/importance/stated.ts";
import { describeCluster } from "../cluster.ts";
import { groupsOf } from "../groups.ts";
import { importanceInput } from "../importance/input.ts";
import { EVIDENCE_CLAUSES } from "../importance/text.ts";
import type { EnvironmentInput } from "../open-environments.ts";
import type { CheckInput } from "../types.ts";

export interface GuessedImportance {
  readonly of: string;
  readonly level: ImportanceLevel;
  /** A full sentence. */
  readonly reason: string;
  /** An entry would replace the annotation, so it is only a comment. */
  readonly isAnnotated?: true;
}

/** If environments disagree about a Service, the higher importance counts. */
export function guessImportance(environments: readonly EnvironmentInput[], warn: Warn): GuessedImportance[] {
  const all = environments.flatMap(({ name, input, hasWorkload }) => {
    try {
      return hasWorkload ? guessesFor(input) : [];
    } catch (error) {
      if (!(error instanceof BadInput)) throw error;
      warn(
        `warning: the Services of ${name} are not listed, because it cannot be simulated: ${error.lines[0]}`,
      );
      return [];
    }
  });
  const rank = ({ level, isAnnotated }: GuessedImportance): number =>
    (level === "critical" ? 0 : 2) + (isAnnotated ? 1 : 0);
  const byName = Map.groupBy(
    all.toSorted((a, b) => rank(a) - rank(b)),
    ({ of }) => of,
  );
  return sortTexts([...byName.keys()]).flatMap((name) => byName.get(name)?.[0] ?? []);
}

function guessesFor(input: CheckInput): GuessedImportance[] {
  const cluster = describeCluster(input, []);
  const { backends } = groupsOf(cluster.model);
  const importance = importanceInput(input.documents, cluster, backends);
  const evidence = new Evidence(importance);
  const statedFor = statedFinder([], importance.fields);
  const services = new Set(importance.requested);
  const ofServices = [...services].map((of): GuessedImportance => {
    const known = statedFor([of]) ?? statedFor(backends.get(of) ?? []) ?? evidence.ofService(of);
    if (known !== undefined) return guessOf(of, known);
    const [caller] = evidence.callersOf(of);
    const inside =
      caller === undefined ? "Its users are unknown, so it counts as critical." : neededText(caller);
    return {
      of,
      level: "critical",
      reason: evidence.isExposed(of) ? "It is exposed outside the cluster." : inside,
    };
  });
  // A workload whose Service gets no requests in the trials can still be needed.
  const ofWorkers = [...backends]
    .flatMap(([service, workloads]) => (services.has(service) ? [] : workloads))
    .filter((one) => !evidence.servicesOf(one).some((service) => services.has(service)))
    .map((of) => guessOf(of, statedFor([of]) ?? statedFor(evidence.servicesOf(of)) ?? evidence.ofWorker(of)))
    .filter(({ level }) => level === "critical");
  return [...ofServices, ...ofWorkers];
}

function guessOf(of: string, importance: Importance): GuessedImportance {
  if (importance.evidence === "stated")
    return { of, level: importance.level, reason: "An annotation says so.", isAnnotated: true };
  if (importance.evidence === "used") return { of, level: "critical", reason: neededText(importance.by) };
  return { of, level: "auxiliary", reason: `${capitalised(EVIDENCE_CLAUSES[importance.evidence])}.` };
}

function neededText(caller: string): string {
  return `${capitalised(subjectText(caller))} needs it.`;
}
