/** Decides what newly opened files do to the user's work. Nothing replaces a study with unsaved edits before the user agrees. */
import type { TextFile } from "../../../kube/read/texts.ts";
import { RejectedFiles } from "./accepted-files.ts";
import { HOME } from "./address.ts";
import type { OpenDialog } from "./dialogs.tsx";
import type { Reading } from "./input-files.ts";
import { askerOf } from "./load-failure.ts";
import { addressOfFiles, addressOfNewStudy } from "./navigation.ts";
import { reopened } from "./saved-study.ts";
import type { Session } from "./session.ts";
import { withReadings } from "./table-dialog.tsx";
import { type Sources, withUpdatedTables } from "./updated-table.ts";
import type { Tab } from "./use-address.ts";
import type { Work } from "./work.ts";

export interface Opening {
  onFiles(reading: Reading): void;
  /** The user has chosen how the tables among these are read. */
  onChosen(files: readonly TextFile[]): void;
  onNewStudy(): void;
}

export function openingOf(
  session: Session,
  tab: Tab,
  work: Work,
  onDialog: (dialog: OpenDialog) => void,
): Opening {
  const replaceWork = (start: () => void): void => {
    const unsaved = tab.unsaved();
    if (unsaved === undefined) start();
    else onDialog({ kind: "unsaved", work: unsaved, onSettled: () => replaceWork(start) });
  };
  const ask = askerOf(session.fileEngine, () => {});
  const areTables = async (files: readonly TextFile[]): Promise<boolean> =>
    (await ask({ kind: "findTables", files }, "tables")).tables.length === files.length;
  const withSheets = async (files: readonly TextFile[]): Promise<Sources> => ({
    files,
    sheets: (await ask({ kind: "services", files }, "services")).sheets,
  });
  const open = async (dropped: readonly TextFile[]): Promise<void> => {
    const recipe = session.studyOf(work.address)?.recipe;
    if (recipe !== undefined && (await areTables(dropped))) {
      const { sources = recipe.sources } = work.state.typed;
      const [old, updated] = [await withSheets(sources), await withSheets(dropped)];
      work.edit(withUpdatedTables(work.state, old, updated));
      tab.continue(work, { ...work.address, step: "services" });
      return;
    }
    const { files, step, ...unwritten } = reopened(dropped);
    // After a reload, the address still has the changes to these files. Otherwise they open as they are.
    const isAwaited = session.inputs.get(work.address.files) === undefined && step === null;
    const address = addressOfFiles(session.inputs.add(files), work.address);
    const { policies, horizon, runs, eachFailure } = address;
    const fresh = { ...HOME, files: address.files, policies, horizon, runs, eachFailure, step };
    replaceWork(() => tab.start(isAwaited ? address : fresh, unwritten));
  };
  const reject = (error: unknown): void => onDialog({ kind: "open", error: rejectionText(error) });
  return {
    onFiles(reading) {
      reading
        .then(async (files) => {
          const tables = await session.readTables(files);
          if (tables.some(({ needsChoice }) => needsChoice)) onDialog({ kind: "table", files, tables });
          else await open(withReadings(files, tables));
        })
        .catch(reject);
    },
    onChosen: (files) => void open(files).catch(reject),
    onNewStudy: () => replaceWork(() => tab.start(addressOfNewStudy(work.address))),
  };
}

function rejectionText(error: unknown): string {
  return error instanceof RejectedFiles ? error.message : `The files could not be read (${String(error)}).`;
}
