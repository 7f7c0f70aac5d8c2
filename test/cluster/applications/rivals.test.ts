/** Member a is cut off, and c takes its office at 100s. The tests count the seconds for which a still accepts writes. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import type { Member } from "../../../src/cluster/applications/members.ts";
import { Rivals } from "../../../src/cluster/applications/rivals.ts";
import type { ApplicationModel } from "../../../src/cluster/applications/rules/model.ts";
import { NO_DATA } from "../../../src/cluster/applications/write-log.ts";
import { constant, modelWith, type Partly, partly, seconds } from "../../hand-made.ts";
import { threeMembers } from "./hand-made-members.ts";

const SYNC = { replication: { confirmations: 1, timeoutUs: Infinity } };
const MAJORITY = { replication: { confirmations: "majority", timeoutUs: Infinity } } as const;

/** `sideSize` members are cut off together. */
function rivalsOf(fields: Partly<ApplicationModel>, sideSize: number, standing: Member["standing"]) {
  const outvoted = new Set<Member>();
  const store = threeMembers({ outvoted, leftOut: { ignoresOthers: () => false } });
  const model = partly<ApplicationModel>({
    serves: "primary",
    election: "lease",
    writesPerSecond: 5,
    stepDownUs: constant(0),
    replication: { confirmations: 0, timeoutUs: Infinity },
    ...fields,
  });
  const rivals = new Rivals(
    partly({ sim: store.sim, model: modelWith() }),
    model,
    store.members,
    partly({ isInStep: () => true }),
  );
  for (const one of store.members.all.slice(0, sideSize)) store.cutOff.add(Object.assign(one, { standing }));
  const strandedAfter = (...updates: number[]): number => {
    for (const second of updates) {
      store.sim.now = seconds(second);
      rivals.update({ leader: store.c, successor: undefined, isInOffice: true });
    }
    return rivals.strandedUs / SECOND;
  };
  return { ...store, outvoted, rivals, strandedAfter };
}

describe("a replaced primary that is due to step down at 120s", () => {
  it.each<[string, Partly<ApplicationModel>, number, number]>([
    ["writes until then", {}, 1, 20],
    ["cannot write without its synchronous replica", SYNC, 1, 0],
    ["writes with that replica", SYNC, 2, 20],
    ["writes if the wait has a timeout", { replication: { confirmations: 1, timeoutUs: 1 } }, 1, 20],
    ["cannot write without a majority", MAJORITY, 1, 0],
    ["writes with a majority", MAJORITY, 2, 20],
    ["writes on if nothing elects", { election: "none" }, 1, 100],
    ["writes on if it never steps down", { election: "members", stepDownUs: constant(Infinity) }, 1, 100],
    ["does not write in a consensus protocol", { serves: "majority" }, 1, 0],
  ])("%s", (_, model, sideSize, stranded) => {
    const { rivals, a, b, strandedAfter } = rivalsOf(model, sideSize, "detached");
    rivals.depose(a, true, seconds(120));
    expect(strandedAfter(100, 120, 200)).toBe(stranded);
    expect(b.hasDiverged === true).toBe(sideSize === 2);
  });

  it.each<[string, (store: ReturnType<typeof rivalsOf>) => unknown]>([
    ["is fenced", ({ a }) => Object.assign(a, { standing: "fenced" })],
    ["loses its data", ({ a }) => Object.assign(a, { positionUs: NO_DATA })],
    ["stops", ({ a, stopped }) => stopped.add(a)],
    ["reaches its successor", ({ c, cutOff }) => cutOff.add(c)],
    ["reaches the lock", ({ a, c, cutOff }) => cutOff.add(c).delete(a)],
  ])("gives up earlier if it %s", (_, change) => {
    const store = rivalsOf({}, 1, "active");
    const { rivals, a, strandedAfter } = store;
    rivals.depose(a, true, seconds(120));
    strandedAfter(100);
    expect(rivals.nextUs).toBe(seconds(120));
    change(store);
    expect([strandedAfter(108, 110), rivals.nextUs]).toEqual([8, Infinity]);
    expect(rivals.rows()).toMatchObject([
      { condition: "twoWriters", amount: 40, untilUs: seconds(108), detail: "a" },
    ]);
  });
});

it.each<[Partly<ApplicationModel>, number, boolean, number]>([
  [{ election: "lease" }, 1, false, 0],
  [{ election: "lease", failsafe: true }, 1, false, 100],
  [{ election: "operator" }, 1, false, 100],
  [{ election: "operator" }, 1, true, 0],
  [{ election: "operator", ...SYNC }, 1, false, 0],
  [{ election: "none" }, 1, false, 100],
  [{ election: "members" }, 1, false, 0],
  [{ election: "members" }, 2, false, 100],
  [{ election: "none", serves: "quorum" }, 1, false, 0],
  [{ election: "none", serves: "quorum" }, 2, false, 100],
])(
  "a former primary cluster with %j and %d members (awaits its standby: %s) strands %ds",
  (model, sideSize, awaitsStandby, stranded) => {
    const { rivals, a, strandedAfter } = rivalsOf(model, sideSize, "detached");
    rivals.deposeCluster(0, a, awaitsStandby);
    expect(strandedAfter(100, 200)).toBe(stranded);
  },
);

it.each([
  ["members", 2, 100],
  ["members", 1, 0],
  ["lease", 2, 0],
] as const)("with an election by %s, %d outvoted members strand %ds", (election, sideSize, stranded) => {
  const { outvoted, cutOff, strandedAfter } = rivalsOf({ election }, sideSize, "detached");
  for (const one of cutOff) outvoted.add(one);
  expect(strandedAfter(100, 200)).toBe(stranded);
});

it.each([
  ["lease", [0], 100],
  ["operator", [0], 100],
  ["members", [0], 0],
  ["lease", [0, 2], 0],
] as const)(
  "with an election by %s, an old control plane in the centres %j strands %ds",
  (election, centres: readonly number[], stranded) => {
    const { members, strandedAfter } = rivalsOf({ election }, 1, "active");
    members.oldSide.hasOwnControlPlane = ({ node }) => centres.includes(node);
    expect(strandedAfter(100, 200)).toBe(stranded);
  },
);
