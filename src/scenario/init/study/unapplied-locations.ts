/** Says which rows a study spreads over all centres, although the table may restrict them. */
import { listText } from "../../../base/words.ts";
import type { Guess } from "../part.ts";
import { cellText } from "../table/cells.ts";
import type { UnappliedLocation } from "../table/locations.ts";
import type { TableService } from "../table/table.ts";
import { centresOf, type Site } from "./sites.ts";

/** A cell that names nothing known is stated beside the verdict. One that names a centre or a site prevents a PASS. */
export function unappliedLocations(table: readonly TableService[], sites: readonly Site[]): Guess[] {
  const guessOf = (
    reason: UnappliedLocation["reason"],
    because: string,
    rest: Omit<Guess, "text">,
  ): Guess[] => {
    const cells = table.flatMap(({ name, unappliedLocations }) =>
      unappliedLocations.filter((cell) => cell.reason === reason).map((cell) => cellText(cell, name)),
    );
    const text = `the study ignores ${listText(cells)}, because ${because}`;
    return cells.length === 0 ? [] : [{ text, field: "workload.manifests", ...rest }];
  };
  const advice = `write "all", or only sites and centres (${centresOf(sites).join(", ")}), and run init again`;
  return [
    ...guessOf("store", "init spreads every store over all centres", {
      advice:
        "the study cannot pass until you give the StatefulSet a node affinity, adapt its primaryIn and the runbooks, and delete this assumption",
      unexplained: true,
    }),
    ...guessOf("unclear", "it is unclear which centres are meant", {
      advice: `the study cannot pass until you ${advice}`,
      unexplained: true,
    }),
    ...guessOf("unread", 'only a column such as "Runs in" restricts a row', {
      advice: `the study cannot pass until you fill in that column: ${advice}`,
      unexplained: true,
    }),
    ...guessOf("unknown", "no centre or site has such a name", { advice, decidesResult: true }),
  ];
}
