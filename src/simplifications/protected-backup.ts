import { nameText } from "../base/words.ts";
import {
  damagesUndoneBy,
  type UnstatedBackups,
  unstatedBackupsIn,
  useOfStore,
  withBackups,
} from "./shared/backups.ts";
import type { Simplification } from "./shared/definition.ts";
import { LOST_WRITES, SERVING } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification<UnstatedBackups> = {
  name: "protectedBackup",
  rank: 120,
  help: {
    description:
      "A backup that does not say whether it is `protected` survives a failure with `destroysBackups`.",
    when: "Such a backup was the newest clean copy after such a failure.",
  },
  remedy: { field: "data[].backup.protected", text: "state whether it is immutable or offline" },
  metrics: [...SERVING, ...LOST_WRITES],
  detectInModel: (model) =>
    unstatedBackupsIn(
      model,
      ({ isProtected }, damages) =>
        isProtected === undefined && damages.some(({ destroysBackups }) => destroysBackups),
    ),
  reliedOn: (run, { evidence }) =>
    evidence
      .filter((backups) => damagesUndoneBy(backups, run).some(({ destroysBackups }) => destroysBackups))
      .map(({ id }) =>
        useOfStore(id, { id, text: `the backups of ${nameText(id)} are immutable or offline` }),
      ),
  doubt: {
    rank: 180,
    reading: "It is destroyed with the data.",
    assumed: "a backup is protected unless it says otherwise",
    statedIn: "data.*.backup.*.protected",
    settledByHand: "protectedBackup",
    worse: ({ evidence, model }) =>
      evidence.map((backups) => ({
        of: backups.id,
        worse: `the backups of ${nameText(backups.id)} can be destroyed with its data`,
        fields: withBackups(backups, model, () => ({ protected: false })),
      })),
  },
};
