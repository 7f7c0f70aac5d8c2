import type { Brief } from "../../data/run-brief.ts";
import { Badge, STATUS_HEALTH } from "../common/badge.tsx";
import { Prose } from "../common/prose.tsx";
import { DataTable } from "../common/table.tsx";

interface ObjectiveTableProps {
  readonly label: string;
  readonly objectives: Brief["objectives"];
  readonly limit: number;
}

export function ObjectiveTable({ label, objectives, limit }: ObjectiveTableProps) {
  if (objectives.length === 0) return null;
  return (
    <div class="result-objectives">
      <DataTable
        label={label}
        rows={objectives}
        limit={limit}
        columns={[
          {
            title: "Objective",
            cell: (one) => (
              <b>
                <Prose text={one.label} />
              </b>
            ),
          },
          { title: "Reached", cell: ({ reached }) => <Prose text={reached} /> },
          {
            title: "Result",
            cell: ({ status, result, spare }) => (
              <>
                <Badge health={STATUS_HEALTH[status]}>{result}</Badge>
                {spare && <span class="muted"> {spare}</span>}
              </>
            ),
          },
        ]}
      />
    </div>
  );
}
