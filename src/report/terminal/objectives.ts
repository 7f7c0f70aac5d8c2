/** Prints each objective with the value that was reached. */

import { alignedLeft, widestOf } from "../../base/text-width.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { countText } from "../../base/words.ts";
import type { Solution } from "../../remedies/improvements/types.ts";
import { objectiveResultCell } from "../summary/prose.ts";
import type { ObjectiveResult, Summary } from "../summary/types.ts";
import { growing, type Section } from "./screen.ts";
import { type Line, STATUS_STYLES, styledLines } from "./styles.ts";
import { wrapped } from "./wrap.ts";

/** The rank of each row, for {@link growing}. */
const RANKS = [0, 0.3, 0.3, 0.3, 2, 2, 3, 3, 6, 6];
const GAP = "  ";

export function objectiveSection(
  objectives: readonly ObjectiveResult[],
  width: number,
  showAll: boolean,
  fixed: Solution["reached"] = [],
): Section {
  if (fixed.length === 0 && objectives.length === 1 && objectives[0]?.isStated) return [];
  return growing(RANKS, objectives.length, showAll, (count) => {
    const [shown, hidden] = [objectives.slice(0, count), objectives.slice(count)];
    const full = tableLines(shown, fixed, width, ({ measured }) => measured);
    // The table of failures says where a value was reached, but nothing else says why a result is uncertain.
    const lines =
      showAll || full.length === count + 1
        ? full
        : tableLines(shown, fixed, width, (one) =>
            (one.status === "warn" || one.isUndecided) && !one.untested && !one.isSimplified && !one.atRisk
              ? one.measured
              : one.reached,
          );
    const results = [...new Set(hidden.map(objectiveResultCell))].join(" or ");
    const more =
      hidden.length === 0
        ? ""
        : `… and ${countText(hidden.length, "more objective")}: ${results} (--details)`;
    return [...lines, ...styledLines(wrapped(more, width), "dim")];
  });
}

/** One line for all met objectives, unless their margins say more. */
export function spareLines({ objectives, margins, rankings }: Summary, width: number): Line[] {
  if (margins || rankings.length > 0) return [];
  const texts = objectives.flatMap(({ spareSeconds, objective: { atMost = 0 } }) =>
    spareSeconds === undefined ? [] : `${secondsText(spareSeconds)} of ${secondsText(atMost)}`,
  );
  return texts.length === 0
    ? []
    : wrapped(`Time to spare: ${texts.join(", ")} (see --margins).`, width, "  ");
}

/** A cell that is too long continues on the next line. */
function tableLines(
  objectives: readonly ObjectiveResult[],
  fixed: Solution["reached"],
  width: number,
  reachedOf: (one: ObjectiveResult) => string,
): Line[] {
  const header = {
    label: "OBJECTIVE",
    reached: "REACHED",
    result: "RESULT",
    fixed: fixed.length > 0 ? "WITH FIXES" : "",
    style: "dim",
  } as const;
  const rows = [
    header,
    ...objectives.map((one) => ({
      label: one.label,
      reached: reachedOf(one),
      result: objectiveResultCell(one),
      fixed: fixed.find(({ objective }) => isDeepEqual(objective, one.objective))?.value ?? "",
      style: STATUS_STYLES[one.status],
    })),
  ];
  const longest = (column: "label" | "reached" | "result" | "fixed"): number =>
    widestOf(rows.map((row) => row[column]));
  const free =
    width - longest("result") - 2 * GAP.length - (fixed.length > 0 ? GAP.length + longest("fixed") : 0);
  const labelWidth = Math.min(longest("label"), Math.max(free - longest("reached"), Math.ceil(free / 2)));
  const reachedWidth = Math.min(longest("reached"), free - labelWidth);
  return rows.flatMap((row) => {
    const [labels, values] = [wrapped(row.label, labelWidth, "  "), wrapped(row.reached, reachedWidth)];
    return Array.from({ length: Math.max(labels.length, values.length) }, (_, line): Line => {
      const text =
        alignedLeft(labels[line] ?? "", labelWidth) +
        GAP +
        alignedLeft(values[line] ?? "", reachedWidth) +
        GAP;
      if (line > 0) return text.trimEnd();
      return [
        { text, style: row === header ? row.style : undefined },
        { text: row.result, style: row.style },
        ...(row.fixed === ""
          ? []
          : [
              {
                text: " ".repeat(longest("result") - row.result.length) + GAP + row.fixed,
                style: row === header ? row.style : undefined,
              },
            ]),
      ];
    });
  });
}
