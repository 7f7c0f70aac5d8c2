/** Shows the risks of placements, each with its fix and the command that repeats it. */

import type { ReportedRisk } from "../../assessment/challenge/reported-risks.ts";
import type { WitnessFile } from "../../assessment/challenge/risks.ts";
import type { Judgement } from "../../assessment/judgement/judge.ts";
import { withProgram } from "../../base/command-line.ts";
import { riskGroups, witnessCommand } from "../risk-text.ts";
import { joinedSections, type Line } from "./styles.ts";
import { commandLines, proseLines } from "./wrap.ts";

interface RiskLayout {
  /** The results folder, which holds the witnesses. */
  readonly folder: string;
  readonly program: string | undefined;
  readonly width: number;
}

export function riskLines(risks: readonly ReportedRisk[], layout: RiskLayout): Line[] {
  return joinedSections(
    riskGroups(risks).map(({ risks: [first], sentence, fix }) => [
      ...proseLines([sentence, fix], layout.width),
      ...replayLines(first.witness, layout),
    ]),
  );
}

/** Shows the witness of the doubt that decides a label, if one does. */
export function doubtLines({ reasons: [first] }: Judgement, layout: RiskLayout): Line[] {
  return first?.kind === "doubt" ? replayLines(first.witness, layout) : [];
}

export function replayLines(witness: WitnessFile, { folder, program, width }: RiskLayout): Line[] {
  const command = withProgram(witnessCommand(witness, folder), program);
  const line = `See it fail: ${command}`;
  return line.length <= width ? [line] : ["See it fail:", ...commandLines(command, width)];
}
