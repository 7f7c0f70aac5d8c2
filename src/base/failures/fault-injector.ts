/**
 * The interface through which a kind of failure acts on a cluster. It lets the table of failure kinds be
 * defined without importing the simulation.
 */
import type { Micros } from "../units/time.ts";
import type { FailureTarget } from "./targets.ts";

/** How much a link or a disk is degraded. */
export interface Slowdown {
  /** The factor by which every message or disk sync takes longer. */
  readonly latency: number;
  /** The additional fraction of packets that a link loses, from 0 to 1. Disks lose nothing. */
  readonly loss: number;
}

export interface ClockSkew {
  /** The amount by which the clock jumps. It is 0 or negative, because clocks are only set back. */
  readonly byUs: Micros;
  /** The speed of the clock relative to real time. A correct clock has the rate 1. */
  readonly rate: number;
}

export interface ProviderFault {
  /** Whether a launch fails with an error, or gives a machine that never registers as a Node. */
  readonly launches: "refused" | "neverJoin";
}

export interface DataDamage {
  /** How long before the time of the failure, which is its notice, the damage began. */
  readonly unnoticedUs: Micros;
  /** Whether the backups that are not protected and the delayed replica are destroyed too. */
  readonly destroysBackups: boolean;
}

/** The groups of settings that only some failure kinds have. */
export interface FailureParameters {
  readonly slow?: Slowdown;
  readonly clock?: ClockSkew;
  readonly provider?: ProviderFault;
  readonly spot?: { readonly noticeUs: Micros };
  readonly damage?: DataDamage;
}

/**
 * Faults and their repairs. Faults are counted: if two failures cause the same fault, it lasts until both have been
 * repaired. Methods that act on nodes accept any target and apply to all nodes in it.
 */
export interface FaultInjector {
  /** Stops the nodes at once. A centre or site also loses its control plane processes and its links. */
  powerOff(target: FailureTarget): void;
  powerOn(target: FailureTarget): void;
  /** Powers the nodes off after a graceful node shutdown. The control plane's own machines stay on. */
  shutDown(target: FailureTarget): void;
  startUp(target: FailureTarget): void;
  drain(target: FailureTarget): void;
  uncordon(target: FailureTarget): void;
  /** Terminates the nodes' cloud instances. If `noticeUs` is positive, the nodes are first drained for so long. */
  terminateInstances(target: FailureTarget, noticeUs: Micros): void;
  replaceInstances(target: FailureTarget): void;
  /** Takes down the provider's API in a centre or site. */
  failProvider(target: FailureTarget, fault: ProviderFault): void;
  restoreProvider(target: FailureTarget, fault: ProviderFault): void;

  /** Disconnects a node or rack from its centre's network, or a centre or site from all other centres. */
  isolate(target: FailureTarget): void;
  rejoin(target: FailureTarget): void;
  setLinkDown(target: FailureTarget): void;
  setLinkUp(target: FailureTarget): void;
  /** Degrades a link, the whole network of a centre or site, or the disk of an etcd member. */
  addSlowdown(target: FailureTarget, slowdown: Slowdown): void;
  removeSlowdown(target: FailureTarget, slowdown: Slowdown): void;

  /** Sends SIGKILL to a process or to containers. Kubelets restart containers without a repair. */
  kill(target: FailureTarget): void;
  /** Sends SIGTERM to a process. After it has exited, it is down like a killed one. */
  terminate(target: FailureTarget): void;
  restart(target: FailureTarget): void;
  /** Sends SIGSTOP to a control plane process. */
  pause(target: FailureTarget): void;
  resume(target: FailureTarget): void;
  /** Expires the certificate of a control plane process. */
  expireCertificate(target: FailureTarget): void;
  renewCertificate(target: FailureTarget): void;

  /** Damages the data of a store, with all its replicas. Only a restore undoes that. */
  damageData(target: FailureTarget, damage: DataDamage): void;

  /** Keeps the kubelets from reaching any API server. */
  blockApi(target: FailureTarget): void;
  unblockApi(target: FailureTarget): void;
  /** Sets the Ready condition that the kubelets report for their nodes. */
  reportReady(target: FailureTarget, isReady: boolean): void;
  skewClocks(target: FailureTarget, skew: ClockSkew): void;
  correctClocks(target: FailureTarget, skew: ClockSkew): void;
}
