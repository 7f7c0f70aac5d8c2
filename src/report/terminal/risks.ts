/** Shows the risks of placements, each with its fix and the command that repeats it. */

import type { ReportedRisk } from "../../assessment/challenge/reported-risks.js";
import type { WitnessFile } from "../../assessment/challenge/risks.js";
import type { Judgement } from "../../assessment/judgement/judge.js";
import { withProgram } from "../../base/command-line.js";
import { counted } from "../../base/text-table.js";
import { riskClause, riskGroups, witnessCommand } from "../risk-text.js";
import type { Line } from "./styles.js";
import { commandLines, wrapped } from "./wrap.js";

const GROUPS_MAX = 1;

interface RiskLayout {
  /** The results folder, which holds the witnesses. */
  readonly folder: string;
  readonly program: string | undefined;
  readonly width: number;
  readonly showAll: boolean;
  readonly namesPolicy?: boolean;
  readonly hasTryFixes?: boolean;
}

/** `stated` is the verdict, which can describe a risk already. */
export function riskLines(risks: readonly ReportedRisk[], stated: string, layout: RiskLayout): Line[] {
  const { width, showAll, namesPolicy, hasTryFixes } = layout;
  const groups = riskGroups(risks, namesPolicy, hasTryFixes);
  const shown = showAll ? groups : groups.slice(0, GROUPS_MAX);
  const hidden = groups.slice(shown.length).flatMap((group) => group.risks).length;
  const prose = (text: string): Line[] => wrapped(text, width, "  ");
  return [
    ...shown.flatMap(({ risks: own, sentence, fix }, index) => [
      ...(index > 0 ? [""] : []),
      ...(stated.includes(riskClause(own[0]).slice(1)) && groups.length === 1 ? [] : prose(sentence)),
      ...prose(fix),
      ...(showAll ? [...new Set(own.flatMap((one) => one.fix?.caveats ?? []))].flatMap(prose) : []),
      ...own.slice(0, showAll ? undefined : 1).flatMap(({ witness }) => replayLines(witness, layout)),
    ]),
    ...(hidden > 0 ? [`--details has ${counted(hidden, "more risk")}.`] : []),
  ];
}

/** Shows the witness of the doubt that decides a label, if one does. */
export function doubtLines({ reasons: [first] }: Judgement, layout: RiskLayout): Line[] {
  return first?.kind === "doubt" ? replayLines(first.witness, layout) : [];
}

export function replayLines(
  witness: WitnessFile,
  { folder, program, width }: Pick<RiskLayout, "folder" | "program" | "width">,
): Line[] {
  const command = withProgram(witnessCommand(witness, folder), program);
  const line = `See it fail: ${command}`;
  return line.length <= width ? [line] : ["See it fail:", ...commandLines(command, width)];
}
