/** A self-contained simulation of an etcd group with its network and clients, as used by etcd studies. */
import { present } from "../base/assert.ts";
import type { Micros } from "../base/units/time.ts";
import { RandomStreams } from "../engine/random.ts";
import { Simulation } from "../engine/simulation.ts";
import { SlotTable } from "../engine/slots.ts";
import { ClientHost } from "./clients/client.ts";
import { ETCD_EVENTS, type EtcdEvent } from "./events.ts";
import { EtcdGroup } from "./group.ts";
import type { EtcdObserver } from "./group-types.ts";
import type { EtcdModel, HostId } from "./model.ts";
import { TcpNetwork } from "./tcp/tcp.ts";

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
