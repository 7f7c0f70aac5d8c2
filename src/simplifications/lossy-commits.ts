import { nameText } from "../base/words.ts";
import type { Simplification } from "./shared/definition.ts";
import { RESPONSE_TIMES, SERVING } from "./shared/metrics.ts";
import { slowLinks } from "./shared/run-queries.ts";

/** The recordings agree at 5 % loss, and their repeats differ from 20 % on (tools/recordings/grey). */
const UNSTEADY_LOSS_MIN = 0.1;

export const SIMPLIFICATION: Simplification = {
  name: "lossyCommits",
  rank: 360,
  help: {
    description:
      "A lossy replication stream stalls as often as its long-run mean says. Some real runs failed far more writes.",
    when: "A commit waited for a degraded link, in a run in which one lost at least 10 % of its packets.",
  },
  metrics: [...SERVING, ...RESPONSE_TIMES, "latencyP50", "latencyP99", "writeLatencyMax"],
  reliedOn: (run, { facts }) => {
    const commits = run.facts.slowedCommits ?? [];
    // A link that loses every packet is simply down, which does not vary between real runs.
    const isUnsteady = (loss: number): boolean => loss >= UNSTEADY_LOSS_MIN && loss < 1;
    if (commits.length === 0 || !slowLinks(run, facts).some(({ loss }) => isUnsteady(loss))) return [];
    return commits.map(({ of }) => ({
      id: of,
      of,
      text: `the lossy link stalls the commits of ${nameText(of)} no more than on average`,
    }));
  },
};
