/** The user's changes and their effect, as far as they fit on the first screen. */
import "./what-if.css";
import { capitalised } from "../../../base/words.ts";
import { changeText as amountText, meanText } from "../../../report/data/chart-text.ts";
import type { DifferenceData, DifferenceRow } from "../../../report/data/chart-types.ts";
import { OUTCOME_HEALTH } from "../../../report/ui/charts/marks.tsx";
import { HealthIcon } from "../../../report/ui/common/badge.tsx";
import { Prose } from "../../../report/ui/common/prose.tsx";
import { type Change, changeTexts, type RunEnd, secondsText } from "../changes.ts";
import type { WhatIf } from "../messages.ts";

export function ChangeList({
  changes,
  whatIf,
  run,
}: {
  readonly changes: readonly Change[];
  readonly whatIf?: WhatIf | undefined;
  readonly run?: RunEnd;
}) {
  const texts = changeTexts(changes, run);
  return (
    <p class="what-if-changes">
      <b>{texts.length === 1 ? "Your change:" : "Your changes:"}</b>{" "}
      <Prose text={`${texts.join(". Then ")}. ${whatIf ? divergenceText(whatIf) : ""}`.trim()} />
    </p>
  );
}

function divergenceText({ divergesAtSeconds }: WhatIf): string {
  return divergesAtSeconds === null
    ? "The replay shows no effect of the last change."
    : `Before and after are identical until ${secondsText(divergesAtSeconds)}.`;
}

const ROWS_SHOWN = 4;

/** The rows that changed most. They open the table that follows the screen. */
export function DifferenceSummary({ data }: { readonly data: DifferenceData }) {
  const runs = Math.max(...data.rows.map(({ after }) => after.runCount));
  return (
    <table class="what-if-summary">
      <caption>
        Effect of the change <span class="muted">{runs > 1 ? `means of ${runs} runs` : "in one run"}</span>
      </caption>
      <thead>
        <tr>
          <td />
          <th scope="col">{data.before}</th>
          <th scope="col">{data.after}</th>
          <th scope="col">Difference</th>
        </tr>
      </thead>
      <tbody>
        {data.rows.slice(0, ROWS_SHOWN).map((row) => {
          const health = OUTCOME_HEALTH[row.outcome];
          return (
            <tr key={row.label}>
              <th scope="row">{capitalised(row.label)}</th>
              <td>{meanText(row.before, row)}</td>
              <td>{meanText(row.after, row)}</td>
              <td data-health={health} title={row.outcomeText}>
                {row.difference && row.outcome !== "same" && <p>{amountText(row.difference.mean, row)}</p>}
                <small>
                  {health !== "unknown" && <HealthIcon health={health} />} {shortOutcome(row)}
                </small>
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function shortOutcome({ outcome }: DifferenceRow): string {
  return outcome === "same" ? "unchanged" : outcome;
}
