/** The map beside the table: one moment of the run behind the selected cell. */
import { secondsText } from "../../../base/units/duration-text.ts";
import type { ShownRun } from "../../data/run-screen.ts";
import type { ServiceCell } from "../../data/service-table.ts";
import { Button } from "../common/controls.tsx";
import { Prose } from "../common/prose.tsx";
import { Topology } from "../topology/topology.tsx";

interface ResultMapProps {
  /** It is undefined if the report has no recording of the cell's run. */
  readonly run: ShownRun | undefined;
  readonly cell: ServiceCell | undefined;
  /** Whether the run misses an objective. Otherwise what has failed is not red. */
  readonly isMissed: boolean;
  readonly onReplay: (() => void) | undefined;
}

export function ResultMap({ run, cell, isMissed, onReplay }: ResultMapProps) {
  const name = cell?.run ? `${cell.run}: ${cell.failure}` : (cell?.failure ?? run?.label);
  return (
    <section class="card result-map" aria-label="Deciding run">
      <div class="card-head">
        <div>
          <h2>{name}</h2>
          <p class="muted">
            <Prose text={[cell?.incident, run && momentText(run)].filter(Boolean).join(" ")} />
          </p>
        </div>
        {onReplay && (
          <div class="card-actions no-print">
            <Button onClick={onReplay}>Replay</Button>
          </div>
        )}
      </div>
      {run ? (
        // biome-ignore lint/a11y: the click only enlarges the button above, which the keyboard reaches.
        <div class="result-picture" data-calm={!isMissed} onClick={onReplay}>
          <div inert>
            <Topology
              key={isMissed}
              isCompact
              playback={run.playback}
              seconds={run.openingSeconds}
              selection={undefined}
              onSelect={() => {}}
            />
          </div>
        </div>
      ) : (
        <p class="topology-empty muted">
          {cell?.run ? "This report has no recording of that run." : "No run has a value for this."}
        </p>
      )}
    </section>
  );
}

function momentText({ playback, openingSeconds }: ShownRun): string {
  return `The map shows ${secondsText(Math.round(Math.min(openingSeconds, playback.endSeconds)))}.`;
}
