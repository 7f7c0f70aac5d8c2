/** Runs five etcd members through a long failure, with or without idle fast-forward. */
import { present } from "../../src/base/assert.ts";
import { type Micros, SECOND } from "../../src/base/units/time.ts";
import { MEASURED_COSTS } from "../../src/etcd/defaults.ts";
import { ETCD_MODEL_DEFAULTS, type EtcdModel, type PathModel } from "../../src/etcd/model.ts";
import { EtcdSimulation } from "../../src/etcd/simulation.ts";

/** Members are counted from the one that leads when the failure begins, which is 0. */
export interface Failure {
  /** No packet gets from a member of the first list to one of the second. */
  readonly cuts?: readonly (readonly [readonly number[], readonly number[]])[];
  readonly down?: readonly number[];
  /** Members that accept and open no new connections, and that are restarted. */
  readonly shutOut?: readonly number[];
  /** Members that crash at the repair, so that the recovery depends on the repaired link. */
  readonly crashAtRepair?: readonly number[];
}

function between(one: readonly number[], other: readonly number[]) {
  return [
    [one, other],
    [other, one],
  ] as const;
}

export const FAILURES = {
  "a minority is cut off": { cuts: between([0, 1, 2], [3, 4]) },
  "the leader is cut off": { cuts: between([0, 1], [2, 3, 4]) },
  "the leader loses one follower": { cuts: between([0], [4]) },
  "followers lose each other": { cuts: between([1, 2], [3, 4]), crashAtRepair: [0] },
  "no side has a quorum": { cuts: [...between([0, 1], [2, 3, 4]), ...between([2, 3], [4])] },
  "a majority is down": { down: [0, 1, 2] },
  "a partition and a crash leave no quorum": { cuts: between([0, 1, 2], [3, 4]), down: [0] },
  "a minority cannot send": {
    cuts: [
      [
        [3, 4],
        [0, 1, 2],
      ],
    ],
  },
  "a minority cannot receive": {
    cuts: [
      [
        [0, 1, 2],
        [3, 4],
      ],
    ],
  },
  "a member cannot connect": { shutOut: [4] },
} as const satisfies Record<string, Failure>;

export interface Setup {
  readonly failure: Failure;
  readonly forUs: Micros;
  readonly seed: number;
  /** Whether idle fast-forward is on. */
  readonly skips: boolean;
  readonly oneWayUs: PathModel["oneWayUs"];
  readonly settings?: Partial<EtcdModel>;
}

export interface Outcome {
  /** The time from the repair until the last member has found the leader and applied the last write. */
  readonly recoveryUs: Micros;
  /** The state of each running member's Raft node just before the repair. */
  readonly states: readonly string[];
  readonly hasRecovered: boolean;
  /** The number of events until the repair. */
  readonly steps: number;
}

const MEMBERS = [0, 1, 2, 3, 4];
const FAILURE_US = 10 * SECOND;
/** TCP retransmits at least every 120 s. */
const RECOVERY_MAX_US = 130 * SECOND;

export function runFailure(setup: Setup): Outcome {
  const { cuts = [], down = [], shutOut = [], crashAtRepair = [] } = setup.failure;
  let lastChangeUs = 0;
  const noteChange = (): void => {
    lastChangeUs = world.now;
  };
  const observer = { leader: noteChange, hosted: noteChange };
  const world: EtcdSimulation = new EtcdSimulation(modelOf(setup), `partition/${setup.seed}`, observer);
  const { group, network } = world;
  const running = () => group.members.filter(({ server }) => server !== undefined);
  group.start();
  world.run(FAILURE_US);

  const leader = present(group.leader(), "the group has elected a leader");
  const numbersOf = (list: readonly number[]) => list.map((nth) => (leader + nth) % MEMBERS.length);
  const paths = cuts.flatMap(([from, to]) =>
    numbersOf(from).flatMap((a) => numbersOf(to).map((b) => [a, b] as const)),
  );
  for (const [from, to] of paths) network.partition(from, to);
  for (const member of numbersOf([...down, ...shutOut])) group.kill(member);
  for (const member of numbersOf(shutOut)) {
    network.blockDials(member);
    group.startMember(member);
  }
  world.run(FAILURE_US + Math.round(setup.forUs / 2));
  for (const { server } of running()) server?.hosted.propose(1);
  const repairUs = FAILURE_US + setup.forUs;
  world.run(repairUs);

  const { steps } = world.simulation;
  const states = running().map(({ server }) => server?.loop.node.describe() ?? "");
  for (const [from, to] of paths) network.heal(from, to);
  for (const member of numbersOf(shutOut)) network.unblockDials(member);
  for (const member of numbersOf(down)) group.startMember(member);
  for (const member of numbersOf(crashAtRepair)) group.kill(member);
  const hasRecovered = (): boolean => {
    const newLeader = group.leader();
    if (newLeader === undefined) return false;
    const { lastLogIndex } = group.member(newLeader);
    return running().every((one) => one.leader === newLeader && one.appliedIndex === lastLogIndex);
  };
  do world.run(world.now + SECOND);
  while (!hasRecovered() && world.now < repairUs + RECOVERY_MAX_US);
  return { recoveryUs: lastChangeUs - repairUs, states, hasRecovered: hasRecovered(), steps };
}

function modelOf({ skips, oneWayUs, settings }: Setup): EtcdModel {
  return {
    ...ETCD_MODEL_DEFAULTS,
    skips,
    skipsPartitions: skips,
    hosts: MEMBERS.map((host) => ({ name: `h${host}`, centre: "c" })),
    paths: MEMBERS.map(() => MEMBERS.map(() => ({ oneWayUs, loss: 0 }))),
    members: MEMBERS.map((host) => ({ name: `m${host}`, host })),
    costs: MEASURED_COSTS,
    backgroundTraffic: { heartbeats: 1500, forwarded: 14_000, entries: 7000 },
    ...settings,
  };
}
