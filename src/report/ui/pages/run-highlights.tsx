import "./run-highlights.css";
import type { Selection } from "../../playback/selection.ts";
import type { Highlight, HighlightRow } from "../../summary/facts/fact.ts";
import { HealthIcon } from "../common/badge.tsx";
import { Prose } from "../common/prose.tsx";

interface Selectable {
  readonly onSelect: (selection: Selection) => void;
}

export function Highlights({
  highlights,
  onSelect,
}: Selectable & { readonly highlights: readonly Highlight[] }) {
  return (
    <div class="highlights">
      {highlights.map(({ title, rows, sentences }) => (
        <div key={title}>
          <h2>{title}</h2>
          {rows.map((row, index) => (
            <Row key={index} {...row} onSelect={onSelect} />
          ))}
          {sentences.map((sentence) => (
            <p key={sentence} class={rows.length > 0 ? "muted" : undefined}>
              <Prose text={sentence} />
            </p>
          ))}
        </div>
      ))}
    </div>
  );
}

function Row({
  label,
  note,
  value,
  health,
  fraction,
  stage,
  selection,
  onSelect,
}: HighlightRow & Selectable) {
  return (
    <div class="highlights-row" data-bar={fraction !== undefined}>
      <span class="highlights-label">
        {health && <HealthIcon health={health} />}
        {selection ? (
          <button type="button" class="clipped-start" title={label} onClick={() => onSelect(selection)}>
            <bdi>{label}</bdi>
          </button>
        ) : (
          label
        )}
      </span>
      {fraction !== undefined && (
        <span class="highlights-bar" data-stage={stage} style={{ "--fraction": fraction }} />
      )}
      <span class="highlights-value">{value}</span>
      {note && <span class="highlights-note muted">{note}</span>}
    </div>
  );
}
