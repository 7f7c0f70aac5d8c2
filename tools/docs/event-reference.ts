/** Generates the table of event kinds in docs/reference/output-files.md. */
import { EVENT_KINDS, type EventKindDefinition } from "../../src/base/metrics/event-kinds.js";
import { markdownTable } from "./markdown.js";

export function eventReference(): string {
  return markdownTable(
    ["Kind", "What happened", "Subject", "Detail"],
    Object.entries<EventKindDefinition>(EVENT_KINDS).map(([kind, { description, subject, detail = "" }]) => [
      `\`${kind}\``,
      description,
      subject,
      detail,
    ]),
  );
}
