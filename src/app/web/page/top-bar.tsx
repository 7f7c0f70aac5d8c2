/** The controls of the top bar. A study shows only a few, and has the others in a menu. */
import { CopyButton } from "../../../report/ui/common/code.tsx";
import { Button } from "../../../report/ui/common/controls.tsx";
import type { ViewProps } from "./app.tsx";
import type { OpenDialog } from "./dialogs.tsx";
import { PrintControl } from "./dossier.tsx";
import { DownloadButton } from "./download.tsx";
import { MoreMenu } from "./more-menu.tsx";
import type { Session } from "./session.ts";
import type { Steps } from "./use-steps.ts";
import { ViewChoices } from "./view-choices.tsx";
import type { Work } from "./work.ts";

interface BarProps {
  /** It is not set before the first view has loaded. */
  readonly page: ViewProps | undefined;
  readonly hasScenarios: boolean;
  readonly onDialog: (dialog: OpenDialog) => void;
  readonly onNewStudy: () => void;
}

interface StudyProps extends BarProps {
  readonly session: Session;
  readonly work: Work;
  readonly steps: Steps;
}

export function StudyActions({ session, work, steps, ...props }: StudyProps) {
  const { page, onDialog, onNewStudy } = props;
  const view = page?.shown.view;
  const result = view?.kind === "experiment" ? view : undefined;
  // The files of a written study do not have what was typed since, so only its result offers them.
  const hasActions = view?.kind !== "step" || (!steps.study.isWritten && steps.sources.length > 0);
  return (
    <>
      {page && result && <PrintControl {...page} view={result} />}
      <DownloadButton {...{ session, work, result }} />
      <MoreMenu>
        <div>{page && <ViewChoices {...page} hideLabel={false} />}</div>
        <div>
          <UndoButton page={page} />
          {hasActions && <ViewActions {...props} />}
        </div>
        <div>
          <Button onClick={onNewStudy}>Start a study</Button>
          <Button onClick={() => onDialog({ kind: "open" })}>Open your files</Button>
          <Button onClick={() => onDialog({ kind: "examples" })}>Examples</Button>
        </div>
      </MoreMenu>
    </>
  );
}

/** `onReturn` is set if the user has left a study that is not saved. */
export function PlainActions({
  onReturn,
  ...props
}: BarProps & { readonly onReturn: (() => void) | undefined }) {
  const { page, onDialog, onNewStudy } = props;
  return (
    <>
      {page?.shown.view.kind === "check" && (
        <Button onClick={() => page.navigation.open({ step: "sites" })}>Outage study</Button>
      )}
      {onReturn && <Button onClick={onReturn}>Return to your study</Button>}
      <UndoButton page={page} />
      <ViewActions {...props} />
      <Button onClick={() => onDialog({ kind: "examples" })}>Examples</Button>
      <Button onClick={() => onDialog({ kind: "open" })}>Open your files</Button>
      <Button primary onClick={onNewStudy}>
        Start a study
      </Button>
    </>
  );
}

function UndoButton({ page }: Pick<BarProps, "page">) {
  return page?.navigation.canUndo() ? <Button onClick={page.navigation.undo}>Undo</Button> : null;
}

function ViewActions({ page, hasScenarios, onDialog }: BarProps) {
  if (page === undefined) return null;
  const { shown, onEdit } = page;
  const { view } = shown;
  const hasFiles = view.kind !== "failed";
  return (
    <>
      {hasScenarios && <Button onClick={() => onDialog({ kind: "layouts" })}>Compare layouts</Button>}
      {view.kind === "experiment" && <Button onClick={() => onDialog({ kind: "settings" })}>Settings</Button>}
      {hasFiles && <Button onClick={() => onEdit()}>Edit files</Button>}
      {hasFiles && (
        <span class="copy-link">
          <CopyButton text={() => window.location.href} label="Copy link" />
        </span>
      )}
    </>
  );
}
