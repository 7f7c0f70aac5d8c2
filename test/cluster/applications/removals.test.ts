/** Member a leads. It notices a crash after 1s and a silence after 20s, and then needs 3s to remove the member. */
import { expect, it } from "vitest";
import { Removals } from "../../../src/cluster/applications/removals.ts";
import { mean } from "../../../src/engine/variates.ts";
import { constant, partly, seconds } from "../../hand-made.ts";
import { threeMembers } from "./hand-made-members.ts";

it.each([
  { isDeleted: true, isSilent: false, handover: true, blockedSeconds: 0 },
  { isDeleted: true, isSilent: false, handover: false, blockedSeconds: 1 + 3 },
  { isDeleted: true, isSilent: true, handover: true, blockedSeconds: 20 + 3 },
  { isDeleted: false, isSilent: false, handover: true, blockedSeconds: 1 + 3 },
])("a lost member blocks the writes unless it announces that it leaves: %j", (row) => {
  const { a, b, members, stopped, sim } = threeMembers({ heartbeats: { connects: () => !row.isSilent } });
  const removals = new Removals(
    partly({ sim, noise: { us: (_purpose, variate) => mean(variate) } }),
    partly({
      handover: row.handover,
      crashDetectionUs: constant(seconds(1)),
      detectionUs: constant(seconds(20)),
      promotionUs: constant(seconds(3)),
    }),
    members,
  );
  removals.update(a);
  if (row.isDeleted) Object.assign(b.pod, { deletingUs: 0 });
  stopped.add(b);
  removals.update(a);
  expect(removals.blocksWrites ? removals.nextUs : 0).toBe(seconds(row.blockedSeconds));
});
