/** Prints a result, together with the alternatives of its study. */
import { useMemo, useState } from "preact/hooks";
import { Button } from "../../../report/ui/common/controls.js";
import { useIsPrinting } from "../../../report/ui/common/use-printing.js";
import { PrintedDocument } from "../../../report/ui/pages/printed.js";
import { alternativesOf } from "../dossier/alternatives.js";
import { AlternativeResults } from "../dossier/results.js";
import type { ViewProps } from "./app.js";
import { DossierDialog, type Study } from "./dossier-dialog.js";
import { type ExperimentView, filesOf } from "./session.js";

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
          results={results}
          engine={session.engine}
          onClose={() => setOpened(undefined)}
        />
      )}
    </>
  );
}

/** What the browser prints. */
export function PrintedResult({ view }: DossierProps) {
  const { report, command } = view.result;
  if (!useIsPrinting() || report.kind !== "run") return null;
  const study = studyOf(view);
  const alternatives = study.alternatives.map((alternative) => ({
    ...alternative,
    outcome: results.get(study, alternative.topic).outcome,
  }));
  // The commands of a study's parts are all run in its folder.
  const shownCommand =
    alternatives.length > 0
      ? command.replace(`./${study.path}`, () => study.path.replace(/^.*\//, ""))
      : command;
  return <PrintedDocument data={report} command={shownCommand} alternatives={alternatives} />;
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
