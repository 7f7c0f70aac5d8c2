/**
 * An API server's connections to etcd: one for each kind of object, which break together and come back each by itself
 * (measured: after 120 s without etcd, leases could be written 55 s after its return, and pods after 61 s).
 */
import type { Micros } from "../../base/units/time.js";
import type { ApiWrite } from "../store/writes.js";
import { type Draw, reconnectedUs } from "./reconnection.js";

/** Kinds of object that are told apart. */
export const RESOURCES = ["leases", "pods", "others"] as const;
export type Resource = (typeof RESOURCES)[number];

/** `gone`: no member's process answers; `silent`: it stands still, with its connections open. */
export type EtcdState = "there" | "gone" | "silent";

export class EtcdClients {
  readonly #draw: (outage: number, resource: number, nth: number) => number;
  #state: EtcdState = "there";
  #sinceUs: Micros = 0;
  #outages = 0;
  readonly #fromUs: Micros[] = RESOURCES.map(() => 0);

  constructor(draw: (outage: number, resource: number, nth: number) => number) {
    this.#draw = draw;
  }

  works(resource: Resource, now: Micros): boolean {
    return this.#state === "there" && now >= (this.#fromUs[RESOURCES.indexOf(resource)] as number);
  }

  /** A new process: its first connections stand as soon as there is an etcd. */
  restart(now: Micros): void {
    this.#state = "there";
    this.#sinceUs = now;
    this.#fromUs.fill(now);
  }

  /** How etcd is now. Returns when each connection works again, where it came back just now. */
  see(state: EtcdState, now: Micros): readonly Micros[] {
    const before = this.#state;
    if (state === before) return [];
    this.#state = state;
    if (before === "there") {
      this.#sinceUs = now;
      this.#outages++;
    }
    if (state !== "there") return [];
    const { length } = RESOURCES;
    for (let resource = 0; resource < length; resource++) {
      const draw: Draw = (nth) => this.#draw(this.#outages, resource, nth);
      this.#fromUs[resource] = reconnectedUs(this.#sinceUs, now, before === "silent", draw);
    }
    return this.#fromUs;
  }
}

/** Whose connection a write takes. Leases are not written one by one. */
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
