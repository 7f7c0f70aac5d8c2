/** Shows and prints a result together with the alternatives of its study. The screen and the paper get the same values. */
import { useEffect, useMemo, useState } from "preact/hooks";
import type { RunReport } from "../../../report/data/run.ts";
import { type Alternative, hasFurtherVerdicts } from "../../../report/print/dossier.ts";
import { Button } from "../../../report/ui/common/controls.tsx";
import { useIsPrinting } from "../../../report/ui/common/use-printing.ts";
import { OverallVerdictCard } from "../../../report/ui/pages/overall-verdict.tsx";
import { PrintedDocument } from "../../../report/ui/pages/printed.tsx";
import { alternativesOf } from "../dossier/alternatives.ts";
import { AlternativeResults } from "../dossier/results.ts";
import type { ViewProps } from "./app.tsx";
import { DossierDialog, type Study } from "./dossier-dialog.tsx";
import { runOnPage } from "./page-advice.ts";
import { type ExperimentView, filesOf } from "./session.ts";

type DossierProps = ViewProps & { readonly view: ExperimentView };

/** The control and the document are in different parts of the page. */
const results = new AlternativeResults();

/** The one control for the top bar. */
export function PrintControl({ view, session }: DossierProps) {
  const study = useMemo(() => studyOf(view), [view]);
  // The dialog belongs to the result for which it was opened.
  const [opened, setOpened] = useState<ExperimentView["result"]>();
  return (
    <>
      <Button onClick={() => (study.alternatives.length === 0 ? print() : setOpened(view.result))}>
        Print
      </Button>
      {opened === view.result && (
        <DossierDialog
          study={study}
          verdict={<OverallResult view={view} />}
          results={results}
          engine={session.engine}
          onClose={() => setOpened(undefined)}
        />
      )}
    </>
  );
}

/** The verdict at the top of the dossier. It is shown once a further scenario has a part in it. */
export function OverallResult({ view }: Pick<DossierProps, "view">) {
  const { report } = view.result;
  const { alternatives } = useAlternatives(view);
  if (report.kind !== "run" || !hasFurtherVerdicts(alternatives)) return null;
  const base = runOnPage(report, view.generated !== undefined);
  return <OverallVerdictCard base={base} alternatives={alternatives} showsParts />;
}

/** What the browser prints. `report` is the one on the screen. */
export function PrintedResult({ view, report }: Pick<DossierProps, "view"> & { readonly report: RunReport }) {
  const { command } = view.result;
  const { study, alternatives } = useAlternatives(view);
  if (!useIsPrinting()) return null;
  // The commands of a study's parts are all run in its folder.
  const shownCommand =
    alternatives.length > 0
      ? command.replace(`./${study.path}`, () => study.path.replace(/^.*\//, ""))
      : command;
  return <PrintedDocument data={report} command={shownCommand} alternatives={alternatives} />;
}

function useAlternatives(view: ExperimentView): { study: Study; alternatives: Alternative[] } {
  const study = useMemo(() => studyOf(view), [view]);
  const [, setVersion] = useState(0);
  useEffect(() => results.subscribe(() => setVersion((version) => version + 1)), []);
  const alternatives = study.alternatives.map((alternative) => ({
    ...alternative,
    outcome: results.get(study, alternative.topic).outcome,
  }));
  return { study, alternatives };
}

function studyOf(view: ExperimentView): Study {
  const { report, folder } = view.result;
  const files = filesOf(view);
  return {
    path: folder.path,
    files,
    alternatives: report.kind === "run" ? alternativesOf(folder.path, files) : [],
  };
}
