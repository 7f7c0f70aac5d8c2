/** Shows errors and warnings, each with the line of the file that it is about. */
import type { TextFile } from "../../../kube/read/texts.ts";
import type { ShownError } from "../messages.ts";
import type { FilePosition } from "./files-dialog.tsx";

interface ProblemsProps {
  readonly errors: readonly ShownError[];
  readonly files: readonly TextFile[];
  readonly onEdit: (position: FilePosition) => void;
}

/** Each excerpt has to split a file into lines, so only the first problems get one. */
const EXCERPTS_MAX = 50;
const EXCERPT_LENGTH = 160;

export function Problems({ errors, files, onEdit }: ProblemsProps) {
  return (
    <ul class="problems">
      {errors.map(({ text, position }, index) => (
        <li key={text}>
          <p>{text}</p>
          {position && index < EXCERPTS_MAX && <Excerpt position={position} files={files} onEdit={onEdit} />}
        </li>
      ))}
    </ul>
  );
}

interface ExcerptProps extends Omit<ProblemsProps, "errors"> {
  readonly position: NonNullable<ShownError["position"]>;
}

function Excerpt({ position, files, onEdit }: ExcerptProps) {
  const { path, line } = position;
  const source = files.find((file) => file.path === path)?.text.split(/\r?\n/, line)[line - 1];
  if (source === undefined) return null;
  return (
    <div class="problems-source">
      <code>
        <span class="muted">{line}</span> {source.slice(0, EXCERPT_LENGTH)}
      </code>
      <button type="button" class="link" onClick={() => onEdit(position)}>
        Edit line {line}
      </button>
    </div>
  );
}
