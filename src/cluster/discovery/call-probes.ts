/**
 * Simulates the probes whose handlers call another Service (`probes` of a call). Such a probe fails on every pod at
 * once when the callee is down, although the pods could still answer the requests that do not need it.
 *
 * The kubelet model computes when the probes of a starting container would succeed, and this class holds the pod back
 * or kills its containers if the call fails. A probe whose result cannot change is not run until a request path
 * changes, so a healthy cluster costs no events.
 */
import type { CauseKindName } from "../../base/metrics/cause-kinds.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Probe } from "../../kube/api/containers.ts";
import type { ClusterCore } from "../core.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";
import { applicationOf } from "../load/application.ts";
import type { Load } from "../load/load.ts";
import { afterProbe, HEALTHY, type ProbeState, ruleOf } from "../load/rules/probes.ts";
import type { PodRecord } from "../store/records.ts";
import type { Traffic } from "../traffic/traffic.ts";
import type { Call, Discovery } from "./discovery.ts";
import { PROBE_KINDS, type ProbeKind } from "./rules/model.ts";

const CAUSE_OF: Readonly<Record<ProbeKind, CauseKindName>> = {
  readiness: "readinessDependency",
  liveness: "livenessDependency",
  startup: "startupDependency",
};

export type ProbingKubelets = Pick<
  Kubelets,
  "addProber" | "startedUs" | "restart" | "setReadiness" | "isServing" | "isProbed"
>;

/** A smaller probability is a rounding error. */
const FAILING_MIN = 1e-6;

/** The containers of a pod, from one start until they exit. */
interface Containers {
  readonly pod: PodRecord;
  readonly startedUs: Micros;
  readonly probes: Map<ProbeKind, CallingProbe>;
  /** Whether the pod would be Ready if no probe made a call. */
  isOtherwiseReady: boolean;
}

interface CallingProbe {
  readonly containers: Containers;
  readonly kind: ProbeKind;
  readonly spec: Probe;
  readonly calls: readonly Call[];
  state: ProbeState;
}

export class CallProbes {
  readonly #core: ClusterCore;
  readonly #kubelets: ProbingKubelets;
  readonly #traffic: Traffic;
  readonly #discovery: Discovery;
  readonly #load: Load | undefined;
  readonly #containers = new WeakMap<PodRecord, Containers>();
  /** The probes whose next run is scheduled, by the subject of that event. */
  readonly #due = new Map<number, CallingProbe>();
  readonly #idle = new Set<CallingProbe>();
  #lastSubject = 0;

  /** Returns undefined unless a probe makes a call. */
  static of(
    core: ClusterCore,
    kubelets: ProbingKubelets,
    traffic: Traffic,
    load?: Load,
  ): CallProbes | undefined {
    const { discovery } = traffic.outcomes;
    return discovery?.calls.some(({ probes }) => probes !== undefined)
      ? new CallProbes(core, kubelets, traffic, discovery, load)
      : undefined;
  }

  constructor(
    core: ClusterCore,
    kubelets: ProbingKubelets,
    traffic: Traffic,
    discovery: Discovery,
    load?: Load,
  ) {
    this.#core = core;
    this.#kubelets = kubelets;
    this.#traffic = traffic;
    this.#discovery = discovery;
    this.#load = load;
    kubelets.addProber({
      failure: "call",
      started: (pod) => this.#track(pod, false),
      passes: (pod) => this.#passes(pod),
    });
    traffic.onPathsChanged(() => {
      for (const probe of this.#idle) this.#schedule(probe);
      this.#idle.clear();
    });
  }

  /** The probes of an adopted pod have another phase. */
  takeOver(): boolean {
    return false;
  }

  readonly handlers = {
    "call-probe": (subject: number) => {
      const probe = this.#due.get(subject);
      this.#due.delete(subject);
      if (probe !== undefined && this.#isRunning(probe)) this.#run(probe);
    },
  };

  /** Adopts the pods that are Ready at the start of the run, such as those of a snapshot. */
  start(): void {
    for (const pod of this.#core.store.livePods) if (pod.ready) this.#track(pod, true);
  }

  #track(pod: PodRecord, isReady: boolean): void {
    const own = this.#discovery.callsFrom(pod.workload);
    if (!own.some(({ probes }) => probes !== undefined)) return;
    const startedUs = this.#kubelets.startedUs(pod);
    const containers: Containers = { pod, startedUs, probes: new Map(), isOtherwiseReady: isReady };
    this.#containers.set(pod, containers);
    for (const kind of PROBE_KINDS) {
      const calls = own.filter(({ probes }) => probes?.includes(kind));
      const spec = this.#specOf(pod, kind);
      if (calls.length === 0 || spec === undefined || (isReady && kind === "startup")) continue;
      const probe = { containers, kind, spec, calls, state: HEALTHY };
      containers.probes.set(kind, probe);
      this.#schedule(probe);
    }
  }

  /** Returns the probe of the container that handles the requests, or else that of the first that has one. */
  #specOf(pod: PodRecord, kind: ProbeKind): Probe | undefined {
    const { container } = applicationOf(this.#core.model, pod);
    return [container, ...pod.template.spec.containers].map((one) => one?.[`${kind}Probe`]).find(Boolean);
  }

  /** Runs the probes that must succeed before a pod becomes Ready, at the time at which they otherwise would. */
  #passes(pod: PodRecord): boolean {
    const containers = this.#containers.get(pod);
    if (containers === undefined) return true;
    containers.isOtherwiseReady = true;
    for (const kind of ["startup", "readiness"] as const) {
      const probe = containers.probes.get(kind);
      if (probe === undefined) continue;
      const failed = this.#failedCall(probe);
      if (failed === undefined) {
        if (kind === "startup") containers.probes.delete(kind);
        continue;
      }
      if (kind === "readiness") probe.state = { healthy: false, streak: 0 };
      this.#blame(probe, failed);
      return false;
    }
    return true;
  }

  #run(probe: CallingProbe): void {
    const { containers, kind, spec } = probe;
    const { pod, probes, isOtherwiseReady } = containers;
    // The other probes wait until the startup probe has succeeded (doProbe in pkg/kubelet/prober/worker.go).
    if (kind !== "startup" && (probes.has("startup") || (kind === "readiness" && !isOtherwiseReady))) {
      this.#schedule(probe);
      return;
    }
    const failed = this.#failedCall(probe);
    if (kind === "startup" && failed === undefined) {
      this.#startupCallSucceeded(probe);
      return;
    }
    const wasHealthy = probe.state.healthy;
    probe.state = afterProbe(probe.state, ruleOf(spec), failed === undefined);
    const { healthy, streak } = probe.state;
    if (!healthy && failed !== undefined) this.#blame(probe, failed);
    if (!healthy && kind !== "readiness") {
      this.#kubelets.restart(pod, spec.terminationGracePeriodSeconds);
      return;
    }
    if (healthy !== wasHealthy) this.#kubelets.setReadiness(pod, healthy, "call");
    // Under load, the result also changes with the callee's queues, of which no listener is notified.
    const isSettled = streak === 0 && this.#load === undefined && this.#isCertain(probe, healthy);
    if (isSettled) this.#idle.add(probe);
    else this.#schedule(probe);
  }

