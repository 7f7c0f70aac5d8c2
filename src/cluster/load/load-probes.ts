/**
 * Probes of pods that are busy: a probe waits in the queue like everybody else, and fails where it takes longer than its
 * timeout or finds the queue full. So an overload can take pods out of service, or restart them, and leave more to the
 * others. What probes make of a container that starts is the kubelet's.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { Container, Probe } from "../../kube/api/objects.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import type { Load } from "./load.js";
import type { PodLoad } from "./load-pods.js";
import { afterProbe, type ProbeRule, type ProbeState, WELL } from "./rules/probes.js";
import { responseTime } from "./rules/queue.js";

/** What a kubelet does about the verdicts. */
export interface ProbedPods {
  /** Its readiness probe says so: it keeps running. */
  setWell(pod: PodRecord, ready: boolean): void;
  /** Its liveness probe has it restarted. */
  restart(pod: PodRecord): void;
}

interface Watched {
  readonly kind: "readiness" | "liveness";
  readonly rule: ProbeRule;
  state: ProbeState;
}

export class LoadProbes {
  readonly #core: ClusterCore;
  readonly #kubelets: ProbedPods;
  readonly #watched = new WeakMap<PodLoad, readonly Watched[]>();
  restarts = 0;

  constructor(core: ClusterCore, load: Load, kubelets: ProbedPods) {
    this.#core = core;
    this.#kubelets = kubelets;
    load.onStep((atUs, stepUs) => {
      // A restart takes the pod out of the list that is being walked.
      for (const pod of [...load.pods.all]) this.#look(pod, atUs, stepUs);
    });
  }

  #look(load: PodLoad, atUs: Micros, stepUs: Micros): void {
    if (load.queue === undefined) return;
    for (const [nth, probe] of this.#probesOf(load).entries()) {
      const { periodUs } = probe.rule;
      // Ticks of a period since the containers began to answer.
      const since = atUs - load.sinceUs;
      if (Math.floor(since / periodUs) === Math.floor((since - stepUs) / periodUs)) continue;
      const answered = this.#isAnswered(load, probe.rule, atUs, nth);
      const before = probe.state.well;
      probe.state = afterProbe(probe.state, probe.rule, answered);
      if (probe.state.well === before) continue;
      if (probe.kind === "readiness") this.#kubelets.setWell(load.pod, probe.state.well);
      else if (!probe.state.well) {
        if (atUs > this.#core.model.warmUpUs) this.restarts++;
        this.#kubelets.restart(load.pod);
        return;
      }
    }
  }

  #isAnswered({ queue, pod }: PodLoad, { timeoutUs }: ProbeRule, atUs: Micros, nth: number): boolean {
    if (queue === undefined) return true;
    const { curve, inSystem, load, serviceUs, refusedShare } = queue;
    const { late } = responseTime(curve, inSystem, load, serviceUs, timeoutUs);
    const failing = 1 - (1 - late) * (1 - refusedShare);
    if (failing < 1e-6 || failing > 1 - 1e-6) return failing < 0.5;
    const draws = this.#core.streams.counted(`load/probes/${pod.workload}/${nth}`);
    return draws.uniform(pod.id, atUs) >= failing;
  }

  #probesOf(load: PodLoad): readonly Watched[] {
    let watched = this.#watched.get(load);
    if (watched === undefined) {
      watched = load.pod.template.spec.containers.flatMap(watchedOf);
      this.#watched.set(load, watched);
    }
    return watched;
  }
}

function watchedOf({ readinessProbe, livenessProbe }: Container): Watched[] {
  return [
    ...(readinessProbe === undefined
      ? []
      : [{ kind: "readiness" as const, rule: ruleOf(readinessProbe), state: WELL }]),
    ...(livenessProbe === undefined
      ? []
      : [{ kind: "liveness" as const, rule: ruleOf(livenessProbe), state: WELL }]),
  ];
}

function ruleOf({ periodSeconds, timeoutSeconds, failureThreshold, successThreshold }: Probe): ProbeRule {
  return {
    periodUs: periodSeconds * SECOND,
    timeoutUs: timeoutSeconds * SECOND,
    failureThreshold,
    successThreshold,
  };
}
