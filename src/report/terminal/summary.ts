/** Renders a verdict. */

import { STATUS_LABELS } from "../summary/prose.js";
import type { Headline } from "../summary/types.js";
import { type Line, labelledLines, STATUS_STYLES, styledLines } from "./styles.js";
import { proseWidth, wrapped } from "./wrap.js";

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
