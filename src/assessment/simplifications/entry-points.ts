/** The simplifications that take the better reading of what a scenario leaves open about its DNS name. */
import { listText } from "../../base/words.ts";
import { includesTtl, isShiftStep } from "../../cluster/entry-points/dns-shifts.ts";
import { REQUESTS, RESPONSE_TIMES, type Simplification } from "./row.ts";

export const skippedEntryPoint: Simplification = {
  description:
    "If the entry point behind a DNS name is not deployed in a centre, the record for that centre names its nodes.",
  when: "The name sent users to such a centre.",
  remedy: {
    field: "network.entryPoints[].in",
    text: "list only the centres that have a record, or all that have the inner entry point",
    page: "../concepts/traffic.md#a-chain-of-entry-points",
  },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  find: ({ facts }) =>
    (facts.skippedEntryPoints ?? []).map(({ name, centres }) => ({
      of: "cluster",
      text: `users can enter at ${listText(centres)} without ${name}, which is not deployed there`,
    })),
};

export const includedTtl: Simplification = {
  description:
    "A step that shifts traffic, and lasts at least as long as a DNS name's TTL, includes that TTL.",
  when: "Such a step acted.",
  remedy: {
    field: "network.entryPoints[].stepsIncludeTtl",
    text: "say whether the duration of the step includes the TTL",
    page: "../concepts/traffic.md#moving-users-by-hand",
  },
  metrics: REQUESTS,
  find({ runbooks = [] }, { unstatedTtls = [] }) {
    const shifts = runbooks.flatMap(({ steps }) => steps.filter(isShiftStep));
    return unstatedTtls
      .filter((dns) =>
        shifts.some(({ startUs, actedUs }) => actedUs !== undefined && includesTtl(dns, actedUs - startUs)),
      )
      .map(({ name }) => ({
        of: "cluster",
        text: `the time to shift the traffic includes the TTL of ${name}`,
      }));
  },
};
