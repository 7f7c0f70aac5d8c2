/**
 * The author's failures: when each strikes, what it hits, when it is repaired. Overlapping failures are counted, so
 * that a thing is up again only when everything that took it down has been repaired.
 */
import { assert, present, unreachable } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { quantile } from "../../engine/variates.js";
import type { ClusterCore } from "../core.js";
import type { FailureModel, FailureTarget } from "../model.js";
import type { NetworkState } from "../network/network.js";
import type { LeaseBook } from "../nodes/leases.js";
import type { PodRecord } from "../store/records.js";
import { centresOf, nodesOf, podKey, processesIn, targetsNow } from "./failure-targets.js";

/** Longer than any run; a heavy tail may draw times that the clock has no numbers for. */
const NEVER_US = 2 ** 52;

interface ProcessSwitch {
  crash(id: number): void;
  restart(id: number): void;
}

interface PauseSwitch {
  pause(id: number): void;
  resume(id: number): void;
}

interface CertificateSwitch {
  expire(id: number): void;
  renew(id: number): void;
}

interface LeaderSwitch extends ProcessSwitch, PauseSwitch, CertificateSwitch {
  terminate(centre: number): void;
}

/** What failures switch off and on, beside the network. */
export interface FailureTargets {
  readonly network: NetworkState;
  readonly etcd: ProcessSwitch &
    PauseSwitch &
    CertificateSwitch & {
      slow(member: number, times: number): void;
      hasten(member: number, times: number): void;
    };
  readonly apiServers: ProcessSwitch & PauseSwitch & CertificateSwitch;
  readonly controllerManager: LeaderSwitch;
  readonly scheduler: LeaderSwitch;
  readonly kubelets: {
    powerOff(node: number): void;
    powerOn(node: number): void;
    isolate(node: number): void;
    reconnect(node: number): void;
    loseApi(node: number): void;
    findApi(node: number): void;
    callReady(node: number, well: boolean): void;
    shutDown(node: number, off: () => void): void;
    crash(pod: PodRecord, withSandbox: boolean): void;
  };
  readonly clocks: Pick<LeaseBook, "clockFails" | "clockMended">;
  /** Undefined: users get in without front doors. */
  readonly doors:
    | { terminate(host: number): void; crash(host: number): void; restart(host: number): void }
    | undefined;
  readonly people: { drain(nodes: readonly number[]): void; uncordon(nodes: readonly number[]): void };
  /** The network is another than before. */
  networkChanged(): void;
}

export class Failures {
  readonly #core: ClusterCore;
  readonly #targets: FailureTargets;
  readonly #draws: readonly CounterBasedStream[];
  /** Processes by name: how many failures hold each down. */
  readonly #down = new Map<string, number>();
  /** The same for those that are paused. */
  readonly #still = new Map<string, number>();
  /** Nodes that are being shut down and still have power: how many failures want them off. */
  readonly #goingDown = new Map<number, number>();
  /** By failure and occurrence: what it struck, where that was found out only then. */
  readonly #struck = new Map<string, readonly FailureTarget[]>();

  constructor(core: ClusterCore, targets: FailureTargets) {
    this.#core = core;
    this.#targets = targets;
    this.#draws = core.model.failures.map((failure) => core.streams.counted(`failure/${failure.name}`));
  }

  /** Before the run. */
  start(): void {
    const { sim, model } = this.#core;
    model.failures.forEach((failure, index) => {
      if (failure.occurrence.kind === "at") {
        failure.occurrence.timesUs.forEach((at, occurrence) => {
          sim.schedule(at, sim.kinds["failure-begin"], index, occurrence);
        });
      } else {
        this.#scheduleDrawn(index, 0, failure.occurrence.notBeforeUs);
      }
    });
  }

  readonly handlers = {
    "failure-begin": (index: number, occurrence: number) => this.#begin(index, occurrence),
    "failure-end": (index: number, occurrence: number) => this.#end(index, occurrence),
    "link-carries": (link: number) => {
      this.#targets.network.carriesAgain(link);
      this.#changed();
    },
  };

