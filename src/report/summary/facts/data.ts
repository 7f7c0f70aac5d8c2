/** The loss of acknowledged writes, if the scenario measures it. */
import type { RunValue } from "../../../base/metrics/replication.js";
import { capitalised, countText, nameText } from "../../../base/words.js";
import type { PolicyResults } from "../spread.js";
import { type Fact, type FactNumber, type FactSources, worstNumber } from "./fact.js";

export function dataFacts({ input, results }: FactSources): Fact[] {
  const subjects = results.subjects("writesLost");
  // The fact of a declared metric has its number, and outside a comparison also its sentence.
  const declared = (input.declaredMetrics ?? []).flatMap(({ metric, of }) =>
    metric === "writesLost" ? of : [],
  );
  const unstated = subjects.filter((of) => input.policies.length > 1 || !declared.includes(of));
  const lost = subjects.filter((of) => lossClauses(results, of).length > 0);
  // An application's data matters more than that of etcd, which comes first.
  const of = lost.findLast((one) => unstated.includes(one));
  if (of !== undefined) {
    const number = of === "etcd" || declared.includes(of) ? undefined : lossNumber(results, of);
    return [
      { severity: "problem", of, sentences: [lostWritesSentence(results, of)], isEssential: true, number },
    ];
  }
  if (lost.length > 0 || unstated.length === 0) return [];
  return [{ severity: "result", sentences: ["No acknowledged write was lost."], isEssential: true }];
}

export function lostWritesSentence(results: PolicyResults, of: string): string {
  const clauses = lossClauses(results, of);
  if (clauses.length > 0) return `${capitalised(clauses.join("; "))}.`;
  return `No acknowledged write${results.subjects("writesLost").length > 1 ? ` of ${nameText(of)}` : ""} was lost.`;
}

function lossClauses(results: PolicyResults, of: string): string[] {
  const values = results.values({ metric: "writesLost", of });
  const destroyed = values.filter(({ censored }) => censored);
  const behind = values.filter(({ censored, value }) => !censored && Math.round(value) > 0);
  const inRuns = (some: readonly RunValue[]): string =>
    results.inTheseRuns(some.map(({ replication }) => replication));
  const most = Math.round(behind.reduce((max, { value }) => Math.max(max, value), 0));
  const writes = `${behind.length > 1 ? "up to " : ""}${countText(most, "acknowledged write")}`;
  return [
    ...(destroyed.length > 0 ? [`no copy of ${nameText(of)} was left${inRuns(destroyed)}`] : []),
    ...(behind.length > 0 ? [`recovering ${nameText(of)} from a copy loses ${writes}${inRuns(behind)}`] : []),
  ];
}

function lossNumber(results: PolicyResults, of: string): FactNumber | undefined {
  const spread = results.spread({ metric: "writesLost", of });
  if (spread === null) return undefined;
  const number = worstNumber("Lost writes", spread, "writes");
  const total = spread.worst.censored && { text: "all", notes: ["no copy was left", ...number.notes] };
  return { ...number, ...total, subject: nameText(of), health: "down" };
}
