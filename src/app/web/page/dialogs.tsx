/** The dialog that is open above the view. */
import type { ComponentChildren } from "preact";
import type { TextFile } from "../../../kube/read/texts.ts";
import type { TableReadings } from "../messages.ts";
import type { ViewProps } from "./app.tsx";
import { Dialog } from "./dialog.tsx";
import { UnsavedDialog } from "./download.tsx";
import { DropZone, PasteBox } from "./drop-zone.tsx";
import { editableOf } from "./editable.ts";
import { type FilePosition, FilesDialog } from "./files-dialog.tsx";
import type { Reading } from "./input-files.ts";
import { LayoutsDialog } from "./layouts-dialog.tsx";
import { type Session, shownPlayback, type View } from "./session.ts";
import { SettingsDialog } from "./settings-dialog.tsx";
import { TableDialog } from "./table-dialog.tsx";
import type { Work } from "./work.ts";

export type OpenDialog =
  | { readonly kind: "examples" | "settings" | "layouts" }
  | { readonly kind: "unsaved"; readonly work: Work; readonly onSettled: () => void }
  | { readonly kind: "open"; readonly error?: string }
  | { readonly kind: "table"; readonly files: readonly TextFile[]; readonly tables: readonly TableReadings[] }
  | { readonly kind: "files"; readonly of: View; readonly position?: FilePosition | undefined };

interface DialogsProps {
  readonly dialog: OpenDialog;
  readonly session: Session;
  readonly page: ViewProps | undefined;
  readonly gallery: ComponentChildren;
  readonly onFiles: (reading: Reading) => void;
  readonly onChosen: (files: readonly TextFile[]) => void;
  readonly onCompare: (layouts: readonly string[]) => void;
  readonly onClose: () => void;
}

export function Dialogs({
  dialog,
  session,
  page,
  gallery,
  onFiles,
  onChosen,
  onCompare,
  onClose,
}: DialogsProps) {
  switch (dialog.kind) {
    case "examples":
      return (
        <Dialog title="Examples" isWide onClose={onClose}>
          {gallery}
        </Dialog>
      );
    case "unsaved":
      return <UnsavedDialog {...dialog} session={session} onClose={onClose} />;
    case "open":
      return (
        <Dialog title="Open your files" onClose={onClose}>
          {dialog.error && <p role="alert">{dialog.error}</p>}
          <DropZone onFiles={onFiles} />
          <PasteBox onFiles={onFiles} />
        </Dialog>
      );
    case "table":
      return (
        <TableDialog files={dialog.files} tables={dialog.tables} onChosen={onChosen} onClose={onClose} />
      );
    case "settings":
      return page?.shown.view.kind !== "experiment" ? null : (
        <SettingsDialog
          choice={page.shown.view.choice}
          changeable={page.shown.view.result.changeable}
          playback={shownPlayback(page.shown.view)}
          atSeconds={page.navigation.changeSeconds()}
          onChange={page.navigation.change}
          onChoice={page.navigation.choose}
          onClose={onClose}
        />
      );
    case "layouts":
      return page === undefined ? null : (
        <LayoutsDialog
          scenarios={page.session.scenariosOf(page.shown.address)}
          initial={page.shown.address.layouts}
          onCompare={onCompare}
          onClose={onClose}
        />
      );
    case "files":
      return (
        <FilesDialog
          {...editableOf(dialog.of, dialog.position)}
          onApply={(edited) => page?.navigation.edit(dialog.of, edited)}
          onClose={onClose}
        />
      );
  }
}
