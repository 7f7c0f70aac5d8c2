/** The state of one kube-apiserver: its process, its connections to etcd and its in-flight requests. */
import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Client, Request } from "./api-requests.ts";
import { EtcdClients, RESOURCES } from "./etcd-clients.ts";
import { ListQueue, Writers } from "./in-flight.ts";
import { Rejections } from "./rejections.ts";

/**
 * The server id is part of the index of each random number for etcd reconnections. With more API servers than
 * this, two of them would get the same random numbers.
 */
const MAX_SERVERS = 1_000;

export class Server {
  readonly id: number;
  readonly centre: number;
  /** The name of the process in the results. */
  readonly name: string;
  up = true;
  /** When the process started. Negative if it started before the run. */
  startedUs: Micros = -1;
  /** Incremented on each crash and restart, so that outdated `api-started` events are ignored. */
  generation = 0;
  /** The etcd member that the server uses, or -1. */
  member = -1;
  /** The store revision that the watch cache has reached. */
  revision = 0;
  /** The number of requests that the server is handling. */
  activeRequests = 0;
  /** The process is stopped by SIGSTOP. Its connections stay open, but it does not respond. */
  paused = false;
  /** Incremented on each pause, so that timeouts from an earlier pause are ignored. */
  pauses = 0;
  /** True once the API server has been paused for so long that its clients have closed their connections. */
  abandoned = false;
  /**
   * The number of active injected failures that make the serving certificate expire. While it is above 0,
   * clients cannot open new connections.
   */
  expired = 0;
  readonly etcd: EtcdClients;
  /** The in-flight limits for reads (`lists`) and writes (`writers`). */
  readonly lists: ListQueue;
  readonly writers: Writers<Client>;
  readonly rejections: Rejections;
  /** Requests that wait for the connection to etcd, or for the paused process to resume. */
  waiting: Request[] = [];
  /** Requests whose responses are sent when the paused process resumes. */
  pendingResponses: Request[] = [];

  constructor(core: ClusterCore, id: number) {
    const { instances, maxRequestsInflight, maxMutatingRequestsInflight } =
      core.model.controlPlane.apiServers;
    const { name, centre } = present(instances[id], "the model has the API server");
    const dialStream = core.streams.counted("api/etcd-dials");
    this.id = id;
    this.centre = centre;
    this.name = `kube-apiserver/${name}`;
    this.etcd = new EtcdClients((outage, resource, nth) =>
      dialStream.uniform(outage, (nth * RESOURCES.length + resource) * MAX_SERVERS + id),
    );
    this.lists = new ListQueue(maxRequestsInflight);
    this.writers = new Writers(maxMutatingRequestsInflight);
    this.rejections = new Rejections(core, this);
  }

  /** Records that the process has started. It has new etcd connections and no queued list requests. */
  started(now: Micros): void {
    this.up = true;
    this.startedUs = now;
    this.member = -1;
    this.etcd.restart(now);
    this.lists.clear();
  }

  /** Records that the process was killed, which discards its queued requests and responses. */
  killed(): void {
    this.up = false;
    this.resumed();
    this.waiting = [];
    this.pendingResponses = [];
  }

  /** Records that the process is not paused any more. */
  resumed(): void {
    this.paused = false;
    this.abandoned = false;
  }
}
