/** The page's frame: the top bar, the view for the current address, the dialogs, and the examples below them. */
import "./app.css";
import { useEffect, useRef, useState } from "preact/hooks";
import { displayed } from "../../../base/display-names.js";
import { listText } from "../../../base/words.js";
import type { TextFile } from "../../../kube/read/texts.js";
import { CopyButton } from "../../../report/ui/common/code.js";
import { Button } from "../../../report/ui/common/controls.js";
import { showDisplayNames } from "../../../report/ui/common/display-names.js";
import { Card, Page } from "../../../report/ui/common/page.js";
import { CheckView as Findings } from "../../../report/ui/pages/check.js";
import { AssumptionsControl } from "../../../report/ui/verdict/verdict.js";
import type { Progress, TableReadings } from "../messages.js";
import { formatAddress, HOME } from "./address.js";
import { CheckView } from "./check-view.js";
import { Dialog } from "./dialog.js";
import { DropZone, PasteBox } from "./drop-zone.js";
import { editableOf } from "./editable.js";
import { ExperimentView } from "./experiment-view.js";
import { type FilePosition, FilesDialog } from "./files-dialog.js";
import { Gallery } from "./gallery.js";
import { type Reading, RejectedFiles } from "./input-files.js";
import { LayoutsDialog } from "./layouts-dialog.js";
import { addressOfFiles, addressOfLayouts, type Navigation, navigationOf, titleOf } from "./navigation.js";
import { Problems } from "./problems.js";
import { type FailedView, filesOf, type Session, trialOf, type View } from "./session.js";
import { SettingsDialog } from "./settings-dialog.js";
import { SitesForm } from "./sites-form.js";
import { TableDialog, withReadings } from "./table-dialog.js";
import { type Cursor, useAddress, writeCursor } from "./use-address.js";
import { useDroppedFiles } from "./use-dropped-files.js";
import { type Shown, useView } from "./use-view.js";
import { ValuesDialog } from "./values-dialog.js";
import { ViewChoices } from "./view-choices.js";

type OpenDialog =
  | { readonly kind: "examples" | "settings" | "layouts" | "sites" | "values" }
  | { readonly kind: "open"; readonly error?: string }
  | { readonly kind: "table"; readonly files: readonly TextFile[]; readonly tables: readonly TableReadings[] }
  | { readonly kind: "files"; readonly of: View; readonly position?: FilePosition | undefined };

