/** Tests what each step of a runbook answers in hand-made states. Member a is the primary, and the step acts on c. */
import { describe, expect, it, vi } from "vitest";
import type { CleanCopy, CopyChoice } from "../../../src/base/metrics/damage-facts.ts";
import type { Reach } from "../../../src/cluster/applications/backups.ts";
import type { ApplicationModel, DataStep } from "../../../src/cluster/applications/rules/model.ts";
import type { Procedure } from "../../../src/cluster/applications/rules/procedures.ts";
import { type Attempt, type Progress, StepActions } from "../../../src/cluster/applications/step-actions.ts";
import { WriteLog } from "../../../src/cluster/applications/write-log.ts";
import { constant, DB, type Partly, partly, seconds } from "../../hand-made.ts";
import { threeMembers } from "./hand-made-members.ts";

type State =
  | "primary down"
  | "target down"
  | "target leads"
  | "cut off"
  | "behind"
  | "detached"
  | "diverged"
  | "standby"
  | "relaxed"
  | "no failure"
  | "outrun"
  | "unknown rate";

const BACKUP: CleanCopy = {
  source: { kind: "backup", backup: 0 },
  ageUs: 0,
  restoreUs: seconds(60),
  replayUs: 0,
};

function stepOf(
  kind: DataStep["kind"],
  states: readonly State[],
  fields: Partly<Procedure> = {},
  model: Partly<ApplicationModel> = {},
) {
  const is = (state: State): boolean => states.includes(state);
  const store = threeMembers({
    separate: new Set(),
    readmit: vi.fn(),
    restoreVote: vi.fn(),
    detachFrom: vi.fn(),
    heartbeats: {},
  });
  const { a, c, members, sim } = store;
  if (is("primary down")) store.stopped.add(a);
  if (is("target down")) store.stopped.add(c);
  if (is("cut off")) store.cutOff.add(c);
  if (is("standby")) store.standbys.add(c);
  if (is("detached")) c.standing = "detached";
  c.hasDiverged = is("diverged");
  const leadership = {
    leader: is("target leads") ? c : a,
    isInOffice: !is("primary down"),
    order: vi.fn(),
    moveTo: vi.fn(),
    stop: vi.fn(),
  };
  const replication = {
    log: new WriteLog(0),
    isRelaxed: is("relaxed"),
    canConfirm: !is("behind"),
    isInStep: () => !is("behind"),
    choseOthersThan: () => true,
    tiedWith: () => [],
    reachOf: () => () => !is("cut off"),
    backups: {
      centresOf: () => [0],
      choose: (reaches: Reach): CopyChoice =>
        reaches([0]) ? { copy: BACKUP, unusable: [] } : { cause: "backupUnreachable", unusable: [] },
    },
    restoreBackup: vi.fn(),
    transfers: {
      addedLagUs: () => 0,
      isBehind: () => false,
      isOutrun: () => is("outrun"),
      bytesPerSecond: () => (is("unknown rate") ? Infinity : 1),
    },
  };
  const procedure = { requires: [], reachedPrimary: "handsOver", leftOut: "rejoin", ...fields } as const;
  const actions = new StepActions(
    partly({ sim, noise: { us: () => seconds(5) } }),
    partly({
      serves: "primary",
      election: "operator",
      stepDownUs: constant(0),
      replication: { confirmations: 1 },
      procedures: { [kind]: procedure, promoteCluster: procedure, switchoverCluster: procedure },
      ...model,
    }),
    partly({
      members,
      leadership,
      replication,
      election: { lockObstacle: (one) => (members.reachesLock(one) ? undefined : "membersCutOff") },
    }),
  );
  const attempt: Attempt = { step: { kind, of: DB, centres: [2], followsFailure: !is("no failure") } };
  const progressAt = (second: number): Progress => {
    sim.now = seconds(second);
    return actions.attempt(attempt);
  };
  return { ...store, actions, leadership, replication, progressAt };
}

const REFUSED = { refusal: "not offered" };

