/** Explains the selected cell. */
import { capitalised } from "../../../base/words.ts";
import type { ServiceCell, ServiceTableRow } from "../../data/service-table.ts";
import { Prose } from "../common/prose.tsx";
import { ExplanationParts } from "../pages/recovery.tsx";
import { causeParts, type Explained } from "./cause-parts.ts";
import { resultText, rowTitle } from "./cell-looks.ts";

interface ResultCauseProps extends Explained {
  readonly row: ServiceTableRow | undefined;
  readonly cell: ServiceCell | undefined;
}

export function ResultCause(props: ResultCauseProps) {
  const { row, cell } = props;
  const parts = causeParts(props);
  if (cell === undefined && parts.length === 0) return null;
  return (
    <section class="card result-cause" aria-label="Cause and next step" aria-live="polite">
      {row && cell && (
        <p>
          <b>
            <Prose text={`${rowTitle(row)} under ${cell.failure}: ${cell.text}.`} />
          </b>{" "}
          <span class="muted">
            <Prose text={`${capitalised(resultText(cell))}${cell.note && `: ${cell.note}`}.`} />
          </span>
        </p>
      )}
      <ExplanationParts explanation={parts} />
    </section>
  );
}
