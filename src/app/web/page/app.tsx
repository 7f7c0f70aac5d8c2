/** The page's frame: the top bar, the view for the current address, the dialogs, and the examples below them. */
import "./app.css";
import { useEffect, useRef, useState } from "preact/hooks";
import { displayed } from "../../../base/display-names.ts";
import { showDisplayNames } from "../../../report/ui/common/display-names.ts";
import { Card, Page } from "../../../report/ui/common/page.tsx";
import { CheckView as Findings } from "../../../report/ui/pages/check.tsx";
import { AssumptionsControl } from "../../../report/ui/verdict/verdict.tsx";
import { formatAddress, HOME } from "./address.ts";
import { CheckView } from "./check-view.tsx";
import { Dialogs, type OpenDialog } from "./dialogs.tsx";
import { DropZone } from "./drop-zone.tsx";
import { ExperimentView } from "./experiment-view.tsx";
import { Failure } from "./failure.tsx";
import type { FilePosition } from "./files-dialog.tsx";
import { Gallery } from "./gallery.tsx";
import type { Reading } from "./input-files.ts";
import { addressOfLayouts, type Navigation, navigationOf, openExperiment, titleOf } from "./navigation.ts";
import { openingOf } from "./open-files.ts";
import { ProgressCard } from "./progress-card.tsx";
import { type Session, trialOf } from "./session.ts";
import { StepBar } from "./step-bar.tsx";
import { Losses, StepView } from "./step-view.tsx";
import { PlainActions, StudyActions } from "./top-bar.tsx";
import { type Cursor, useAddress, writeCursor } from "./use-address.ts";
import { useDroppedFiles } from "./use-dropped-files.ts";
import { type Steps, useSteps } from "./use-steps.ts";
import { type Shown, useView } from "./use-view.ts";
import { ViewChoices } from "./view-choices.tsx";

