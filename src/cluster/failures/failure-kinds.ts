/**
 * What each kind of failure does to the things that it strikes. Whoever reckons up the damage asks here, so that no result
 * blames a failure for what it cannot do.
 */
import type { FailureModel } from "../model.js";

interface FailureKind {
  /** Nodes that it strikes run nothing until the repair. */
  readonly stopsNodes: boolean;
  /** Processes of the control plane that it strikes, alone or with their centre, do not run until the repair. */
  readonly stopsProcesses: boolean;
  /** A controller manager or scheduler that it strikes can't lead until the repair. */
  readonly stopsLeaders: boolean;
  /** Pods on the nodes that it strikes go on, and users reach them, until somebody in the cluster decides otherwise. */
  readonly sparesPods: boolean;
}

export const FAILURE_KINDS: Readonly<Record<FailureModel["kind"], FailureKind>> = {
  power: { stopsNodes: true, stopsProcesses: true, stopsLeaders: true, sparesPods: false },
  crash: { stopsNodes: true, stopsProcesses: true, stopsLeaders: true, sparesPods: false },
  // The control plane's own machines are no nodes: they stay on.
  shutdown: { stopsNodes: true, stopsProcesses: false, stopsLeaders: false, sparesPods: false },
  isolate: { stopsNodes: false, stopsProcesses: false, stopsLeaders: false, sparesPods: false },
  cut: { stopsNodes: false, stopsProcesses: false, stopsLeaders: false, sparesPods: true },
  slow: { stopsNodes: false, stopsProcesses: false, stopsLeaders: false, sparesPods: true },
  loseApi: { stopsNodes: false, stopsProcesses: false, stopsLeaders: false, sparesPods: true },
  notReady: { stopsNodes: false, stopsProcesses: false, stopsLeaders: false, sparesPods: true },
  // Processes of the control plane alone.
  pause: { stopsNodes: false, stopsProcesses: true, stopsLeaders: true, sparesPods: true },
  terminate: { stopsNodes: false, stopsProcesses: true, stopsLeaders: true, sparesPods: true },
  clock: { stopsNodes: false, stopsProcesses: false, stopsLeaders: false, sparesPods: true },
  // Its process runs, and is let in nowhere; kubelets the same.
  certificate: { stopsNodes: false, stopsProcesses: false, stopsLeaders: true, sparesPods: true },
  drain: { stopsNodes: false, stopsProcesses: false, stopsLeaders: false, sparesPods: true },
};
