/** The front doors of a scenario as plain data, outermost first. Times in µs, centres and nodes by id. */
import type { Micros } from "../../../base/units/time.js";
import type { PassiveHealth } from "./passive.js";

/** A machine or process that a door stands on; each can fail by itself. */
export interface DoorHost {
  /** `<door>-<centre>-<ordinal from 0>` or `<door>-<node>`; of a door without a place the door's own name. */
  readonly name: string;
  /** -1: outside of all centres. */
  readonly centre: number;
  /** The cluster's node that it runs on, or -1: a machine of its own. */
  readonly node: number;
}

/** Something asked again and again; `failures` in a row are a loss, `successes` a return. */
export interface HealthCheck {
  readonly everyUs: Micros;
  readonly timeoutUs: Micros;
  readonly failures: number;
  readonly successes: number;
}

interface DoorBase {
  /** Unique. */
  readonly name: string;
  readonly hosts: readonly DoorHost[];
  /** Requests a second that one host carries; undefined: any number. */
  readonly hostCapacity?: number;
}

/** A name that leads to the nearest centre that its health checks find well. */
export interface NameDoor extends DoorBase {
  readonly kind: "dns";
  /** Where it may lead. */
  readonly centres: readonly number[];
  readonly ttlUs: Micros;
  readonly check: HealthCheck;
}

/** An address that one host has at a time (keepalived). */
export interface VrrpDoor extends DoorBase {
  readonly kind: "vrrp";
  readonly advertUs: Micros;
  /** The first host takes the address back when it returns from a restart. */
  readonly preempt: boolean;
  /** A script that gives the address away when nothing behind the host answers. */
  readonly check?: HealthCheck;
}

/** An address that all hosts announce (BIRD); routers share the connections out. */
export interface BgpDoor extends DoorBase {
  readonly kind: "bgp";
  readonly holdUs: Micros;
  readonly bfd?: { readonly intervalUs: Micros; readonly multiplier: number };
  /** `equal`: all hosts get their part; `nearest`: those that are nearest to the users' centre. */
  readonly paths: "equal" | "nearest";
  /** A script that withdraws the route when nothing behind the host answers. */
  readonly check?: HealthCheck;
}

/** Connections shared out among nodes whose port answers the checks (HAProxy, a cloud's balancer). */
export interface BalancerDoor extends DoorBase {
  readonly kind: "balancer";
  /** Whose nodes it sends to; undefined: those of the centre in which it stands. */
  readonly centres?: readonly number[];
  readonly check: HealthCheck;
  /** What a dead node does not take goes to another one. */
  readonly redispatch: boolean;
}

/** Connections shared out among nodes by a proxy that learns from failed requests alone (nginx). */
export interface NginxDoor extends DoorBase {
  readonly kind: "nginx";
  /** Whose nodes it sends to; undefined: those of the centre in which it stands. */
  readonly centres?: readonly number[];
  /** How long it waits for a silent node before it tries the next; users who give up before teach it nothing. */
  readonly connectTimeoutUs: Micros;
  readonly passive: PassiveHealth;
}

/** Nodes' own addresses, as clients have them in a list: nobody checks anything. */
export interface NodePortDoor extends DoorBase {
  readonly kind: "nodePort";
  readonly centres: readonly number[];
}

/** Proxies that run as pods (ingress-nginx), and ask the next pod where one does not answer. */
export interface IngressDoor extends DoorBase {
  readonly kind: "ingress";
  /** The Service that leads to them. */
  readonly namespace: string;
  readonly service: string;
  /** How long they wait for a silent pod before they try the next. */
  readonly connectTimeoutUs: Micros;
  /** Pods that one request may be sent to. */
  readonly tries: number;
  /** undefined: they remember no failures. */
  readonly passive?: PassiveHealth;
}

export type DoorModel = NameDoor | VrrpDoor | BgpDoor | BalancerDoor | NginxDoor | NodePortDoor | IngressDoor;

/** All hosts of all doors, in order: failures name them by their place in this list. */
export function hostsOf(doors: readonly DoorModel[] | undefined): readonly DoorHost[] {
  return (doors ?? []).flatMap(({ hosts }) => hosts);
}
