import { describe, expect, it } from "vitest";
import type { ScenarioResults } from "../../src/assessment/scenario-results.ts";
import { present } from "../../src/base/assert.ts";
import type { DataDamage } from "../../src/base/failures/fault-injector.ts";
import type { RestoreStage } from "../../src/base/metrics/damage-facts.ts";
import { DAY, HOUR, MINUTE } from "../../src/base/units/time.ts";
import { newestCleanCopy } from "../../src/cluster/applications/rules/clean-copies.ts";
import type { RecoveryModel } from "../../src/cluster/applications/rules/model.ts";
import { trialFactsOf } from "../../src/outages/trial-facts.ts";
import type { FailureOutcome } from "../../src/outages/types.ts";
import { cleanCopySentences, fasterCopySentences, restoreSentence } from "../../src/report/damage-text.ts";
import { untriedOf } from "../../src/report/print/untried.ts";
import { app, company } from "../outages/company.ts";

const DB = "statefulset/default/db";
const DAILY = { everyUs: DAY, centres: [2], restoreUs: HOUR };
const LINES = { [`store:${DB}/0`]: { file: "s.yaml", lines: { every: 4, retention: 7, protected: 8 } } };

function rowOf(recovery: RecoveryModel, fields: Partial<DataDamage> = {}, stages: RestoreStage[] = []) {
  const damage = { unnoticedUs: 20 * MINUTE, destroysBackups: false, ...fields };
  const choice = newestCleanCopy(recovery, damage, { waitedUs: 30 * MINUTE });
  return {
    of: DB,
    detail: "c",
    facts: { damage: { ...damage, ...choice, chosenAfterUs: 30 * MINUTE, stages } },
  };
}

describe("the words for damaged data", () => {
  it.each<[RecoveryModel, Partial<DataDamage>, RegExp]>([
    [{ backups: [DAILY] }, {}, /backup in c \(s\.yaml:4\), from 1d before .* 20m\.$/],
    [
      { backups: [{ ...DAILY, retentionUs: 7 * DAY }] },
      { unnoticedUs: 10 * DAY },
      /11d 00h 30m .* 7d \(s\.yaml:7\)/,
    ],
    [
      { backups: [{ ...DAILY, isProtected: false }, DAILY] },
      { destroysBackups: true },
      /Backup 1 .* \(s\.yaml:8\)/,
    ],
    [
      { delayedReplica: { centres: [1], delayUs: 45 * MINUTE, restoreUs: 0 } },
      {},
      /50m old .* delay is 45m\.$/,
    ],
    [{}, {}, /no backup/],
  ])("name the copy or the reason, with its numbers and its line (%#)", (recovery, damage, expected) => {
    expect(cleanCopySentences(rowOf(recovery, damage), LINES).join(" ")).toMatch(expected);
  });

  it("say how to simulate a restore without the log, under the one failure that it is meant for", () => {
    const row = rowOf({ backups: [{ ...DAILY, pointInTime: { archiveEveryUs: MINUTE, replayUs: HOUR } }] });
    const copy = present(row.facts.damage.faster?.[0], "the backup alone is faster");
    const text = fasterCopySentences(row, copy, "wrong delete").join(" ");
    expect(text).toMatch(/takes 1h .* 1d 00h 20m\..*pointInTime.* --failure .wrong delete.\.$/);
    expect(text).toMatchSnapshot();
  });

  it("list the stages only of a restore that has ended", () => {
    const sentenceOf = (untilUs: number | null) =>
      restoreSentence(
        rowOf({ backups: [DAILY] }, {}, [
          { stage: "decision", fromUs: 0, untilUs: 30 * MINUTE },
          { stage: "restore", fromUs: 30 * MINUTE, untilUs },
        ]),
      );
    expect(sentenceOf(90 * MINUTE)).toMatch(/30m .* 1h to restore/);
    expect(sentenceOf(null)).toBeUndefined();
  });
});

describe("the printed report", () => {
  function notCovered(...damages: [store: string, destroysBackups: boolean][]): readonly string[] {
    const stores = ["db", "queue"];
    const { model } = company(
      1,
      stores.flatMap((name) => app(name, 3, { kind: "StatefulSet" })),
      {
        applications: {
          rules: stores.map((name) => ({ of: `statefulset/default/${name}`, profile: "patroni" })),
        },
        failures: damages.map(([name, destroysBackups]) => ({
          kind: "dataDamage",
          scope: { data: `statefulset/default/${name}` },
          at: "2m",
          destroysBackups,
        })),
      },
    );
    const outcomes = model.failures.map(({ name }) => ({ failure: name }) as FailureOutcome);
    return untriedOf(
      model,
      { trialFacts: trialFactsOf({ model, evidence: {} }) } as ScenarioResults,
      outcomes,
    ).damage;
  }

  it("lists as not covered only the damage that was not simulated, for each store", () => {
    expect(notCovered()).toEqual([expect.stringContaining("encrypted data. ")]);
    expect(notCovered(["db", false])).toEqual([
      expect.stringMatching(/data in \S*queue\./),
      expect.stringMatching(/^Ransomware .* of \S*db\.$/),
    ]);
    expect(notCovered(["db", true], ["queue", true])).toEqual([]);
  });
});