  #begin(index: number, occurrence: number): void {
    const { sim, observer } = this.#core;
    const failure = this.#failure(index);
    const targets = targetsNow(failure.targets, this.#core.store.livePods);
    if (targets !== failure.targets) this.#struck.set(`${index}/${occurrence}`, targets);
    const repairDueUs =
      failure.repairUs === undefined
        ? undefined
        : sim.now + Math.max(1, this.#draw(index, failure.repairUs, occurrence, 1));
    observer.failure("begin", index, occurrence, targets, repairDueUs);
    for (const target of targets) this.#strike(failure, target);
    this.#changed();
    if (repairDueUs !== undefined) sim.schedule(repairDueUs, sim.kinds["failure-end"], index, occurrence);
  }

  #end(index: number, occurrence: number): void {
    const { sim, observer } = this.#core;
    const failure = this.#failure(index);
    const targets = this.#struck.get(`${index}/${occurrence}`) ?? failure.targets;
    for (const target of targets) this.#repair(failure, target);
    observer.failure("end", index, occurrence, targets);
    this.#changed();
    if (failure.occurrence.kind === "drawn") this.#scheduleDrawn(index, occurrence + 1, sim.now);
  }

  #scheduleDrawn(index: number, occurrence: number, from: Micros): void {
    const { sim, model } = this.#core;
    const failure = this.#failure(index);
    assert(failure.occurrence.kind === "drawn", "only a drawn failure is drawn");
    const at = from + Math.max(1, this.#draw(index, failure.occurrence.timeToFailureUs, occurrence, 0));
    if (at <= model.horizonUs) sim.schedule(at, sim.kinds["failure-begin"], index, occurrence);
  }

  #draw(index: number, variate: Variate, occurrence: number, purpose: number): Micros {
    const draws = present(this.#draws[index], "a failure has its draws");
    return Math.min(NEVER_US, Math.round(quantile(variate, draws.uniform(occurrence, purpose))));
  }

