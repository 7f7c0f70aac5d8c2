/** Shows errors and warnings, each with the line of the file that it is about. */
import type { TextFile } from "../../../kube/read/texts.js";
import type { FilePosition } from "./files-dialog.js";

interface ProblemsProps {
  readonly lines: readonly string[];
  readonly files: readonly TextFile[];
  readonly onEdit: (position: FilePosition) => void;
}

/** Each excerpt has to split a file into lines, so only the first problems get one. */
const EXCERPTS_MAX = 50;
const EXCERPT_LENGTH = 160;

export function Problems({ lines, files, onEdit }: ProblemsProps) {
  return (
    <ul class="problems">
      {lines.map((text, index) => {
        const [, path = "", line] = /^(?:left out: )?(.+?):(\d+):/.exec(text) ?? [];
        const file = index < EXCERPTS_MAX ? files.find((one) => one.path === path) : undefined;
        const source = file?.text.split(/\r?\n/, Number(line))[Number(line) - 1];
        return (
          <li key={text}>
            <p>{text}</p>
            {source !== undefined && (
              <div class="problems-source">
                <code>
                  <span class="muted">{line}</span> {source.slice(0, EXCERPT_LENGTH)}
                </code>
                <button type="button" class="link" onClick={() => onEdit({ path, line: Number(line) })}>
                  Edit line {line}
                </button>
              </div>
            )}
          </li>
        );
      })}
    </ul>
  );
}
