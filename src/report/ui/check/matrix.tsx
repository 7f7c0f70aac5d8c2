import { TRIAL_NOUNS } from "../../../base/check/result.ts";
import { capitalised, nameText } from "../../../base/words.ts";
import type { MatrixCell, MatrixRow, ServiceMatrix } from "../../data/check.ts";
import { HealthIcon } from "../common/badge.tsx";
import { Card } from "../common/page.tsx";
import { type Column, DataTable } from "../common/table.tsx";
import { SEVERITY_HEALTH } from "./badges.tsx";

type OnSelect = (findingId: string) => void;

export function Matrix({
  matrix,
  onSelect,
}: {
  readonly matrix: ServiceMatrix;
  readonly onSelect: OnSelect;
}) {
  const columns: Column<MatrixRow>[] = [
    { title: "Service", cell: ({ service }) => <b>{nameText(service)}</b> },
    ...matrix.kinds.map((kind, index) => ({
      title: capitalised(TRIAL_NOUNS[kind]),
      cell: ({ cells }: MatrixRow) => <Cell cell={cells[index] ?? null} onSelect={onSelect} />,
    })),
  ];
  return (
    <Card
      title="Services and failures"
      note="The worst finding for each kind of trial. A Service without a finding can still lose some requests until a failure is detected."
      class="check-matrix"
    >
      <DataTable label="Services and failures" columns={columns} rows={matrix.rows} />
    </Card>
  );
}

function Cell({ cell, onSelect }: { readonly cell: MatrixCell | null; readonly onSelect: OnSelect }) {
  if (cell === null) {
    return (
      <span class="check-cell" data-health="ok">
        <HealthIcon health="ok" />
        no finding
      </span>
    );
  }
  const health = SEVERITY_HEALTH[cell.severity];
  return (
    <button type="button" class="check-cell" data-health={health} onClick={() => onSelect(cell.findingId)}>
      <HealthIcon health={health} />
      <span class="visually-hidden">{cell.severity}: </span>
      {cell.text}
    </button>
  );
}
