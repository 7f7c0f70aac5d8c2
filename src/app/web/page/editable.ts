/** Chooses the files and assumptions that the editor offers. */
import type { Assumption } from "../../../base/assumption.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { CHECK_SETTINGS_FILE, CHECK_SETTINGS_PATH } from "../messages.ts";
import { SETTINGS_TEMPLATE } from "./check-settings.ts";
import type { FilePosition } from "./files-dialog.tsx";
import type { View } from "./session.ts";

export interface Editable {
  readonly files: readonly TextFile[];
  readonly start: FilePosition;
  readonly assumptions: readonly Assumption[];
}

/** The editor opens at `position`, or else at the view's main file. */
export function editableOf(view: View, position?: FilePosition): Editable {
  const editable = (files: readonly TextFile[], assumptions: readonly Assumption[], main = ""): Editable => {
    const { path = "" } = files.find((file) => file.path === main) ?? files[0] ?? {};
    const keyFirst = assumptions.toSorted((a, b) => urgencyOf(b) - urgencyOf(a));
    return { files, assumptions: keyFirst, start: position ?? { path } };
  };
  switch (view.kind) {
    case "experiment":
      return editable(view.result.folder.files, view.result.assumptions, view.result.folder.path);
    case "check":
      return editable(withSettings(view.files), view.checked.report.review.assumptions);
    case "step":
    case "failed":
      return editable(view.files, []);
  }
}

function urgencyOf({ isPlaceholder, isKey }: Assumption): number {
  return isPlaceholder ? 2 : Number(isKey === true);
}

/** Offers a settings file if the user has none. It becomes one of the user's files only when it is edited. */
function withSettings(files: readonly TextFile[]): readonly TextFile[] {
  const hasSettings = files.some(({ path }) => CHECK_SETTINGS_PATH.test(path));
  return hasSettings ? files : [{ path: CHECK_SETTINGS_FILE, text: SETTINGS_TEMPLATE }, ...files];
}