it.each<[DataStep["kind"], State[], Partly<Procedure>, Progress]>([
  ["promoteReplica", ["target leads"], REFUSED, "done"],
  ["promoteReplica", ["target down"], {}, "noReplica"],
  ["promoteReplica", ["detached"], {}, "noReplica"],
  ["promoteReplica", [], REFUSED, "unsupported"],
  ["promoteReplica", [], { reachedPrimary: "blocksStep" }, "primaryRuns"],
  ["promoteReplica", ["cut off"], { requires: ["quorum"] }, "tooFewMembers"],
  ["promoteReplica", ["cut off"], { requires: ["lock"] }, "membersCutOff"],
  ["switchover", ["target leads"], {}, "done"],
  ["switchover", ["primary down"], {}, "noSource"],
  ["switchover", ["target down"], {}, "noReplica"],
  ["switchover", ["cut off"], {}, "membersCutOff"],
  ["switchover", ["behind"], {}, "replicaBehind"],
  ["switchover", [], REFUSED, "unsupported"],
  ["switchover", [], { requires: ["synchronousStandby"] }, "notSynchronous"],
  ["forceQuorum", [], REFUSED, "done"],
  ["forceQuorum", ["target down"], {}, "noReplica"],
  ["forceQuorum", ["cut off"], REFUSED, "unsupported"],
  ["restoreData", ["target leads"], {}, "done"],
  ["restoreData", [], {}, "primaryServes"],
  ["restoreData", ["target leads", "no failure"], { membership: "reset" }, "acted"],
  ["restoreData", ["no failure"], { membership: "reset" }, "acted"],
  ["restoreData", [], REFUSED, "unsupported"],
  ["restoreData", ["cut off"], {}, "backupUnreachable"],
  ["restoreData", ["target down"], {}, "nowhereToRestore"],
  ["rebuildReplica", [], REFUSED, "done"],
  ["rebuildReplica", ["detached"], REFUSED, "unsupported"],
  ["rebuildReplica", ["target down"], {}, "noReplica"],
  ["rebuildReplica", ["behind"], {}, "acted"],
  ["rebuildReplica", ["behind", "primary down"], {}, "noSource"],
  ["rebuildReplica", ["behind", "unknown rate"], {}, "noBandwidth"],
  ["rebuildReplica", ["behind", "outrun"], {}, "writesOutrunLink"],
  ["relaxReplication", [], REFUSED, "unsupported"],
  ["relaxReplication", ["target leads", "cut off"], { requires: ["lock"] }, "membersCutOff"],
  ["relaxReplication", ["primary down", "cut off"], { requires: ["lock"] }, "acted"],
  ["restoreReplication", ["relaxed", "behind"], {}, "tooFewReplicas"],
])("%s in the state %j under %j answers %s, and promotes nothing", (kind, states, procedure, progress) => {
  const { progressAt, leadership } = stepOf(kind, states, procedure);
  expect(progressAt(0)).toBe(progress);
  expect(leadership.order).not.toHaveBeenCalled();
});

it.each<[DataStep["kind"], State[]]>([
  ["fence", ["cut off"]],
  ["relaxReplication", ["behind"]],
  ["restoreReplication", ["relaxed"]],
])("%s acts once", (kind, states) => {
  expect([0, 1].map(stepOf(kind, states).progressAt)).toEqual(["acted", "done"]);
});

it("relaxReplication has nothing to do if the replication is asynchronous", () => {
  expect(stepOf("relaxReplication", [], {}, { replication: { confirmations: 0 } }).progressAt(0)).toBe(
    "done",
  );
});

describe("a promotion", () => {
  it.each<[DataStep["kind"], State[], boolean]>([
    ["switchover", [], true],
    ["switchover", ["standby"], true],
    ["promoteReplica", [], true],
    ["promoteReplica", ["primary down"], false],
    ["forceQuorum", ["standby"], true],
    ["forceQuorum", ["cut off"], false],
  ])("by %s in the state %j is a handover: %s", (kind, states, isHandover) => {
    const { progressAt, leadership, c } = stepOf(kind, states);
    expect(progressAt(0)).toBe("acted");
    expect(leadership.order.mock.lastCall?.slice(0, 2)).toEqual([c, isHandover]);
  });

  it.each([
    ["members", 1],
    ["none", 1],
    ["operator", 0],
  ] as const)(
    "of a cut-off member with an election by %s detaches the others %d times",
    (election, times) => {
      const { progressAt, members } = stepOf("promoteReplica", ["cut off"], {}, { election });
      progressAt(0);
      expect(members.detachFrom).toHaveBeenCalledTimes(times);
    },
  );

  it("that the primary ignores takes its time, and then detaches the primary", () => {
    const { progressAt, members, a, c } = stepOf("promoteReplica", [], { reachedPrimary: "continues" });
    expect([10, 14, 15].map(progressAt)).toEqual(["waiting", "waiting", "acted"]);
    expect(members.detachFrom).toHaveBeenCalledWith(c, false, "rejoin", a);
  });

  it("from a backup waits for the restore", () => {
    const { progressAt, replication, c } = stepOf("restoreData", ["primary down"], { membership: "reset" });
    expect([10, 69, 70].map(progressAt)).toEqual(["waiting", "waiting", "acted"]);
    expect(replication.restoreBackup.mock.calls).toEqual([[c, BACKUP.source]]);
  });

  it.each<[State[], boolean]>([
    [["standby"], true],
    [[], false],
    [["standby", "cut off"], false],
  ])("by an automation in the state %j succeeds: %s", (states, succeeds) => {
    const { actions, leadership } = stepOf("promoteReplica", states, { requires: ["lock"] });
    expect(actions.promoteStandby()).toBe(succeeds);
    expect(leadership.moveTo).toHaveBeenCalledTimes(Number(succeeds));
  });
});

it.each([
  ["copied", [], {}, true],
  ["copied", [], { rewinds: true }, false],
  ["copied", ["cut off"], {}, undefined],
  ["keptUnlessDiverged", [], {}, false],
  ["keptUnlessDiverged", ["diverged"], {}, true],
  ["keptUnlessDiverged", [], { rewinds: false }, true],
] as const)(
  "a rebuild whose data is %s, in the state %j with %j, copies the whole store: %s",
  (data, states, recovery, copies) => {
    const { progressAt, c } = stepOf("rebuildReplica", ["detached", ...states], { data }, { recovery });
    expect([progressAt(0), c.needsRebuild]).toEqual(["acted", copies]);
  },
);
