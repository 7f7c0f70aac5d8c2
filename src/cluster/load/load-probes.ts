/**
 * Simulates the probes of pods under load. An HTTP or gRPC probe of a Service's port waits behind the requests, and fails if it
 * times out or finds the queue full. An overload can therefore make pods unready or restart them, which
 * increases the load on the rest. Probes during container start-up are handled by the kubelet model.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Container } from "../../kube/api/containers.ts";
import type { ClusterCore } from "../core.ts";
import type { StartedPods } from "../discovery/discovery.ts";
import { failureProbability } from "../network/rules/outcome.ts";
import type { PodRecord } from "../store/records.ts";
import { type Application, applicationOf } from "./application.ts";
import type { Load } from "./load.ts";
import type { PodLoad } from "./load-pods.ts";
import { afterProbe, HEALTHY, type ProbeRule, type ProbeState, ruleOf } from "./rules/probes.ts";
import { responseTime } from "./rules/queue.ts";
import { queueOutcome } from "./rules/queue-outcome.ts";

/** The kubelet's reactions to probe results. */
export interface ProbedPods extends StartedPods {
  /** Applies a readiness probe result. The containers keep running. */
  setReadiness(pod: PodRecord, ready: boolean, by: "load"): void;
  /** Restarts the pod's containers after a failed liveness probe. */
  restart(pod: PodRecord, graceSeconds?: number): void;
}

interface TrackedProbe {
  readonly kind: "readiness" | "liveness";
  readonly rule: ProbeRule;
  readonly initialDelayUs: Micros;
  readonly graceSeconds: number | undefined;
  state: ProbeState;
}

export class LoadProbes {
  readonly #core: ClusterCore;
  readonly #kubelets: ProbedPods;
  readonly #probes = new WeakMap<PodLoad, readonly TrackedProbe[]>();
  restarts = 0;

  constructor(core: ClusterCore, load: Load, kubelets: ProbedPods) {
    this.#core = core;
    this.#kubelets = kubelets;
    const { pods } = load;
    let probed: readonly PodLoad[] = [];
    let revision = -1;
    load.onStep((atUs, stepUs) => {
      if (revision !== pods.revision) probed = [...pods.all].filter((pod) => this.#probesOf(pod).length > 0);
      revision = pods.revision;
      for (const pod of probed) this.#runProbes(pod, atUs, stepUs);
    });
  }

  #runProbes(load: PodLoad, atUs: Micros, stepUs: Micros): void {
    if (load.queue === undefined) return;
    for (const [index, probe] of this.#probesOf(load).entries()) {
      const { periodUs } = probe.rule;
      // A probe runs at each multiple of its period since the containers received their first request.
      const since = atUs - load.sinceUs;
      if (Math.floor(since / periodUs) === Math.floor((since - stepUs) / periodUs)) continue;
      if (atUs < this.#kubelets.startedUs(load.pod) + probe.initialDelayUs) continue;
      const succeeded = this.#probeSucceeds(load, probe.rule, atUs, index);
      const before = probe.state.healthy;
      probe.state = afterProbe(probe.state, probe.rule, succeeded);
      if (probe.state.healthy === before) continue;
      if (!probe.state.healthy)
        this.#core.observer.podFailed(
          load.pod,
          probe.kind === "readiness" ? "readinessFailed" : "livenessKill",
        );
      if (probe.kind === "readiness") this.#kubelets.setReadiness(load.pod, probe.state.healthy, "load");
      else if (!probe.state.healthy) {
        if (atUs > this.#core.model.warmUpUs) this.restarts++;
        this.#kubelets.restart(load.pod, probe.graceSeconds);
        return;
      }
    }
  }

  #probeSucceeds({ queue, pod }: PodLoad, { timeoutUs }: ProbeRule, atUs: Micros, index: number): boolean {
    if (queue === undefined) return true;
    const { curve, inSystem, load, serviceUs, refusedFraction, blockedUs = 0 } = queue;
    // A probe waits behind requests that are blocked in calls, but makes no calls itself.
    const late =
      blockedUs > 0
        ? failureProbability(queueOutcome(queue), timeoutUs)
        : responseTime(curve, inSystem, load, serviceUs, timeoutUs).late;
    const failing = 1 - (1 - late) * (1 - refusedFraction);
    if (failing < 1e-6 || failing > 1 - 1e-6) return failing < 0.5;
    const stream = this.#core.streams.counted(`load/probes/${pod.workload}/${index}`);
    return stream.uniform((pod.original ?? pod).id, atUs) >= failing;
  }

  #probesOf(load: PodLoad): readonly TrackedProbe[] {
    let probes = this.#probes.get(load);
    if (probes === undefined) {
      const application = applicationOf(this.#core.model, load.pod);
      probes = load.pod.template.spec.containers.flatMap((one) => trackedProbesOf(one, application));
      this.#probes.set(load, probes);
    }
    return probes;
  }
}

function trackedProbesOf(
  { readinessProbe, livenessProbe }: Container,
  application: Application,
): TrackedProbe[] {
  const probes = [
    ["readiness", readinessProbe],
    ["liveness", livenessProbe],
  ] as const;
  return probes.flatMap(([kind, probe]) =>
    probe !== undefined && application.sharesQueue(probe)
      ? [
          {
            kind,
            rule: ruleOf(probe),
            initialDelayUs: probe.initialDelaySeconds * SECOND,
            graceSeconds: probe.terminationGracePeriodSeconds,
            state: HEALTHY,
          },
        ]
      : [],
  );
}
