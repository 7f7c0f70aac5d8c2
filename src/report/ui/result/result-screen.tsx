/**
 * The result of a scenario with objectives or failures, in the report and on the web page. Its first screen has the verdict, the
 * table of services, the map and the cause. The map, the cause and the replay follow the selected cell.
 */
import "./result-screen.css";
import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import type { RunReport } from "../../data/run.ts";
import type { Brief } from "../../data/run-brief.ts";
import type { ShownRun } from "../../data/run-screen.ts";
import type { CellPosition, ServiceCell } from "../../data/service-table.ts";
import { Verdict } from "../verdict/verdict.tsx";
import { ObjectiveTable } from "./objective-table.tsx";
import { ResultCause } from "./result-cause.tsx";
import { type FoldContents, type FoldName, ResultFolds } from "./result-folds.tsx";
import { ResultMap } from "./result-map.tsx";
import { ServiceGrid } from "./service-table.tsx";
import { shownCourse } from "./shown-course.ts";

interface ResultScreenProps extends FoldContents {
  readonly data: RunReport;
  readonly brief: Brief;
  /** Set if the address asks for the replay, which then starts unfolded. Without `run`, it shows that of the verdict. */
  readonly replay?: { readonly run?: ShownRun | undefined } | undefined;
  /** Returns the function that gets a run of which `data` has no recording, if there is a way. */
  readonly loaderOf?: (cell: ServiceCell) => (() => void) | undefined;
  /** Set if the reader has just asked for the margins. */
  readonly revealsMargins?: boolean;
  /** They follow the cause, as the fixes do. */
  readonly children?: ComponentChildren;
}

/** More would push the table of services off the first screen. */
const OTHER_OBJECTIVES_SHOWN = 4;
/** Such a table leaves room for the cause beside the map. */
const SHORT_ROWS_MAX = 5;

export function ResultScreen({
  data,
  brief,
  replay,
  loaderOf,
  revealsMargins,
  children,
  ...contents
}: ResultScreenProps) {
  const { verdict, serviceTable: table, screen } = data;
  const opening = table?.opening ?? null;
  const [selected, setSelected] = useState(opening);
  const [chosenRun, setChosenRun] = useState(replay?.run);
  const [open, setOpen] = useState<readonly FoldName[]>([
    ...(replay ? (["replay"] as const) : []),
    ...(brief.margins ? (["margins"] as const) : []),
  ]);
  const row = selected ? table?.rows[selected.row] : undefined;
  const cell = (selected && row?.cells[selected.column]) ?? undefined;
  const run = useMemo(() => (cell ? runOfCell(cell, screen.runs) : screen.runs[0]), [cell, screen]);
  const isOfVerdict = selected?.row === opening?.row && selected?.column === opening?.column;

  const toggle = (name: FoldName, isOpen: boolean): void =>
    setOpen((names) => [...names.filter((one) => one !== name), ...(isOpen ? [name] : [])]);
  const reveal = (name: FoldName): void => {
    toggle(name, true);
    // The fold has its content only in the next frame.
    requestAnimationFrame(() => {
      const summary = document.querySelector<HTMLElement>(`#fold-${name} > summary`);
      summary?.focus({ preventScroll: true });
      summary?.scrollIntoView();
    });
  };
  useEffect(() => {
    if (revealsMargins && brief.margins) reveal("margins");
  }, []);
  const replayRun = (chosen: ShownRun | undefined): void => {
    setChosenRun(chosen);
    if (chosen === undefined || !open.includes("replay")) reveal("replay");
  };
  const select = (position: CellPosition): void => {
    setSelected(position);
    setChosenRun(undefined);
  };

  const others = (
    <ObjectiveTable
      label="Other objectives"
      objectives={brief.otherObjectives}
      limit={OTHER_OBJECTIVES_SHOWN}
    />
  );
  const areOthersFirst = brief.otherObjectives.some(({ status }) => status === "fail");
  const rowCount = (table?.rows.length ?? 0) + brief.otherObjectives.length;
  const hasTables = rowCount > 0;
  return (
    <div class="result">
      <Verdict {...verdict} detail={brief.detail} numbers={hasTables ? [] : verdict.numbers} assumptions={[]}>
        <Caveats caveats={brief.caveats} onOpen={() => reveal("assumptions")} />
      </Verdict>
      <div class="result-main" data-short={rowCount <= SHORT_ROWS_MAX}>
        {hasTables && (
          <section class="card result-table" aria-label="Services">
            {areOthersFirst && others}
            {table && <ServiceGrid table={table} selected={selected} onSelect={select} />}
            {!areOthersFirst && others}
          </section>
        )}
        {screen.runs.length > 0 && (
          <ResultMap
            run={run}
            cell={cell}
            isMissed={
              cell ? cell.state === "missed" || cell.state === "undecided" : verdict.status === "fail"
            }
            onReplay={run ? () => replayRun(undefined) : cell && loaderOf?.(cell)}
          />
        )}
        <ResultCause
          row={row}
          cell={cell}
          course={data.courses.find(({ failure }) => failure === cell?.failure)}
          explanation={isOfVerdict ? data.explanation : []}
        />
      </div>
      {children}
      <ResultFolds
        {...contents}
        {...{ data, brief, open }}
        run={chosenRun ?? run ?? screen.runs[0]}
        failure={cell?.failure}
        course={shownCourse(brief, row, cell)}
        onReplay={replayRun}
        onToggle={toggle}
      />
    </div>
  );
}

/** The run opens at the time that shows the cell's outage. */
function runOfCell({ replication, atSeconds }: ServiceCell, runs: readonly ShownRun[]): ShownRun | undefined {
  const run = runs.find(({ playback }) => playback.replication === replication);
  return run && { ...run, openingSeconds: atSeconds ?? run.openingSeconds };
}

interface CaveatsProps {
  readonly caveats: readonly string[];
  readonly onOpen: () => void;
}

/** One line, which ends where the window does. */
function Caveats({ caveats, onOpen }: CaveatsProps) {
  const text = caveats.join(" ");
  if (text === "") return null;
  return (
    <p class="result-caveats">
      <span title={text}>{text}</span>
      <button type="button" class="result-link no-print" onClick={onOpen}>
        See all
      </button>
    </p>
  );
}
