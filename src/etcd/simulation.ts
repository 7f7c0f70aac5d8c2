/** A self-contained simulation of an etcd group with its network and clients, as used by etcd studies. */
import { present } from "../base/assert.js";
import type { Micros } from "../base/units/time.js";
import { RandomStreams } from "../engine/random.js";
import { Simulation } from "../engine/simulation.js";
import { SlotTable } from "../engine/slots.js";
import { ClientHost } from "./clients/client.js";
import { ETCD_EVENTS, type EtcdEvent } from "./events.js";
import { EtcdGroup } from "./group.js";
import type { EtcdObserver } from "./group-types.js";
import type { EtcdModel, HostId } from "./model.js";
import { TcpNetwork } from "./tcp/tcp.js";

export class EtcdSimulation {
  readonly simulation = new Simulation<EtcdEvent>(ETCD_EVENTS);
  readonly streams: RandomStreams;
  readonly network: TcpNetwork;
  readonly group: EtcdGroup;
  readonly #clients: ClientHost[] = [];
  readonly #actions = new SlotTable<() => void>();

  /** The same model and `seed` always produce the same run. */
  constructor(model: EtcdModel, seed: string, observer: EtcdObserver = {}) {
    this.streams = new RandomStreams(seed);
    this.network = new TcpNetwork(this.simulation, model, this.streams);
    this.group = new EtcdGroup(this.simulation, this.network, model, this.streams, observer);
    this.simulation.handle({
      ...this.network.handlers,
      ...this.group.handlers,
      "client-timer": (client, detail) =>
        present(this.#clients[client], "a timer fired for an unknown client").handleTimer(detail),
      "etcd-planned": (slot) => this.#actions.take(slot)(),
    });
  }

  get now(): Micros {
    return this.simulation.now;
  }

  /** Creates a client process on a host. */
  clientHost(host: HostId): ClientHost {
    const client = new ClientHost(this.simulation, this.network, host, this.#clients.length);
    this.#clients.push(client);
    return client;
  }

  /** Schedules `action` at `timeUs`, which must not be in the past. */
  at(timeUs: Micros, action: () => void): void {
    this.simulation.schedule(timeUs, this.simulation.kinds["etcd-planned"], this.#actions.put(action));
  }

  /** Handles all events up to and including `untilUs`. */
  run(untilUs: Micros): void {
    this.simulation.run(untilUs);
  }
}
