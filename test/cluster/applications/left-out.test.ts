/** Tests what becomes of member a once the others have gone on without it. */
import { describe, expect, it } from "vitest";
import { LeftOut } from "../../../src/cluster/applications/left-out.ts";
import type { Member } from "../../../src/cluster/applications/members.ts";
import { OldSide } from "../../../src/cluster/applications/old-side.ts";
import { partly } from "../../hand-made.ts";
import { threeMembers } from "./hand-made-members.ts";

it.each([
  ["rejoin", 2, "apart reached", "follows back"],
  ["stop", 2, "apart reached apart", "rival idle idle"],
  ["stopWhileReached", 2, "apart reached apart", "rival idle rival"],
  ["rejoinAfterRestart", 2, "reached stopped reached", "rival follows back"],
  ["rejoinAfterRestart", 1, "apart reached", "idle back"],
] as const)(
  "under %s, a member that last wrote at %d and is %j in turn is %j",
  (rule, syncedUs, events, expected) => {
    const { a, c, members, cutOff, stopped } = threeMembers({
      readmit: (one) => Object.assign(one, { standing: "active" }),
    });
    members.votersOf = () => members.primary;
    const leftOut = new LeftOut(members);
    leftOut.add(Object.assign(a, { syncedUs, standing: "detached" }), rule, { ...c, syncedUs: 1 });
    const states = events.split(" ").map((event) => {
      cutOff.clear();
      stopped.clear();
      if (event !== "reached") (event === "apart" ? cutOff : stopped).add(a);
      leftOut.update();
      if (a.standing === "active") return "back";
      return leftOut.isIdle(a) ? "idle" : leftOut.ignoresOthers(a) ? "rival" : "follows";
    });
    expect(states.join(" ")).toBe(expected);
  },
);

describe("a deleted pod whose kubelet is cut off", () => {
  function orphanOf(fields: Partial<Member> = {}) {
    const store = threeMembers({ leftOut: { isIdle: () => false }, reachesApi: () => false });
    const side = new OldSide(partly({}), store.members, () => true);
    store.stopped.add(store.a);
    return { ...store, side, orphan: side.podReplaced(Object.assign(store.a, fields), true) };
  }

  it.each<[string, boolean, (store: ReturnType<typeof orphanOf>) => unknown]>([
    ["a fence of another centre", true, ({ side }) => side.fencedCentres.add(1)],
    ["a fence of its centre", false, ({ side }) => side.fencedCentres.add(0)],
    ["the return of the API", false, ({ members }) => Object.assign(members, { reachesApi: () => true })],
    ["a new pod on its volume", false, ({ stopped }) => stopped.clear()],
    [
      "a new pod on an empty volume",
      true,
      ({ side, a, stopped }) => {
        side.emptied(a);
        stopped.clear();
      },
    ],
  ])("survives %s: %s", (_, survives, change) => {
    const store = orphanOf();
    change(store);
    store.side.update();
    expect(store.side.alive.some((one) => one === store.orphan)).toBe(survives);
  });

  it.each([{ standing: "fenced" }, { node: 1 }] as const)(
    "does not run on for a member with %j",
    (fields) => {
      expect(orphanOf(fields).orphan).toBeUndefined();
    },
  );
});
