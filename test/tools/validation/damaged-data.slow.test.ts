import { expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { differencesFrom } from "../../../tools/validation/damaged-data/compare.ts";
import { postgresqlPrograms } from "../../../tools/validation/damaged-data/postgresql.ts";
import { recordDamage } from "../../../tools/validation/damaged-data/record.ts";

const programs = postgresqlPrograms();

it.skipIf(programs === undefined)(
  "real PostgreSQL has the clean copies and loses the writes that the model predicts",
  async () => {
    const { trials, writesPerSecond } = await recordDamage(present(programs, "the test is not skipped"));
    expect(trials.flatMap((trial) => differencesFrom(trial, writesPerSecond))).toEqual([]);
    const damaged = trials.map(({ copies }) =>
      copies.filter(({ isClean }) => !isClean).map(({ kind }) => kind),
    );
    expect(damaged).toEqual([
      ["backup"],
      ["archivedLog", "backup"],
      ["backup"],
      ["backup", "delayedReplica"],
    ]);
  },
  600_000,
);
