import { nameText } from "../base/words.ts";
import { builtInProfile } from "../scenario/applications/registry.ts";
import type { DoubtReading, Simplification } from "./shared/definition.ts";
import { SERVING } from "./shared/metrics.ts";
import { withRule } from "./shared/reading-changes.ts";

export const SIMPLIFICATION: Simplification = {
  name: "deletedPrimary",
  rank: 90,
  help: {
    description:
      "A CloudNativePG primary hands over as soon as its pod is deleted. A real one serves only its open sessions for up to `smartShutdownTimeout`, 3m by default.",
    when: "It did so on a node that was not cordoned.",
  },
  remedy: { field: "actors[].do[].switchover", text: "switch over first" },
  metrics: SERVING,
  reliedOn: ({ facts }) =>
    (facts.skippedSmartShutdowns ?? []).map((of) => ({
      id: of,
      of,
      text: `the deleted primary of ${nameText(of)} does not wait for its sessions to end`,
    })),
  doubt: {
    rank: 190,
    reading: "The primary refuses new connections for 3m, or for its grace period.",
    assumed: "a deleted primary hands over at once",
    canRelieve: true,
    worse: ({ model: { applications = [] } }) =>
      applications.flatMap(({ name, profile }) => {
        const wait = builtInProfile(profile)?.sessionsWait;
        return wait === undefined ? [] : readingOf(name, wait);
      }),
  },
  fixes: ["smartShutdown"],
};

/** The primary's pod closes its port at once and is slow to stop, and its rule allows no handover. */
function readingOf(of: string, wait: string): DoubtReading {
  return {
    of,
    worse: `the deleted primary of ${nameText(of)} waits ${wait} for its sessions to end`,
    fields: (spec) => ({
      ...withRule({ of, handover: false, detection: wait })(spec),
      workload: { timings: [...(spec.workload?.timings ?? []), { of, stop: wait, close: "0s" }] },
    }),
  };
}
