/** The slowest recovery of each workload, as a bar that is divided into its stages. */
import "./run-breakdown.css";
import { valueText } from "../../../base/metrics/metric-text.ts";
import { countText } from "../../../base/words.ts";
import type { Breakdown, RecoveryBar } from "../../data/run-breakdowns.ts";
import { Badge } from "../common/badge.tsx";
import { Details } from "../common/controls.tsx";
import { Card } from "../common/page.tsx";
import { DataTable } from "../common/table.tsx";

const TEXTS = {
  users: { title: "Recovery time by stage", goal: "its success rate was back", failed: "not recovered" },
  capacity: {
    title: "Time to full capacity by stage",
    goal: "its lost pods were replaced",
    failed: "replicas missing",
  },
} as const;

export function BreakdownCard({ kind, bars, omitted }: Breakdown) {
  const { title, goal } = TEXTS[kind];
  const longest = Math.max(...bars.map(({ slowest }) => slowest?.seconds ?? 0));
  const stages = bars.flatMap(({ workload, slowest }) =>
    (slowest?.stages ?? []).map((stage) => ({ ...stage, workload, replication: slowest?.replication })),
  );
  return (
    <Card title={title} note={`The slowest run of each workload, from the failure until ${goal}.`}>
      <div class="breakdown">
        {bars.map((bar, index) => (
          <Bar key={index} {...bar} kind={kind} longest={longest} />
        ))}
      </div>
      {omitted > 0 && (
        <p class="muted">
          Not shown: {countText(omitted, "more workload")}. The command line writes them to ledgers.csv.
        </p>
      )}
      {stages.length > 0 && (
        <div class="no-print">
          <Details summary="Show as a table">
            <DataTable
              label={title}
              rows={stages}
              columns={[
                { title: "Workload", cell: ({ workload }) => workload },
                { title: "Replication", cell: ({ replication }) => replication, numeric: true },
                { title: "Stage", cell: ({ until }) => `until ${until}` },
                { title: "Duration", cell: ({ seconds }) => valueText(seconds, "s"), numeric: true },
              ]}
            />
          </Details>
        </div>
      )}
    </Card>
  );
}

/** A stage is named below the bar if it takes at least this fraction of the recovery. */
const NAMED_FRACTION_MIN = 0.03;

function Bar(props: RecoveryBar & Pick<Breakdown, "kind"> & { readonly longest: number }) {
  const { workload, slowest, unrecoveredRuns, runs, kind, longest } = props;
  return (
    <div>
      <p class="breakdown-title">
        <b>{workload}</b>
        {slowest && <span>{valueText(slowest.seconds, "s")}</span>}
        {unrecoveredRuns > 0 && (
          <Badge health={kind === "users" ? "down" : "degraded"}>
            {TEXTS[kind].failed} at the end{runs > 1 && ` of ${unrecoveredRuns} of ${runs} runs`}
          </Badge>
        )}
      </p>
      {slowest && (
        <>
          <div class="breakdown-bar" style={{ "--fraction": slowest.seconds / longest }}>
            {slowest.stages.map(({ group, until, seconds }, index) => (
              <span
                key={index}
                data-stage={group}
                title={`${valueText(seconds, "s")} until ${until}`}
                style={{ "--fraction": seconds / slowest.seconds }}
              />
            ))}
          </div>
          <p class="breakdown-stages">
            {slowest.stages
              .filter(({ seconds }) => seconds >= NAMED_FRACTION_MIN * slowest.seconds)
              .map(({ group, label, seconds }, index) => (
                <span key={index} data-stage={group}>
                  {label} {valueText(seconds, "s")}
                </span>
              ))}
          </p>
        </>
      )}
    </div>
  );
}