  #strike(failure: FailureModel, target: FailureTarget): void {
    switch (failure.kind) {
      case "power":
        this.#powerOff(target);
        break;
      case "isolate":
        this.#isolate(target, true);
        break;
      case "crash":
        this.#process(target, true);
        break;
      case "terminate":
        this.#terminate(target);
        break;
      case "pause":
        this.#pause(target, true);
        break;
      case "cut":
        assert(target.kind === "link", "only links are cut");
        this.#targets.network.cut(target.from, target.to);
        break;
      case "slow":
        this.#slow(failure, target, true);
        break;
      case "loseApi":
        for (const node of nodesOf(this.#core.model.topology, target)) this.#targets.kubelets.loseApi(node);
        break;
      case "notReady":
        for (const node of nodesOf(this.#core.model.topology, target))
          this.#targets.kubelets.callReady(node, false);
        break;
      case "shutdown":
        for (const node of nodesOf(this.#core.model.topology, target)) this.#shutDown(node);
        break;
      case "drain":
        this.#targets.people.drain(nodesOf(this.#core.model.topology, target));
        break;
      case "clock":
        for (const node of nodesOf(this.#core.model.topology, target))
          this.#targets.clocks.clockFails(node, present(failure.clock, "what is wrong with the clocks"));
        break;
      case "certificate":
        this.#certificate(target, true);
        break;
      default:
        unreachable(failure.kind);
    }
  }

  #repair(failure: FailureModel, target: FailureTarget): void {
    switch (failure.kind) {
      case "power":
        this.#powerOn(target);
        break;
      case "isolate":
        this.#isolate(target, false);
        break;
      case "crash":
      case "terminate":
        this.#process(target, false);
        break;
      case "pause":
        this.#pause(target, false);
        break;
      case "cut":
        assert(target.kind === "link", "only links are cut");
        this.#targets.network.heal(target.from, target.to);
        break;
      case "slow":
        this.#slow(failure, target, false);
        break;
      case "loseApi":
        for (const node of nodesOf(this.#core.model.topology, target)) this.#targets.kubelets.findApi(node);
        break;
      case "notReady":
        for (const node of nodesOf(this.#core.model.topology, target))
          this.#targets.kubelets.callReady(node, true);
        break;
      case "shutdown":
        for (const node of nodesOf(this.#core.model.topology, target)) this.#start(node);
        break;
      case "drain":
        this.#targets.people.uncordon(nodesOf(this.#core.model.topology, target));
        break;
      case "clock":
        for (const node of nodesOf(this.#core.model.topology, target))
          this.#targets.clocks.clockMended(node, present(failure.clock, "what is wrong with the clocks"));
        break;
      case "certificate":
        this.#certificate(target, false);
        break;
      default:
        unreachable(failure.kind);
    }
  }

  /** Of processes their own; of everything else those of its kubelets, without which no API server lets them in. */
  #certificate(target: FailureTarget, isExpired: boolean): void {
    const { etcd, apiServers, kubelets } = this.#targets;
    const deed = isExpired ? "expire" : "renew";
    switch (target.kind) {
      case "etcdMember":
        etcd[deed](target.member);
        break;
      case "apiServer":
        apiServers[deed](target.instance);
        break;
      case "controllerManager":
      case "scheduler":
        this.#targets[target.kind][deed](target.centre);
        break;
      default:
        for (const node of nodesOf(this.#core.model.topology, target)) {
          if (isExpired) kubelets.loseApi(node);
          else kubelets.findApi(node);
        }
    }
  }

  #slow({ slow }: FailureModel, target: FailureTarget, begin: boolean): void {
    const { network, etcd } = this.#targets;
    assert(slow !== undefined, "how slow is known");
    if (target.kind === "etcdMember") {
      if (begin) etcd.slow(target.member, slow.latency);
      else etcd.hasten(target.member, slow.latency);
      return;
    }
    assert(target.kind === "link", "only lines and disks are slow");
    if (begin) network.slow(target.from, target.to, slow);
    else network.hasten(target.from, target.to, slow);
  }

  /** As a failure of kind `shutdown`, by people's hands. */
  readonly machines = {
    shutDown: (node: number): void => {
      this.#shutDown(node);
      this.#changed();
    },
    start: (node: number): void => {
      this.#start(node);
      this.#changed();
    },
  };

  #start(node: number): void {
    this.#switchOff(node);
    if (this.#targets.network.lightNode(node)) this.#targets.kubelets.powerOn(node);
  }

  /** The centre's own equipment is no node: it stays on. */
  #shutDown(node: number): void {
    const before = this.#goingDown.get(node) ?? 0;
    this.#goingDown.set(node, before + 1);
    if (before > 0) return;
    this.#targets.kubelets.shutDown(node, () => {
      this.#switchOff(node);
      this.#changed();
    });
  }

  /** Ends a shutdown, at its end or because the power goes or comes before. */
  #switchOff(node: number): void {
    const failures = this.#goingDown.get(node) ?? 0;
    this.#goingDown.delete(node);
    for (let nth = 0; nth < failures; nth++) {
      if (this.#targets.network.darkenNode(node)) this.#targets.kubelets.powerOff(node);
    }
  }

  #powerOff(target: FailureTarget): void {
    const { topology, controlPlane } = this.#core.model;
    const { network, kubelets } = this.#targets;
    for (const centre of centresOf(topology, target)) {
      network.darkenCentre(centre);
      for (const process of processesIn(controlPlane, centre)) this.#process(process, true);
    }
    for (const node of nodesOf(topology, target)) {
      this.#switchOff(node);
      if (network.darkenNode(node)) kubelets.powerOff(node);
    }
  }

  #powerOn(target: FailureTarget): void {
    const { topology, controlPlane } = this.#core.model;
    const { network, kubelets } = this.#targets;
    for (const centre of centresOf(topology, target)) {
      network.lightCentre(centre);
      for (const process of processesIn(controlPlane, centre)) this.#process(process, false);
    }
    for (const node of nodesOf(topology, target)) if (network.lightNode(node)) kubelets.powerOn(node);
  }

  /** A node or rack loses its centre's network; a centre or site loses all lines to the outside. */
  #isolate(target: FailureTarget, begin: boolean): void {
    const { topology } = this.#core.model;
    const { network, kubelets } = this.#targets;
    const inside = new Set(centresOf(topology, target));
    if (inside.size > 0) {
      for (const centre of topology.centres) {
        if (inside.has(centre.id)) continue;
        for (const own of inside) {
          for (const [from, to] of [
            [own, centre.id],
            [centre.id, own],
          ] as const) {
            if (begin) network.cut(from, to);
            else network.heal(from, to);
          }
        }
      }
      return;
    }
    for (const node of nodesOf(topology, target)) {
      if (begin && network.isolateNode(node)) kubelets.isolate(node);
      if (!begin && network.rejoinNode(node)) kubelets.reconnect(node);
    }
  }

  #process(target: FailureTarget, begin: boolean): void {
    const { etcd, apiServers, controllerManager, scheduler } = this.#targets;
    switch (target.kind) {
      case "etcdMember":
        this.#hold(`etcd/${target.member}`, begin, etcd, target.member);
        break;
      case "apiServer":
        this.#hold(`api/${target.instance}`, begin, apiServers, target.instance);
        break;
      case "controllerManager":
        this.#hold(`kcm/${target.centre}`, begin, controllerManager, target.centre);
        break;
      case "scheduler":
        this.#hold(`scheduler/${target.centre}`, begin, scheduler, target.centre);
        break;
      case "podsOf":
        if (begin) this.#crashPods(target.workload, target.what);
        break;
      case "door":
        assert(this.#targets.doors !== undefined, "a door that fails is there");
        this.#hold(`door/${target.host}`, begin, this.#targets.doors, target.host);
        break;
      case "node":
        // A node that crashes is a node without power.
        if (begin) this.#powerOff(target);
        else this.#powerOn(target);
        break;
      default:
        assert(false, `a ${target.kind} does not crash`);
    }
  }

  /** Their kubelets start them again, so that nobody has to repair anything. */
  #crashPods(workload: string, what: "containers" | "sandboxes"): void {
    for (const pod of [...this.#core.store.livePods]) {
      const isMeant = pod.workload === workload || podKey(pod) === workload;
      if (isMeant) this.#targets.kubelets.crash(pod, what === "sandboxes");
    }
  }

  /** An orderly end first; from then on the process is down like a killed one. */
  #terminate(target: FailureTarget): void {
    if (target.kind === "controllerManager" || target.kind === "scheduler") {
      this.#targets[target.kind].terminate(target.centre);
    }
    if (target.kind === "door") this.#targets.doors?.terminate(target.host);
    this.#process(target, true);
  }

  #pause(target: FailureTarget, begin: boolean): void {
    const { etcd, apiServers } = this.#targets;
    switch (target.kind) {
      case "apiServer":
        this.#holdStill(`api/${target.instance}`, begin, apiServers, target.instance);
        break;
      case "etcdMember":
        this.#holdStill(`etcd/${target.member}`, begin, etcd, target.member);
        break;
      case "controllerManager":
      case "scheduler":
        this.#holdStill(`${target.kind}/${target.centre}`, begin, this.#targets[target.kind], target.centre);
        break;
      default:
        assert(false, `a ${target.kind} is not paused`);
    }
  }

  /** Paused by two failures, a process goes on when both have ended. */
  #holdStill(name: string, begin: boolean, processes: PauseSwitch, id: number): void {
    const holders = (this.#still.get(name) ?? 0) + (begin ? 1 : -1);
    this.#still.set(name, holders);
    if (begin && holders === 1) processes.pause(id);
    if (!begin && holders === 0) processes.resume(id);
  }

  #hold(name: string, begin: boolean, processes: ProcessSwitch, id: number): void {
    const holders = (this.#down.get(name) ?? 0) + (begin ? 1 : -1);
    assert(holders >= 0, `${name} is repaired after it failed`);
    this.#down.set(name, holders);
    if (begin && holders === 1) processes.crash(id);
    if (!begin && holders === 0) processes.restart(id);
  }

  #changed(): void {
    this.#core.api.availabilityMayHaveChanged();
    this.#targets.networkChanged();
  }

  #failure(index: number): FailureModel {
    return present(this.#core.model.failures[index], `failure ${index} exists`);
  }
}
