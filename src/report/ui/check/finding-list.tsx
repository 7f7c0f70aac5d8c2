import { useState } from "preact/hooks";
import { Card } from "../common/page.js";
import { FindingBadges, type ShownFinding } from "./badges.js";

/** A shorter list needs no filter. */
const UNFILTERED_MAX = 8;

interface FindingListProps {
  readonly findings: readonly ShownFinding[];
  readonly selectedId: string;
  readonly onSelect: (id: string) => void;
}

export function FindingList({ findings, selectedId, onSelect }: FindingListProps) {
  const [query, setQuery] = useState("");
  const words = query.toLowerCase().split(/\s+/);
  const shown = findings.filter(({ severity, rule, title, affected, file, environments = [] }) => {
    const text = [severity, rule, title, file, ...affected, ...environments].join(" ").toLowerCase();
    return words.every((word) => text.includes(word));
  });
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
        {shown.map((finding) => (
          <li key={finding.id}>
            <button
              type="button"
              aria-current={finding.id === selectedId}
              onClick={() => onSelect(finding.id)}
            >
              <span class="check-badges">
                <FindingBadges finding={finding} />
                <span class="muted">{finding.rule}</span>
              </span>
              {finding.title}
            </button>
          </li>
        ))}
      </ol>
    </Card>
  );
}
