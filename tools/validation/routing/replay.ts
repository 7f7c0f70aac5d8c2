/**
 * Repeats one trial with the recorded time of its rerouting. The cluster's network decides the paths, and passes them to the
 * models of TCP and etcd as it does in any run. The recorder's clients run on further hosts of those models.
 */
import { median } from "d3-array";
import { MILLISECOND, type Micros, SECOND } from "../../../src/base/units/time.ts";
import { pathCopier } from "../../../src/cluster/etcd/host-paths.ts";
import { type ClientRecord, targetOf } from "../../../src/etcd/clients/client-record.ts";
import { OpenLoopWriter, SequentialReader } from "../../../src/etcd/clients/workloads.ts";
import { MEASURED_COSTS } from "../../../src/etcd/defaults.ts";
import { ETCD_MODEL_DEFAULTS, type EtcdModel, raftId } from "../../../src/etcd/model.ts";
import { EtcdSimulation } from "../../../src/etcd/simulation.ts";
import type { Socket, SocketOwner } from "../../../src/etcd/tcp/types.ts";
import type { Outcome, Phase, Recording, Trial } from "./recording.ts";
import { clusterOfTrial, endsOf, repairMs, trialLengthMs } from "./scenario.ts";

const LEADER_MOVES_US = 8 * SECOND;
const CLIENTS_START_US = 12 * SECOND;
const FIRST_CUT_MS = 18_000;
/** Each further run cuts the link this much later, and so at another phase of the clients' and members' timers. */
const CUT_STEP_MS = 618;

// The recorder's settings
const ECHO_EVERY_US = 100 * MILLISECOND;
const WRITE_TIMEOUT_US = 2 * SECOND;
export const LATENCY_WINDOW_US = 4 * SECOND;
const BUSY_VALUE_BYTES = 7000;
const BUSY_READ_PAUSE_US = 20 * MILLISECOND;

interface Observations {
  readonly echoesUs: readonly Micros[];
  readonly writes: readonly (readonly ClientRecord[])[];
  readonly electionsUs: readonly Micros[];
}

export function replay(recording: Recording, trial: Trial, run: number): Outcome {
  const cutUs = (FIRST_CUT_MS + run * CUT_STEP_MS) * MILLISECOND;
  const repairUs = cutUs + repairMs(trial) * MILLISECOND;
  const endUs = cutUs + trialLengthMs(trial) * MILLISECOND;
  const { sim, network } = clusterOfTrial(recording, trial, cutUs / MILLISECOND);
  const [first] = endsOf(recording, trial.link);
  // The hosts are the members, a client beside each of them, and the two ends of the echo connection.
  const centres = [...trial.members, ...trial.members, ...trial.link];
  const locations = centres.map((centre) => recording.centres.indexOf(centre));
  const model: EtcdModel = {
    ...ETCD_MODEL_DEFAULTS,
    hosts: centres.map((centre, host) => ({ name: `host-${host}`, centre })),
    paths: locations.map((from) => locations.map((to) => network.path(from, to))),
    members: trial.members.map((_, host) => ({ name: `member-${host}`, host })),
    costs: MEASURED_COSTS,
  };
  const electionsUs: Micros[] = [];
  const world: EtcdSimulation = new EtcdSimulation(model, `${recording.name}/${run}`, {
    role: (_, role) => void (role === "leader" && electionsUs.push(world.now)),
  });

  // A plain convergence time reroutes both directions together, whereas the real routers often rerouted one earlier.
  const [thereUs = 0, backUs = 0] = trial.eachWayMs.map((ms) => cutUs + (ms ?? Infinity) * MILLISECOND);
  const isCut = (from: number, to: number): boolean =>
    network.isCut(from, to) && !(world.now >= (from === first ? thereUs : backUs) && world.now < repairUs);
  const copyPaths = pathCopier(
    { isCut, path: (from, to) => network.path(from, to) },
    world.network,
    locations,
  );

  const echo = startEcho(world, centres.length - 2, centres.length - 1);
  const observations = { echoesUs: echo.echoesUs, writes: startEtcd(world, model, trial), electionsUs };
  const losses = { losesAtRepair: false, losesOnOtherLinks: false };
  const update = (): void => {
    world.run(sim.now);
    copyPaths();
  };
  network.onChange(update);
  sim.observe(() => {
    for (const { between } of recording.links) {
      const [from = "", to = ""] = between;
      if (network.connected(...endsOf(recording, [from, to]))) continue;
      if (!trial.link.includes(from) || !trial.link.includes(to)) losses.losesOnOtherLinks = true;
      else if (sim.now >= repairUs) losses.losesAtRepair = true;
    }
  });
  sim.run(Math.min(thereUs, backUs, repairUs));
  update();
  sim.run(endUs);
  world.run(endUs);
  return {
    cut: phaseOf(observations, cutUs, repairUs),
    repair: phaseOf(observations, repairUs, endUs),
    tcpBroken: echo.isBroken,
    ...losses,
  };
}