export function App({ session }: { readonly session: Session }) {
  const [location, navigate] = useAddress();
  const { shown, progress } = useView(session, location);
  const [dialog, setDialog] = useState<OpenDialog>();
  const content = useRef<HTMLDivElement>(null);
  /** The view writes the selected time here. It changes with every frame, so it is not state. */
  const cursor = useRef<Cursor>(HOME);
  const navigation = shown && navigationOf(session, shown, cursor, navigate);
  const openFiles = (files: readonly TextFile[]): void =>
    navigate(addressOfFiles(session.addFiles(files), location.address));
  const onFiles = (reading: Reading): void => {
    reading
      .then(async (files) => {
        const tables = await session.readTables(files);
        if (tables.some(({ needsChoice }) => needsChoice)) setDialog({ kind: "table", files, tables });
        else openFiles(withReadings(files, tables));
      })
      .catch((error: unknown) => setDialog({ kind: "open", error: rejectionText(error) }));
  };
  const view = shown?.view;
  showDisplayNames(view?.kind === "experiment" ? view.result.report.displayNames : undefined);
  const onEdit = (position?: FilePosition): void => view && setDialog({ kind: "files", of: view, position });
  const assumptionsControl = view && view.kind !== "failed" && (
    <button
      type="button"
      class="link no-print"
      onClick={() => setDialog({ kind: "files", of: trialOf(view)?.check ?? view })}
    >
      Edit assumptions
    </button>
  );
  const isOver = useDroppedFiles(onFiles);
  const title = shown && titleOf(shown.view);
  useEffect(() => setDialog(undefined), [location]);
  const visible = progress?.findings ? location.address : shown?.address;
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
    // The control that the user pressed was removed with the previous view.
    if (document.activeElement === document.body) content.current?.focus({ preventScroll: true });
  }, [shown, title]);
  const origin = view?.kind === "failed" ? undefined : view?.origin;
  const scenarios = session.scenariosOf(location.address);
  const { sites, changes } = location.address;
  const gallery = (
    <Gallery themes={session.themes} current={origin?.kind === "example" ? origin.example.name : undefined} />
  );
  const progressCard = progress && (
    <ProgressCard
      progress={queuedReplay ? { ...progress, text: `${progress.text} before the replay` } : progress}
      onStop={() =>
        // The result from which a search was started still holds.
        location.address.search !== null && view?.kind === "experiment" && shown
          ? navigate(shown.address)
          : session.stop()
      }
    />
  );
  const close = (): void => setDialog(undefined);
  return (
    <Page
      name={title}
      controls={shown && navigation && <ViewChoices shown={shown} navigation={navigation} />}
      actions={
        <>
          {shown && shown.address.changes.length > 0 && <Button onClick={navigation?.undo}>Undo</Button>}
          {scenarios.length > 0 && (
            <Button onClick={() => setDialog({ kind: "layouts" })}>Compare layouts</Button>
          )}
          {(sites.length > 0 || view?.kind === "check") && (
            <Button onClick={() => setDialog({ kind: "sites" })}>
              {sites.length > 0 ? "Sites" : "Outage study"}
            </Button>
          )}
          {view?.kind === "experiment" && (
            <Button onClick={() => setDialog({ kind: "settings" })}>Settings</Button>
          )}
          {origin && <Button onClick={() => onEdit()}>Edit files</Button>}
          {origin && (
            <span class="copy-link">
              <CopyButton text={() => window.location.href} label="Copy link" />
            </span>
          )}
          <Button onClick={() => setDialog({ kind: "examples" })}>Examples</Button>
          <Button primary onClick={() => setDialog({ kind: "open" })}>
            Open your files
          </Button>
        </>
      }
    >
      {shown && navigation && !progress?.findings && (
        <div class="view" key={shown.key} ref={content} tabIndex={-1} inert={progress !== undefined}>
          <AssumptionsControl.Provider value={assumptionsControl}>
            <ShownView
              {...{ session, shown, navigation, onEdit, onFiles }}
              onValues={() => setDialog({ kind: "values" })}
              isPaused={progress !== undefined || dialog !== undefined}
            />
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
        <section class="card intro">
          <h1>What breaks when a node, a link or a zone fails?</h1>
          <p class="muted">
            Seatrial simulates a Kubernetes cluster in your browser, and shows for how long requests fail and
            why.
          </p>
          {progressCard}
        </section>
      )}
      <div class="view no-print">
        <DropZone onFiles={onFiles} />
        <Card title="Examples" note="Each one runs in your browser, and you can change it.">
          {gallery}
        </Card>
      </div>
      {shown && !progress?.findings && progressCard}
      {isOver && <div class="drop-overlay">Drop your files or folder</div>}
      {dialog?.kind === "examples" && (
        <Dialog title="Examples" isWide onClose={close}>
          {gallery}
        </Dialog>
      )}
      {dialog?.kind === "open" && (
        <Dialog title="Open your files" onClose={close}>
          {dialog.error && <p role="alert">{dialog.error}</p>}
          <DropZone onFiles={onFiles} />
          <PasteBox onFiles={onFiles} />
        </Dialog>
      )}
      {dialog?.kind === "table" && (
        <TableDialog files={dialog.files} tables={dialog.tables} onChosen={openFiles} onClose={close} />
      )}
      {dialog?.kind === "settings" && view?.kind === "experiment" && navigation && (
        <SettingsDialog
          choice={view.choice}
          changeable={view.result.changeable}
          atSeconds={navigation.changeSeconds()}
          onChange={navigation.change}
          onChoice={navigation.choose}
          onClose={close}
        />
      )}
      {dialog?.kind === "layouts" && (
        <LayoutsDialog
          scenarios={scenarios}
          initial={location.address.layouts}
          onCompare={(layouts) => navigate(addressOfLayouts(layouts, location.address))}
          onClose={close}
        />
      )}
      {dialog?.kind === "sites" && navigation && (
        <Dialog title="Sites of the outage study" onClose={close}>
          {changes.length > 0 && (
            <p>This writes a new study, without your changes. The browser's Back button returns to them.</p>
          )}
          <SitesForm initial={sites} onSubmit={(chosen) => navigation.open({ sites: chosen })} />
        </Dialog>
      )}
      {dialog?.kind === "values" && view?.kind === "experiment" && navigation && (
        <ValuesDialog
          file={view.result.folder.path}
          fields={view.result.fields}
          enter={(entries) => session.enterValues({ ...view.result.folder, files: filesOf(view) }, entries)}
          onPatch={(diff) => navigation.change({ kind: "patch", source: "values", items: [], diff })}
          onClose={close}
        />
      )}
      {dialog?.kind === "files" && navigation && (
        <FilesDialog
          {...editableOf(dialog.of, dialog.position)}
          onApply={(edited) => navigation.edit(dialog.of, edited)}
          onClose={close}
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
  readonly onEdit: (position?: FilePosition) => void;
  readonly onValues: () => void;
  readonly onFiles: (reading: Reading) => void;
}

function ShownView(props: ViewProps) {
  const { view, findings } = props.shown;
  switch (view.kind) {
    case "experiment":
      return <ExperimentView {...props} view={view} />;
    case "check":
      return <CheckView {...props} view={view} />;
    case "sites":
      return (
        <section class="card sites">
          <h1>Where do the services of {listText(view.tables)} run?</h1>
          <SitesForm initial={[]} onSubmit={(sites) => props.navigation.go({ sites })} />
        </section>
      );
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

function Failure({ view, shown, navigation, onEdit }: ViewProps & { readonly view: FailedView }) {
  return (
    <section class="card failure" data-health="down" role="alert">
      <h1>{view.title}</h1>
      {view.errors.length > 0 && <Problems errors={view.errors} files={view.files} onEdit={onEdit} />}
      <div class="row">
        {shown.key > 1 && <Button onClick={() => history.back()}>Go back</Button>}
        {view.files.length > 0 && <Button onClick={() => onEdit()}>Edit files</Button>}
        {view.errors.length === 0 && <Button onClick={() => navigation.go({})}>Run again</Button>}
      </div>
    </section>
  );
}

function ProgressCard({ progress, onStop }: { readonly progress: Progress; readonly onStop: () => void }) {
  const { text, fraction } = progress;
  return (
    <div class="card progress">
      <b role="status">{text} …</b>
      {fraction > 0 ? (
        <progress key="known" aria-label="Progress" value={fraction} />
      ) : (
        <progress key="unknown" aria-label="Progress" />
      )}
      <Button onClick={onStop}>Stop</Button>
    </div>
  );
}

function rejectionText(error: unknown): string {
  return error instanceof RejectedFiles ? error.message : `The files could not be read (${String(error)}).`;
}
