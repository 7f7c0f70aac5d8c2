/** Renders a verdict. */

import { STATUS_LABELS } from "../summary/prose.ts";
import type { Headline } from "../summary/types.ts";
import { type Line, labelledLines, STATUS_STYLES, styledLines } from "./styles.ts";
import { proseWidth, wrapped } from "./wrap.ts";

export function verdictLines(
  { status, label: own, challenged, headline, detail }: Headline,
  width: number,
): Line[] {
  const line = proseWidth(width);
  if (status === "none")
    return [...styledLines(wrapped(headline, line, "  "), "bold"), ...wrapped(detail, line, "  ")];
  const style = status === "pass" && challenged === false ? "bold" : STATUS_STYLES[status];
  const label = { text: `${own ?? STATUS_LABELS[status]}  `, style };
  return [
    ...labelledLines(label, { text: headline, style: "bold" }, line),
    ...labelledLines({ text: " ".repeat(label.text.length) }, { text: detail }, line),
  ];
}
