import { useState } from "preact/hooks";
import { placedTitle } from "../../check/production.ts";
import type { Hint } from "../../data/check.ts";
import { Card } from "../common/page.tsx";
import { FindingBadges, type ShownFinding } from "./badges.tsx";

/** A shorter list needs no filter. */
const UNFILTERED_MAX = 8;

interface FindingListProps {
  readonly findings: readonly ShownFinding[];
  readonly hints: readonly Hint[];
  readonly selectedId: string;
  readonly onSelect: (id: string) => void;
}

export function FindingList({ findings, hints, selectedId, onSelect }: FindingListProps) {
  const [query, setQuery] = useState("");
  const words = query.toLowerCase().split(/\s+/);
  const shown = findings.filter(({ severity, rule, title, affected, file, environments = [] }) => {
    const text = [severity, rule, title, file, ...affected, ...environments].join(" ").toLowerCase();
    return words.every((word) => text.includes(word));
  });
  const folded = query === "" ? hints : [];
  const foldedIds = new Set(folded.flatMap(({ findingIds }) => findingIds));
  const button = (finding: ShownFinding) => (
    <button
      key={finding.id}
      type="button"
      aria-current={finding.id === selectedId}
      onClick={() => onSelect(finding.id)}
    >
      <span class="check-badges">
        <FindingBadges finding={finding} />
        <span class="muted">{finding.rule}</span>
      </span>
      {placedTitle(finding)}
    </button>
  );
  return (
    <Card title="Findings" note="Ranked by harm to users." class="check-list">
      {findings.length > UNFILTERED_MAX && (
        <input
          type="search"
          aria-label="Filter the findings"
          placeholder="Filter by Service, rule, file or environment"
          value={query}
          onInput={({ currentTarget }) => setQuery(currentTarget.value)}
        />
      )}
      {shown.length === 0 && <p class="muted">No finding matches.</p>}
      <ol>
        {shown
          .filter(({ id }) => !foldedIds.has(id))
          .map((finding) => (
            <li key={finding.id}>{button(finding)}</li>
          ))}
        {folded.map(({ text, findingIds }) => (
          <li key={text}>
            <details>
              <summary>{text}</summary>
              {findings.filter(({ id }) => findingIds.includes(id)).map(button)}
            </details>
          </li>
        ))}
      </ol>
    </Card>
  );
}
