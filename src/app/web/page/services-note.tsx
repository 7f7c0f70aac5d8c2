/** An error, a warning or a remark about a table of services. */
import type { ComponentChildren } from "preact";
import { capitalised } from "../../../base/words.ts";
import { HealthIcon } from "../../../report/ui/common/badge.tsx";
import type { Note } from "../services/messages.ts";

const HEALTH = { error: "down", warning: "degraded", info: "unknown" } as const;

interface NoteProps extends Note {
  readonly id?: string;
  /** The column of the cell that the note is about. */
  readonly label?: string | undefined;
  /** Set if a field gets the focus for this error, and not the note itself. */
  readonly isSilent?: boolean;
  /** Set if the text is no clause, but begins with the name of a file. */
  readonly isVerbatim?: boolean;
  /** The buttons that settle it. */
  readonly children?: ComponentChildren;
}

export function NoteLine({ severity, text, id, label, isSilent, isVerbatim, children }: NoteProps) {
  const stops = severity === "error" && !isSilent;
  return (
    <p
      class="table-editor-note"
      data-health={HEALTH[severity]}
      data-stops={stops}
      tabIndex={stops ? -1 : undefined}
    >
      <HealthIcon health={HEALTH[severity]} />{" "}
      <span id={id}>{isVerbatim ? text : label ? `${label}: ${text}.` : `${capitalised(text)}.`}</span>{" "}
      {children}
    </p>
  );
}
