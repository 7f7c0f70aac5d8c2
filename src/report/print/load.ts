/** Says whether the survivors of a lost centre, site or cluster carry the load: their cores against the work. */
import { amountText } from "../../base/metrics/metric-text.ts";
import { listText, nameText } from "../../base/words.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import {
  capacitySentences,
  holdsAll,
  isTemporary,
  lacksCapacity,
  notCarriedText,
  unseenPending,
  useText,
} from "../survivor-text.ts";

export type LoadRow = readonly [
  failures: string,
  work: string,
  left: string,
  requested: string,
  answer: string,
];

/** Failures with the same figures share a row. */
export function loadRows(failures: readonly FailureOutcome[]): LoadRow[] {
  const losses = failures.filter(({ carriedLoad }) => carriedLoad !== undefined);
  const rows = losses.map((outcome) => {
    const { requested, available } = outcome.carriedLoad?.cores ?? {};
    const cores = [outcome.survivors?.workCores, available, requested] as const;
    const answer = [answerOf(outcome), ...(isShort(outcome) ? capacitySentences(outcome) : [])].join(" ");
    return {
      outcome,
      cells: [coresText(cores[0]), coresText(cores[1]), coresText(cores[2]), answer] as const,
    };
  });
  return [...Map.groupBy(rows, ({ cells }) => cells.join()).values()].flatMap((same) =>
    same
      .slice(0, 1)
      .map(({ cells }): LoadRow => [listText(same.map(({ outcome }) => outcome.failure)), ...cells]),
  );
}

function isShort(outcome: FailureOutcome): boolean {
  const { carriedLoad } = outcome;
  return lacksCapacity(carriedLoad) || carriedLoad?.served !== undefined || unseenPending(outcome).length > 0;
}

function answerOf(outcome: FailureOutcome): string {
  const { load, withoutLoad, peak } = outcome.survivors ?? {};
  const refusal = notCarriedText(outcome);
  if (load && refusal) return `${isTemporary(load) ? "Not at first" : "No"}, ${refusal}.`;
  if (outcome.rows.some(({ rto }) => rto !== null && rto.course !== "recovers"))
    return "No, requests keep failing.";
  if (load?.kind === "notRecovered") return "Unknown, because requests failed before the failure.";
  if (load === undefined) return "Unknown, because the use of the CPU is not given.";
  if (withoutLoad)
    return `Unknown, because the use of the CPU is not given for ${listText(withoutLoad.map(nameText), 2)}.`;
  if (peak === "untried" && !outcome.missed.includes("rto"))
    return "Unknown, because the peak of the traffic was not tried. They do at the simulated time.";
  const limits = [
    lacksCapacity(outcome.carriedLoad) && "with fewer pods",
    outcome.atRisk ? "in a new cluster" : !holdsAll(outcome) && "in the simulated runs",
    peak === "tried" && "at the peak of the traffic",
  ].filter(Boolean);
  const answer = outcome.missed.includes("rto")
    ? "Only after the RTO objective"
    : ["Yes", ...(limits.length > 0 ? [limits.join(" ")] : [])].join(", ");
  const use = useText(outcome);
  return `${answer}${use && `; ${use}`}.`;
}

function coresText(cores: number | undefined): string {
  return cores === undefined ? "unknown" : amountText(Number(cores.toFixed(cores < 100 ? 1 : 0)), "");
}