export function App({ session }: { readonly session: Session }) {
  const [location, tab] = useAddress(session);
  const { work, followsEdit } = location;
  const { address } = work;
  const { shown, progress } = useView(session, location);
  const steps = useSteps(session, location, tab);
  const [dialog, setDialog] = useState<OpenDialog>();
  const content = useRef<HTMLDivElement>(null);
  /** The view writes the selected time here. It changes with every frame, so it is not state. */
  const cursor = useRef<Cursor>(HOME);
  const navigation = shown && navigationOf(session, shown, cursor, tab, work);
  const { onFiles, onChosen, onNewStudy } = openingOf(session, tab, work, setDialog);
  const view = shown?.view;
  showDisplayNames(view?.kind === "experiment" ? view.result.report.displayNames : undefined);
  const editable = view?.kind === "step" && steps ? { ...view, files: steps.sources } : view;
  const onEdit = (position?: FilePosition): void =>
    editable && setDialog({ kind: "files", of: editable, position });
  const assumptionsControl = view && view.kind !== "failed" && (
    <button
      type="button"
      class="link no-print"
      onClick={() => setDialog({ kind: "files", of: trialOf(view)?.check ?? view })}
    >
      Edit assumptions
    </button>
  );
  const isEmptyStudy = steps?.study.step === "services" && steps.sources.length === 0;
  const isOver = useDroppedFiles(onFiles, steps === undefined || isEmptyStudy);
  const title = shown && titleOf(shown.view);
  useEffect(() => setDialog(undefined), [location]);
  const visible = progress?.findings ? address : shown?.address;
  const experiment =
    visible && formatAddress({ ...visible, run: null, seconds: null, zoom: null, select: "" });
  // Another run of the same experiment keeps the map in view, and the arrival of the fixes keeps the findings in view.
  useEffect(() => {
    if (progress?.findings || (shown !== undefined && shown.key > 1)) scrollTo(0, 0);
  }, [experiment]);
  // A navigation would start the check again, so a replay waits until the fixes have been tried.
  const [queuedReplay, setQueuedReplay] = useState<string>();
  useEffect(() => setQueuedReplay(undefined), [location]);
  useEffect(() => {
    if (queuedReplay !== undefined && view?.kind === "check") navigation?.open({ finding: queuedReplay });
  }, [shown]);
  useEffect(() => {
    document.title = title ? `${displayed(title)} – Seatrial` : "Seatrial";
    if (shown === undefined || shown.key === 1) return;
    // The control that the user pressed was removed with the previous view, or it has opened this step.
    if (document.activeElement?.matches("body, .step-bar *")) content.current?.focus({ preventScroll: true });
  }, [shown, title]);
  const origin = view?.kind === "experiment" ? view.origin : undefined;
  const gallery = (
    <Gallery themes={session.themes} current={origin?.kind === "example" ? origin.example.name : undefined} />
  );
  const progressCard = progress && (
    <ProgressCard
      progress={queuedReplay ? { ...progress, text: `${progress.text} before the replay` } : progress}
      onStop={() =>
        // The result from which a search was started still holds.
        address.search !== null && view?.kind === "experiment" && shown
          ? tab.continue(work, shown.address)
          : session.stop()
      }
    />
  );
  const input = session.inputs.get(address.files);
  // Whether the files are a study is known only after they were read.
  const isReading = shown === undefined && input !== undefined && !input.found && !input.tables;
  const isPaused = progress !== undefined || dialog !== undefined;
  const page = shown && navigation && { session, shown, navigation, isPaused, followsEdit, onEdit, onFiles };
  const unsaved = tab.unsaved();
  const onReturn = unsaved && (() => tab.continue(unsaved, unsaved.address));
  const bar = {
    page,
    hasScenarios: session.scenariosOf(address).length > 0,
    onDialog: setDialog,
    onNewStudy,
  };
  return (
    <Page
      name={title}
      controls={steps ? <StepBar steps={steps} /> : page && <ViewChoices {...page} hideLabel />}
      actions={
        steps ? (
          <StudyActions {...bar} {...{ session, work, steps }} />
        ) : (
          <PlainActions {...bar} onReturn={onReturn} />
        )
      }
    >
      {page && !progress?.findings && (
        <div class="view" key={page.shown.key} ref={content} tabIndex={-1} inert={progress !== undefined}>
          <AssumptionsControl.Provider value={assumptionsControl}>
            {steps && view?.kind !== "step" && <Losses steps={steps} />}
            <ShownView page={page} steps={steps} />
          </AssumptionsControl.Provider>
        </div>
      )}
      {progress?.findings && (
        <div class="view early-findings">
          {progressCard}
          <Findings
            data={progress.findings}
            onSelect={(select) => writeCursor({ select })}
            onReplay={({ id }) => setQueuedReplay(id)}
          />
        </div>
      )}
      {shown === undefined && !progress?.findings && (
        <section class="card intro" data-in-study={steps !== undefined}>
          {steps ? (
            <h1>{steps.study.step === "result" ? "Running the study" : `Opening the ${steps.study.step}`}</h1>
          ) : isReading ? (
            <h1>Reading your files</h1>
          ) : (
            <>
              <h1>What breaks when a node, a link or a zone fails?</h1>
              <p class="muted">
                Seatrial simulates a Kubernetes cluster in your browser, and shows for how long requests fail
                and why.
              </p>
            </>
          )}
          {progressCard}
        </section>
      )}
      {steps === undefined && !isReading && (
        <div class="view no-print">
          <DropZone onFiles={onFiles} />
          <Card title="Examples" note="Each one runs in your browser, and you can change it.">
            {gallery}
          </Card>
        </div>
      )}
      {shown && !progress?.findings && progressCard}
      {isOver && <div class="drop-overlay">Drop your files or folder</div>}
      {dialog && (
        <Dialogs
          key={dialog.kind}
          {...{ dialog, session, page, gallery, onFiles, onChosen }}
          onCompare={(layouts) =>
            openExperiment(
              session,
              tab,
              work,
              addressOfLayouts(layouts, address, steps?.study.recipe !== undefined),
            )
          }
          onClose={() => setDialog(undefined)}
        />
      )}
    </Page>
  );
}

export interface ViewProps {
  readonly session: Session;
  readonly shown: Shown;
  readonly navigation: Navigation;
  /** True while the view is covered, so that its time must not move. */
  readonly isPaused: boolean;
  /** Whether an edit of a study has led to this view. */
  readonly followsEdit: boolean;
  readonly onEdit: (position?: FilePosition) => void;
  readonly onFiles: (reading: Reading) => void;
}

function ShownView({ page: props, steps }: { readonly page: ViewProps; readonly steps: Steps | undefined }) {
  const { view, findings } = props.shown;
  switch (view.kind) {
    case "experiment":
      return <ExperimentView {...props} view={view} />;
    case "check":
      return <CheckView {...props} view={view} />;
    case "step":
      return steps ? (
        <StepView view={view} steps={steps} engine={props.session.formEngine} onFiles={props.onFiles} />
      ) : null;
    case "failed":
      return (
        <>
          <Failure {...props} view={view} />
          {findings && (
            <Findings data={findings} onReplay={({ id }) => props.navigation.open({ finding: id })} />
          )}
        </>
      );
  }
}
