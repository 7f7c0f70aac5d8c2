/**
 * Measures an idle Raft group of five, in which heartbeats and their responses are delivered immediately.
 * Prints ticks per CPU second and the speed relative to real time (ten ticks per second on each member).
 */

import { ETCD_RAFT_DEFAULTS } from "../src/raft/host.ts";
import { RaftNode } from "../src/raft/node.ts";
import { cpuSeconds, formatNumber, median } from "./measure.ts";

const MEMBERS = 5;
const ROUNDS = 100_000;
const TICKS_PER_SECOND = 10;

type Node = import("../src/raft/node.ts").RaftNode;
type Effects = ReturnType<Node["tick"]>;

/** Five members with the first as leader. Messages arrive and writes become durable immediately. */
class IdleGroup {
  readonly #nodes: Node[];
  readonly #inFlight: Effects["messages"][number][] = [];
  messages = 0;

  constructor() {
    const voters = Array.from({ length: MEMBERS }, (_, id) => id + 1);
    this.#nodes = voters.map((id) =>
      RaftNode.start({
        ...ETCD_RAFT_DEFAULTS,
        id,
        voters,
        sampleElectionTicks: () => ETCD_RAFT_DEFAULTS.electionTicks + id,
      }),
    );
    this.#applyEffects(1, this.#node(1).campaign());
    this.#deliver();
    if (this.#node(1).role !== "leader") throw new Error("the first member did not become leader");
  }

  /** Ticks every member once. */
  tick(): void {
    for (let id = 1; id <= MEMBERS; id++) this.#applyEffects(id, this.#node(id).tick());
    this.#deliver();
  }

  #applyEffects(id: number, effects: Effects): void {
    const { writeSequence } = effects;
    this.#inFlight.push(...effects.messages);
    const node = this.#node(id);
    if (writeSequence > node.durableSequence) this.#applyEffects(id, node.persisted(writeSequence));
  }

  #deliver(): void {
    for (let message = this.#inFlight.shift(); message !== undefined; message = this.#inFlight.shift()) {
      this.messages++;
      this.#applyEffects(message.to, this.#node(message.to).receive(message));
    }
  }

  #node(id: number): Node {
    return this.#nodes[id - 1] as Node;
  }
}

const rates: number[] = [];
let perTick = 0;
for (let repeat = 0; repeat < 3; repeat++) {
  const group = new IdleGroup();
  const before = group.messages;
  const seconds = cpuSeconds(() => {
    for (let round = 0; round < ROUNDS; round++) group.tick();
  });
  rates.push((ROUNDS * MEMBERS) / seconds);
  perTick = (group.messages - before) / (ROUNDS * MEMBERS);
}
const rate = median(rates);
console.log(
  `${formatNumber(rate)} ticks a second with ${perTick.toFixed(1)} messages each: ` +
    `${formatNumber(rate / MEMBERS / TICKS_PER_SECOND)} times as fast as real time`,
);