function startEcho(world: EtcdSimulation, client: number, server: number) {
  const state = { echoesUs: [] as Micros[], isBroken: false };
  const closed = (): void => {
    state.isBroken = true;
  };
  const responder: SocketOwner = { received: (socket, item) => socket.send(item, 1), closed };
  const send = (socket: Socket): void => {
    if (!socket.isOpen) return;
    socket.send("byte", 1);
    world.at(world.now + ECHO_EVERY_US, () => send(socket));
  };
  for (const host of [client, server]) world.network.disableKeepAlive(host);
  world.network.listen(server, { accept: () => responder });
  world.network.dial(client, server, "echo", 0, {
    connected: send,
    received: () => void state.echoesUs.push(world.now),
    closed,
  });
  return state;
}

/** Returns the lists to which the writes at each member are added when they end. */
function startEtcd(world: EtcdSimulation, model: EtcdModel, trial: Trial): ClientRecord[][] {
  const { members, isBusy, writeEveryMs } = trial;
  if (members.length === 0) return [];
  const { group } = world;
  group.start();
  world.at(LEADER_MOVES_US, () =>
    group.member(group.leader() ?? 0).server?.loop.transferLeadership(raftId(0)),
  );
  return members.map((_, member) => {
    const writes: ClientRecord[] = [];
    const host = world.clientHost(members.length + member);
    const options = {
      target: targetOf(model, member),
      timeoutUs: WRITE_TIMEOUT_US,
      startUs: CLIENTS_START_US,
    };
    new OpenLoopWriter(host, {
      ...options,
      client: `writer-${member}`,
      sink: { ended: (record) => void writes.push(record) },
      intervalUs: writeEveryMs * MILLISECOND,
      valueBytes: isBusy ? BUSY_VALUE_BYTES : undefined,
    });
    if (isBusy && member === 0) {
      const pauses = { pauseAfterOkUs: BUSY_READ_PAUSE_US, pauseAfterFailureUs: BUSY_READ_PAUSE_US };
      new SequentialReader(host, {
        ...options,
        ...pauses,
        client: "reader",
        sink: {},
        key: "key",
        isSerializable: false,
      });
    }
    return writes;
  });
}

function phaseOf({ echoesUs, writes, electionsUs }: Observations, fromUs: Micros, toUs: Micros): Phase {
  const successes = writes.map((own) =>
    own.flatMap(({ ok, startUs, endUs }) => (ok && endUs !== undefined ? { startUs, endUs } : [])),
  );
  const latencyMs = (own: (typeof successes)[number]): number | null => {
    const last = own.filter(({ startUs }) => startUs >= toUs - LATENCY_WINDOW_US && startUs < toUs);
    const answered = last.filter(({ endUs }) => endUs <= toUs);
    return median(answered, ({ startUs, endUs }) => (endUs - startUs) / MILLISECOND) ?? null;
  };
  const gapMs = (timesUs: readonly Micros[]): number => {
    const ends = [0, ...timesUs.filter((us) => us < toUs), toUs];
    const gaps = ends.slice(1).map((us, index) => (us > fromUs ? us - (ends[index] ?? 0) : 0));
    return Math.max(...gaps) / MILLISECOND;
  };
  const isWithin = (us: Micros): boolean => us >= fromUs && us < toUs;
  return {
    tcpGapMs: gapMs(echoesUs),
    writeGapMs: successes.map((own) => gapMs(own.map(({ endUs }) => endUs))),
    failedWrites: writes.map((own) => own.filter(({ ok, startUs }) => !ok && isWithin(startUs)).length),
    writeMs: successes.map(latencyMs),
    newLeaders: electionsUs.filter(isWithin).length,
  };
}
