/** The controllers of one kube-controller-manager process. */
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore, Controller } from "../core.ts";
import type { NodeLeases } from "../nodes/leases.ts";
import { NodeLifecycle } from "../nodes/node-lifecycle.ts";
import { TaintEviction } from "../nodes/taint-eviction.ts";
import { DaemonSetController } from "./daemon-set.ts";
import { DeploymentController } from "./deployment.ts";
import { EndpointSliceController } from "./endpoint-slice.ts";
import { JobController } from "./job.ts";
import { NodeTtlController } from "./node-ttl.ts";
import { PodGc } from "./pod-gc.ts";
import { ReplicaSetController } from "./replica-set.ts";
import { StatefulSetController } from "./stateful-set.ts";
import { WorkQueues } from "./work-queue.ts";

/**
 * The parts that all kube-controller-manager processes share. A shared controller has only one instance,
 * which runs on behalf of the most recent leader.
 */
export interface SharedParts {
  readonly leases: NodeLeases;
  /** The shared attach-detach controller. */
  readonly volumes: Controller;
  /** Shared controllers that are undefined unless the scenario needs them. */
  readonly optional: readonly (Controller | undefined)[];
  /**
   * Selects the unoptimised reference implementation of the node lifecycle controller for tests. It visits
   * all nodes in each periodic health check.
   */
  readonly isReference: boolean;
}

export type ControllerSet = ReturnType<typeof createControllerSet>;

/** `gracePeriodUs` returns the current --node-monitor-grace-period, which an operator can change. */
export function createControllerSet(core: ClusterCore, shared: SharedParts, gracePeriodUs: () => Micros) {
  const queues = new WorkQueues(core);
  const nodeLifecycle = new NodeLifecycle(core, shared.leases, shared.isReference, gracePeriodUs);
  const eviction = new TaintEviction(core);
  const podGc = new PodGc(core);
  // With an `ideal` control plane, nodes send no heartbeats and never fail, so the controllers that handle
  // node failures are left out.
  const nodeControllers =
    core.model.controlPlane.mode === "ideal"
      ? []
      : [new NodeTtlController(core), nodeLifecycle, eviction, podGc, shared.volumes];
  // Controllers start and are notified of changes in this order.
  const controllers: readonly Controller[] = [
    ...nodeControllers,
    new DeploymentController(core, queues),
    new ReplicaSetController(core, queues),
    new StatefulSetController(core, queues),
    new DaemonSetController(core, queues),
    new JobController(core, queues),
    new EndpointSliceController(core, queues),
    ...shared.optional.filter((controller) => controller !== undefined),
  ];
  const handlers = { ...nodeLifecycle.handlers, ...eviction.handlers, ...podGc.handlers, ...queues.handlers };
  const idleHandlers = { ...nodeLifecycle.idleHandlers, ...podGc.idleHandlers };
  return { controllers, handlers, idleHandlers, nodeLifecycle, queues };
}
