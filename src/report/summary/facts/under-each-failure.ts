/** Keeps the facts of failures that take turns apart: each is found in the runs of one failure, and names it. */
import { listText } from "../../../base/words.ts";
import { type Fact, type FactSources, SEVERITIES } from "./fact.ts";

type FactFinder = (sources: FactSources) => Fact[];

/**
 * Returns the facts of the failure that has the most severe one, and the findings of the other failures. Among equals,
 * the order is that of the recovery table.
 */
export function underEachFailure(find: FactFinder): FactFinder {
  return (sources) => {
    const { underFailures } = sources;
    if (underFailures === undefined) return find(sources);
    const groups = underFailures
      .map((own) => find(own).map((fact) => ({ fact, failure: own.input.failure ?? "" })))
      .sort((a, b) => topRank(a) - topRank(b));
    const [first = [], ...others] = groups;
    const findings = others.flat().filter(({ fact }) => fact.isFinding || fact.reason);
    const alike = Map.groupBy(groups.flat(), ({ fact }) => fact.sentences?.join(" "));
    const stated = new Set<string | undefined>();
    return [...first, ...findings.map(({ fact, failure }) => ({ fact: asFinding(fact), failure }))].flatMap(
      ({ fact, failure }) => {
        const text = fact.sentences?.join(" ");
        if (text !== undefined && stated.has(text)) return [];
        stated.add(text);
        const failures = new Set(alike.get(text)?.map((one) => one.failure));
        const names =
          failures.size === sources.input.separateFailures?.length ? "each failure" : listText([...failures]);
        return labelled(fact, failure, names);
      },
    );
  };
}

/** `names` are all the failures under which the sentences are the same. */
function labelled(fact: Fact, failure: string, names: string): Fact {
  const { sentences: [first, ...others] = [], number, highlight, namesFailure } = fact;
  return {
    ...fact,
    failure,
    ...(first !== undefined &&
      !namesFailure && { sentences: [`Under ${names}: ${first}`, ...others], startsWithName: false }),
    ...(number && { number: { ...number, notes: [`under ${failure}`, ...number.notes] } }),
    ...(highlight && { highlight: { ...highlight, title: `${highlight.title} under ${failure}` } }),
  };
}

function asFinding({ number: _number, highlight: _highlight, ...fact }: Fact): Fact {
  return { ...fact, severity: "detail" };
}

function topRank(facts: readonly { readonly fact: Fact }[]): number {
  return Math.min(SEVERITIES.length, ...facts.map(({ fact }) => SEVERITIES.indexOf(fact.severity)));
}
