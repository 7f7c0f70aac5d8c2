import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { differencesFrom } from "../../../tools/validation/damaged-data/compare.ts";
import { RECORDING_FILE, readDamageRecording } from "../../../tools/validation/damaged-data/recording.ts";

const { trials, writesPerSecond } = readDamageRecording(readFileSync(RECORDING_FILE, "utf8"));
const trialOf = (name: string) =>
  present(
    trials.find(({ setup }) => setup.name === name),
    `${name} is recorded`,
  );

describe("the recording of a dropped table in PostgreSQL", () => {
  it.each(["base-backup", "archived-log", "delayed-standby", "delay-has-passed"])(
    "agrees with the model on the clean copy and the lost writes of %s",
    (name) => {
      expect(differencesFrom(trialOf(name), writesPerSecond)).toEqual([]);
    },
  );

  it("differs from a model whose backups are two seconds further apart", () => {
    const { setup, ...recorded } = trialOf("base-backup");
    const changed = { ...recorded, setup: { ...setup, backupEvery: setup.backupEvery + 2 } };
    expect(differencesFrom(changed, writesPerSecond)).toEqual([expect.stringContaining("not 180")]);
  });

  it("differs from a model in which the standby applies nothing after the notice", () => {
    const { setup, ...recorded } = trialOf("delay-has-passed");
    const changed = { ...recorded, setup: { ...setup, decision: 0 } };
    expect(differencesFrom(changed, writesPerSecond)).toEqual([
      expect.stringContaining("was backup, not delayedReplica"),
    ]);
  });
});
