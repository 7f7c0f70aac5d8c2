/**
 * An API server's connections to etcd. There is one for each resource type. They all break together, but each
 * reconnects with its own back-off. This was measured on a real cluster: after an etcd outage of 120 s,
 * Leases could be written 55 s after etcd returned, and pods after 61 s.
 */
import type { Micros } from "../../base/units/time.ts";
import type { ApiWrite } from "../store/writes.ts";
import { reconnectedUs, type SampleWait } from "./reconnection.ts";

/** The resource types that are modelled with separate connections. */
export const RESOURCES = ["leases", "pods", "others"] as const;
export type Resource = (typeof RESOURCES)[number];

/**
 * The state of etcd as one API server sees it. `down` means that the etcd process has exited, so connections
 * are refused. `unresponsive` means that the etcd member is paused and its connections are still open.
 */
export type EtcdState = "available" | "down" | "unresponsive";

export class EtcdClients {
  readonly #sample: (outage: number, resource: number, nth: number) => number;
  #state: EtcdState = "available";
  #sinceUs: Micros = 0;
  #outages = 0;
  readonly #connectedAtUs: Micros[] = RESOURCES.map(() => 0);

  constructor(sample: (outage: number, resource: number, nth: number) => number) {
    this.#sample = sample;
  }

  isConnected(resource: Resource, now: Micros): boolean {
    return this.#state === "available" && now >= (this.#connectedAtUs[RESOURCES.indexOf(resource)] as number);
  }

  /**
   * Resets the connections for a new process, which connects without back-off as soon as etcd is available.
   */
  restart(now: Micros): void {
    this.#state = "available";
    this.#sinceUs = now;
    this.#connectedAtUs.fill(now);
  }

  /**
   * Records the current state of etcd. If etcd has just become available again, returns the time at which
   * each connection works again.
   */
  update(state: EtcdState, now: Micros): readonly Micros[] {
    const before = this.#state;
    if (state === before) return [];
    this.#state = state;
    if (before === "available") {
      this.#sinceUs = now;
      this.#outages++;
    }
    if (state !== "available") return [];
    const { length } = RESOURCES;
    for (let resource = 0; resource < length; resource++) {
      const sample: SampleWait = (nth) => this.#sample(this.#outages, resource, nth);
      this.#connectedAtUs[resource] = reconnectedUs(this.#sinceUs, now, before === "unresponsive", sample);
    }
    return this.#connectedAtUs;
  }
}

/**
 * Returns the resource type whose etcd connection an API write uses. It never returns `leases`, because Lease
 * renewals are not simulated as individual writes.
 */
export function resourceOf({ type }: ApiWrite): Resource {
  switch (type) {
    case "createPod":
    case "bindPod":
    case "podUnschedulable":
    case "removeGates":
    case "deletePod":
    case "evictPod":
    case "removePod":
    case "disruptionTarget":
    case "podStatus":
      return "pods";
    default:
      return "others";
  }
}
