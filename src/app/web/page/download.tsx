/** Downloads a study, and asks about one that was not downloaded before other files take its place. */
import { useState } from "preact/hooks";
import { present } from "../../../base/assert.ts";
import { Button } from "../../../report/ui/common/controls.tsx";
import { Dialog } from "./dialog.tsx";
import { askerOf } from "./load-failure.ts";
import { saveFiles } from "./reproduce.tsx";
import { savedFiles } from "./saved-study.ts";
import { type ExperimentView, filesOf, type Session } from "./session.ts";
import type { Work } from "./work.ts";

interface DownloadProps {
  readonly session: Session;
  readonly work: Work;
  /** The result of the work, if that is shown. It knows which files the scenario has read. */
  readonly result?: ExperimentView | undefined;
  readonly label?: string;
  readonly onSaved?: () => void;
}

export function DownloadButton({ session, work, result, label = "Download", onSaved }: DownloadProps) {
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<string>();
  const save = async (): Promise<void> => {
    const { revision } = work;
    if (result !== undefined) await saveFiles(result.result.report.name, filesOf(result));
    else {
      const study = present(session.studyOf(work.address), "only a study has this button");
      const writer = { inputs: session.inputs, ask: askerOf(session.fileEngine, () => {}) };
      const { name, files } = await savedFiles(work.state, study, writer);
      await saveFiles(name || "study", files, { asArchive: true });
    }
    work.markSaved(revision);
    onSaved?.();
  };
  const onClick = (): void => {
    if (isBusy) return;
    setBusy(true);
    save()
      .catch((error: unknown) => setFailure(error instanceof Error ? error.message : String(error)))
      .finally(() => setBusy(false));
  };
  return (
    <>
      <Button onClick={onClick}>{isBusy && result === undefined ? "Saving …" : label}</Button>
      {failure !== undefined && (
        <Dialog title="The study was not saved" onClose={() => setFailure(undefined)}>
          <p role="alert">{failure}</p>
        </Dialog>
      )}
    </>
  );
}

interface UnsavedProps extends Pick<DownloadProps, "session" | "work"> {
  /** The study was downloaded, or the user has given it up. */
  readonly onSettled: () => void;
  readonly onClose: () => void;
}

export function UnsavedDialog({ session, work, onSettled, onClose }: UnsavedProps) {
  const discard = (): void => {
    work.markSaved();
    onSettled();
  };
  return (
    <Dialog title="Your study is not saved" onClose={onClose}>
      <p>It has changes that you have not downloaded, and this browser keeps no copy.</p>
      <div class="row">
        <DownloadButton {...{ session, work }} label="Download and continue" onSaved={onSettled} />
        <Button onClick={discard}>Discard it</Button>
        <Button primary onClick={onClose}>
          Keep working on it
        </Button>
      </div>
    </Dialog>
  );
}