  #startupCallSucceeded(probe: CallingProbe): void {
    const { pod, probes, isOtherwiseReady } = probe.containers;
    if (!isOtherwiseReady && !this.#kubelets.isServing(pod)) {
      // The probe still fails, because the application does not listen yet. The kubelet model decides if that kills it.
      probe.state = { healthy: true, streak: probe.state.streak + 1 };
      this.#schedule(probe);
      return;
    }
    probes.delete("startup");
    if (isOtherwiseReady && this.#passes(pod)) this.#kubelets.setReadiness(pod, true, "call");
  }

  /** Makes each call once, and returns the first that fails. */
  #failedCall(probe: CallingProbe): Call | undefined {
    const { pod } = probe.containers;
    return probe.calls.find((call) => {
      const failing = this.#failureProbability(probe, call);
      if (failing < FAILING_MIN || failing > 1 - FAILING_MIN) return failing > 0.5;
      const stream = this.#core.streams.counted(`probes/${pod.workload}/${probe.kind}/${call.callee}`);
      return stream.uniform((pod.original ?? pod).id, this.#core.sim.now) < failing;
    });
  }

  #isCertain(probe: CallingProbe, succeeds: boolean): boolean {
    const failing = Math.max(...probe.calls.map((call) => this.#failureProbability(probe, call)));
    return succeeds ? failing < FAILING_MIN : failing > 1 - FAILING_MIN;
  }

  #failureProbability({ containers: { pod }, spec }: CallingProbe, call: Call): number {
    if (!this.#core.network.nodeOnNetwork(pod.node)) return 1;
    const unanswered = 1 - this.#discovery.attemptSuccessRate(call, pod, this.#centreOf(pod));
    const late = this.#load?.attemptFailureProbability(pod, call, spec.timeoutSeconds * SECOND) ?? 0;
    return Math.max(unanswered, late);
  }

  #blame({ containers: { pod }, kind }: CallingProbe, call: Call): void {
    // A pod that is cut off with its node is out of service for that reason, but its restarts are due to the probe.
    if (kind === "readiness" && !this.#core.network.nodeOnNetwork(pod.node)) return;
    const { requests } = this.#traffic;
    const failure = requests.diagnose().failureOfCall(call, pod, this.#centreOf(pod));
    const problem = { kind: CAUSE_OF[kind], detail: `Service ${call.namespace}/${call.service}` };
    requests.losses.podFailed(pod, problem, failure);
  }

  /** A probe runs at each multiple of its period since the containers started, but not within its initial delay. */
  #schedule(probe: CallingProbe): void {
    const { sim } = this.#core;
    const { startedUs } = probe.containers;
    const periodUs = probe.spec.periodSeconds * SECOND;
    const earliestUs = Math.max(sim.now + 1 - startedUs, probe.spec.initialDelaySeconds * SECOND);
    this.#due.set(++this.#lastSubject, probe);
    const atUs = startedUs + Math.ceil(earliestUs / periodUs) * periodUs;
    sim.schedule(atUs, sim.kinds["call-probe"], this.#lastSubject);
  }

  #isRunning({ containers, kind }: CallingProbe): boolean {
    const { pod, probes, startedUs } = containers;
    return probes.has(kind) && this.#kubelets.isProbed(pod) && this.#kubelets.startedUs(pod) === startedUs;
  }

  #centreOf({ node }: PodRecord): number {
    return this.#core.model.topology.nodes[node]?.centre ?? -1;
  }
}
