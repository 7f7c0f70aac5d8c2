/** Generates the tables of the reference of output files that explain the values of a column. */
import { CAUSE_KINDS, type CauseKind } from "../../src/base/metrics/cause-kinds.ts";
import { CAUSES, CONDITIONS } from "../../src/base/metrics/conditions.ts";
import { EVENT_KINDS, type EventKindDefinition } from "../../src/base/metrics/event-kinds.ts";
import { CAPACITY_STAGES, USER_STAGES } from "../../src/base/metrics/recovery-breakdown.ts";
import { code, markdownTable } from "./markdown.ts";

/** The Markdown tables of each page, keyed by the name of the generated section that each one fills. */
export const OUTPUT_TABLES: Readonly<Record<string, () => Record<string, string>>> = {
  "output-recovery.md": () => ({
    "user stages": valueTable(["Stage of `users`", "Ends when"], USER_STAGES),
    "capacity stages": valueTable(["Stage of `capacity`", "Ends when"], CAPACITY_STAGES),
  }),
  "output-causes.md": () => ({
    conditions: valueTable(["Condition", "What `amount` counts"], CONDITIONS),
    causes: valueTable(["Cause", "Meaning"], CAUSES),
    "causes of failed requests": requestCauseTable(),
  }),
  "output-cluster.md": () => ({ events: eventTable() }),
};

function requestCauseTable(): string {
  return markdownTable(
    ["Cause of failed requests", "Meaning", "Setting"],
    Object.entries<CauseKind>(CAUSE_KINDS).map(([kind, { description, setting = "" }]) => [
      code(kind),
      description,
      setting,
    ]),
  );
}

function eventTable(): string {
  const kinds = Object.entries<EventKindDefinition>(EVENT_KINDS);
  const rows = kinds.map(([kind, { description, subject, detail = "" }], index) => {
    const previous = kinds[index - 1]?.[1];
    const isRepeated = previous?.subject === subject && previous.detail === detail;
    return [code(kind), description, ...(isRepeated ? ["As above", "As above"] : [subject, detail])];
  });
  return markdownTable(["Kind", "What happened", "Subject", "Detail"], rows);
}

function valueTable(header: readonly string[], descriptions: Readonly<Record<string, string>>): string {
  return markdownTable(
    header,
    Object.entries(descriptions).map(([value, description]) => [code(value), description]),
  );
}
