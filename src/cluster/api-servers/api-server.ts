/** One API server: its process, its connection to etcd, what it has in hand. */
import { present } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { Client, Request } from "./api-requests.js";
import { EtcdClients, RESOURCES } from "./etcd-clients.js";
import { ListQueue, Writers } from "./in-flight.js";
import { Refusals } from "./refusals.js";

/** Draws of more servers than this would share addresses. */
const SERVERS_MAX = 1_000;

export class Server {
  readonly id: number;
  readonly centre: number;
  /** Of its process, for the results. */
  readonly name: string;
  up = true;
  /** Start of its process; negative: before the run. */
  startedUs: Micros = -1;
  /** Stale starts carry an older number. */
  generation = 0;
  /** etcd member it talks to, or -1. */
  member = -1;
  /** Revision of the store that its watch cache has reached. */
  revision = 0;
  /** Requests being handled. */
  inHand = 0;
  /** A signal has stopped its process: connections stay open, and nobody answers. */
  paused = false;
  /** Stale looks at a paused one carry an older number. */
  pauses = 0;
  /** It has been silent for so long that its clients have given it up. */
  givenUp = false;
  /** How many failures let its serving certificate expire: clients don't connect to it any more. */
  expired = 0;
  readonly etcd: EtcdClients;
  /** What it works on at a time. */
  readonly lists: ListQueue;
  readonly writers: Writers<Client>;
  readonly refusals: Refusals;
  /** Requests that wait for its connection to etcd. */
  waiting: Request[] = [];
  /** Answers that it sends when it goes on. */
  answers: Request[] = [];

  constructor(core: ClusterCore, id: number) {
    const { instances, maxRequestsInflight, maxMutatingRequestsInflight } =
      core.model.controlPlane.apiServers;
    const { name, centre } = present(instances[id], "the model has the API server");
    const dials = core.streams.counted("api/etcd-dials");
    this.id = id;
    this.centre = centre;
    this.name = `kube-apiserver/${name}`;
    this.etcd = new EtcdClients((outage, resource, nth) =>
      dials.uniform(outage, (nth * RESOURCES.length + resource) * SERVERS_MAX + id),
    );
    this.lists = new ListQueue(maxRequestsInflight);
    this.writers = new Writers(maxMutatingRequestsInflight);
    this.refusals = new Refusals(core, this);
  }

  /** Its process has started: its connections to etcd are new, and no client waits. */
  started(now: Micros): void {
    this.up = true;
    this.startedUs = now;
    this.member = -1;
    this.etcd.restart(now);
    this.lists.clear();
  }

  /** Its process was killed, and what it held back is gone. */
  killed(): void {
    this.up = false;
    this.woken();
    this.waiting = [];
    this.answers = [];
  }

  /** No signal stops its process any more. */
  woken(): void {
    this.paused = false;
    this.givenUp = false;
  }
}
