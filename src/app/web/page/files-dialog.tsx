/** Lists the assumptions beside an editor for the files in which they can be changed. */
import { useState } from "preact/hooks";
import type { Assumption } from "../../../base/assumption.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { Button, Select } from "../../../report/ui/common/controls.tsx";
import { CHECK_SETTINGS_PATH } from "../messages.ts";
import { SETTING_EXAMPLES, withSetting } from "./check-settings.ts";
import { Dialog } from "./dialog.tsx";
import { Editor } from "./editor.tsx";

export interface FilePosition {
  readonly path: string;
  readonly line?: number | undefined;
}

interface FilesDialogProps {
  readonly files: readonly TextFile[];
  readonly start: FilePosition;
  readonly assumptions: readonly Assumption[];
  /** Receives the files that differ. */
  readonly onApply: (edited: readonly TextFile[]) => void;
  readonly onClose: () => void;
}

/** A text area becomes unusable with more characters than this. */
const EDITABLE_LENGTH = 2_000_000;

export function FilesDialog({ files, start, assumptions, onApply, onClose }: FilesDialogProps) {
  const [position, setPosition] = useState(start);
  const [drafts, setDrafts] = useState<ReadonlyMap<string, string>>(new Map());
  const { path } = position;
  // A text area has only line feeds.
  const savedText = (name: string) => files.find((file) => file.path === name)?.text.replaceAll("\r\n", "\n");
  const text = drafts.get(path) ?? savedText(path) ?? "";
  const edited = [...drafts].flatMap(([name, draft]) =>
    draft === savedText(name) ? [] : { path: name, text: draft },
  );
  const goTo = ({ file, line, field }: Assumption): void => {
    if (!CHECK_SETTINGS_PATH.test(file) || field === undefined) {
      setPosition({ path: file, line });
      return;
    }
    const setting = withSetting(drafts.get(file) ?? savedText(file) ?? "", field);
    setDrafts(new Map(drafts).set(file, setting.text));
    setPosition({ path: file, line: setting.line });
  };
  return (
    <Dialog title={assumptions.length > 0 ? "Assumptions and files" : "Files"} isWide onClose={onClose}>
      <div class="files">
        {assumptions.length > 0 && (
          <ul class="files-assumptions" aria-label="Assumptions">
            {assumptions.map((assumption) => (
              <li key={assumption.text}>
                {assumption.isPlaceholder && <b>Placeholder: </b>}
                {assumption.text}{" "}
                {canChange(assumption, files) && (
                  <button type="button" class="link" onClick={() => goTo(assumption)}>
                    Change
                  </button>
                )}
              </li>
            ))}
          </ul>
        )}
        <div class="files-editor">
          <div class="row">
            <Select
              label="File"
              value={path}
              options={files.map((file) => ({ value: file.path, label: file.path }))}
              onChange={(chosen) => setPosition({ path: chosen })}
            />
            <Button primary disabled={edited.length === 0} onClick={() => onApply(edited)}>
              Apply and run
            </Button>
            <span class="muted">This changes only the page's copy of the files.</span>
          </div>
          {text.length > EDITABLE_LENGTH ? (
            <p>This file is too large to edit here.</p>
          ) : (
            <Editor
              label={path}
              text={text}
              target={position}
              onText={(draft) => setDrafts(new Map(drafts).set(path, draft))}
            />
          )}
        </div>
      </div>
    </Dialog>
  );
}

/** Some assumptions of the check are part of its method, and have no setting. */
function canChange({ file, field = "" }: Assumption, files: readonly TextFile[]): boolean {
  const hasSetting = !CHECK_SETTINGS_PATH.test(file) || Object.hasOwn(SETTING_EXAMPLES, field);
  return hasSetting && files.some(({ path }) => path === file);
}
