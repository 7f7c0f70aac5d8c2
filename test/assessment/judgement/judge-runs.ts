import type { Judgement } from "../../../src/assessment/judgement/judge.ts";
import { judgeOutcomes, outcomesOf } from "../../../src/assessment/judgement/outcomes.ts";
import type { RecoverySources } from "../../../src/assessment/judgement/recovery-table.ts";
import type { Requirements } from "../../../src/assessment/judgement/requirements.ts";

/** Judges runs that a test has made by itself, without an assessment. */
export function judgeRuns(sources: RecoverySources, policy: string, requirements: Requirements): Judgement {
  const verdicts = sources.verdicts.filter((verdict) => verdict.policy === policy);
  return judgeOutcomes(outcomesOf(sources, policy), verdicts, requirements);
}
