/** Lists what keeps the step "Services" from being completed, for a view that does not show the table. */
import type { ShownError } from "../messages.ts";
import type { Note, ServicesReply } from "./messages.ts";

export const NO_SERVICES = "add at least one service";

export function errorsIn({ reviews, manifestNotes, hasWorkloads }: ServicesReply): ShownError[] {
  const textsOf = (notes: readonly Note[], place: string): string[] =>
    notes.flatMap(({ severity, text }) => (severity === "error" ? place + text : []));
  const texts = [
    ...(hasWorkloads || reviews.length > 0 ? [] : [`Services: ${NO_SERVICES}`]),
    ...textsOf(manifestNotes, ""),
    ...reviews.flatMap(({ path, notes, rows }) => [
      ...textsOf(notes, `${path}: `),
      ...rows.flatMap((row, index) => textsOf(row.notes, `${path}, row ${index + 1}: `)),
    ]),
  ];
  return texts.map((text) => ({ text, step: "services" }));
}
