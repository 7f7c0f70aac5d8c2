/** The two leader elections of the control plane. Each has its own kinds of event and its own settings. */
import type { Reconfiguration } from "../component.ts";
import type { ControllerManager } from "../controllers/controller-manager.ts";
import type { ClusterCore } from "../core.ts";
import type { Scheduler } from "../scheduler/scheduler.ts";
import { LeaderElection } from "./leader-election.ts";

export class ControllerManagerElection extends LeaderElection {
  readonly #manager: ControllerManager;

  constructor(core: ClusterCore, manager: ControllerManager) {
    const { instances, leaderElection } = core.model.controlPlane.controllerManager;
    const events = { tick: "controller-elector-tick", restart: "controller-elector-restart" } as const;
    super(core, "kube-controller-manager", instances, leaderElection, events, manager);
    this.#manager = manager;
  }

  readonly handlers = {
    "controller-elector-tick": (candidate: number, generation: number) => this.tick(candidate, generation),
    "controller-elector-restart": (candidate: number, generation: number) =>
      this.restarted(candidate, generation),
  };

  readonly idleHandlers = {
    "controller-elector-tick": (candidate: number, generation: number) =>
      this.idleTimer(candidate, generation),
  };

  reconfigure({ nodeMonitorGracePeriodUs }: Reconfiguration): void {
    if (nodeMonitorGracePeriodUs === undefined) return;
    this.#manager.configure(nodeMonitorGracePeriodUs);
    this.restartAll();
  }
}

export class SchedulerElection extends LeaderElection {
  readonly #scheduler: Scheduler;

  constructor(core: ClusterCore, scheduler: Scheduler) {
    const { instances, leaderElection } = core.model.controlPlane.scheduler;
    const events = { tick: "scheduler-elector-tick", restart: "scheduler-elector-restart" } as const;
    super(core, "kube-scheduler", instances, leaderElection, events, scheduler);
    this.#scheduler = scheduler;
  }

  readonly handlers = {
    "scheduler-elector-tick": (candidate: number, generation: number) => this.tick(candidate, generation),
    "scheduler-elector-restart": (candidate: number, generation: number) =>
      this.restarted(candidate, generation),
  };

  readonly idleHandlers = {
    "scheduler-elector-tick": (candidate: number, generation: number) =>
      this.idleTimer(candidate, generation),
  };

  reconfigure({ policy }: Reconfiguration): void {
    if (policy === undefined) return;
    this.#scheduler.configure(policy);
    this.restartAll();
  }
}
