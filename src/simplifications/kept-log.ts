import { nameText } from "../base/words.ts";
import { fullReference } from "../scenario/scalars.ts";
import type { DoubtReading, ReadingSources, Simplification } from "./shared/definition.ts";
import { LOST_WRITES, SERVING } from "./shared/metrics.ts";
import { withData } from "./shared/reading-changes.ts";
import { conditionsOf, failuresOf, holdsAt } from "./shared/run-queries.ts";

export const SIMPLIFICATION: Simplification = {
  name: "keptLog",
  rank: 100,
  help: {
    description:
      "A primary keeps its log for a member that is away, however long that takes. A real one needs an archive.",
    when: "`rebuildReplica` fetched over 30m of writes instead of the whole store.",
  },
  remedy: { field: "data[].rewind", text: "state whether that works" },
  metrics: ["singleCopy", ...SERVING, ...LOST_WRITES],
  reliedOn: (run) =>
    (run.conditions ?? [])
      .filter(({ facts }) => facts?.usedOldLog)
      .map(({ of, fromUs: startUs }) => {
        const text = `the primary of ${nameText(of)} still has the log that its returning members need`;
        // If the store serves and nothing else fails, a slower rebuild only prolongs the time with a single copy.
        const isServing = !holdsAt(conditionsOf(run, of, "noPrimary"), startUs);
        const isAfterAllFailures = failuresOf(run).every(({ atUs }) => atUs < startUs);
        return {
          id: of,
          of,
          text,
          ...(isServing && isAfterAllFailures && { subjects: [of], metrics: ["singleCopy"] }),
        };
      }),
  doubt: {
    rank: 160,
    reading: "The member copies the whole store.",
    assumed: "a primary keeps its log for the members that are away",
    canRelieve: true,
    statedIn: "data.*.rewind",
    worse: readingsOf,
  },
};

function readingsOf({ spec: { data = [] }, model }: ReadingSources): DoubtReading[] {
  const rebuildsReplica = model.actors.some(({ steps }) =>
    steps.some(({ kind }) => kind === "rebuildReplica"),
  );
  if (!rebuildsReplica) return [];
  return data
    .filter(({ size, rewind }) => size !== undefined && rewind === undefined)
    .map(({ of }) => fullReference(of))
    .map((of) => ({
      of,
      worse: `the returning members of ${nameText(of)} have to copy the whole store`,
      fields: withData([of], { rewind: false }),
    }));
}
