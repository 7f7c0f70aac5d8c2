/**
 * Keeps a member that has restarted from being Ready until it has found its peers. Under OrderedReady, these are not
 * created until it is Ready. The first start of a member stands for normal operation, and waits for nothing. With the rule
 * `quorum`, a member that keeps running also stops being Ready once its readiness probe has noticed that the quorum is lost.
 *
 * The rule `peer` is that of RabbitMQ with Mnesia: only the last node to stop boots on its own
 * (https://www.rabbitmq.com/docs/clustering#restarting-schema-sync). Of nodes that stop together, none is sure to be that one.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ClusterCore } from "../core.ts";
import type { ProbingKubelets } from "../discovery/call-probes.ts";
import type { PodRecord } from "../store/records.ts";
import type { ServingPods } from "../traffic/endpoints.ts";
import type { Traffic } from "../traffic/traffic.ts";
import type { Application } from "./application.ts";
import type { Applications } from "./applications.ts";
import type { Member, Members } from "./members.ts";
import { NO_DATA } from "./write-log.ts";

type Kubelets = ProbingKubelets & Pick<ServingPods, "onServing">;

export class PeerWaits {
  readonly #core: ClusterCore;
  readonly #kubelets: Kubelets;
  readonly #traffic: Traffic;
  readonly #applications: readonly Application[];
  /** The members that have not found their peers since they stopped or failed their probe, each with when it began to stop and when it had. */
  readonly #stops = new Map<Member, { readonly fromUs: Micros; readonly untilUs: Micros }>();
  /** The pods that would otherwise be Ready, and whether their wait has been reported. */
  readonly #held = new Map<PodRecord, boolean>();
  /** The running members without a quorum, each with when its probe reaches the failure threshold. */
  readonly #unreadyUs = new Map<Member, Micros>();
  #isDue = false;

  /** Returns undefined unless an application has such a rule. */
  static of(
    core: ClusterCore,
    kubelets: Kubelets,
    traffic: Traffic,
    applications?: Applications,
  ): PeerWaits | undefined {
    return applications?.all.some(({ model }) => model.readiness)
      ? new PeerWaits(core, kubelets, traffic, applications)
      : undefined;
  }

  private constructor(core: ClusterCore, kubelets: Kubelets, traffic: Traffic, applications: Applications) {
    this.#core = core;
    this.#kubelets = kubelets;
    this.#traffic = traffic;
    this.#applications = applications.all.filter(({ model }) => model.readiness);
    kubelets.addProber({ failure: "peers", passes: (pod) => this.#passes(pod) });
    kubelets.onServing((pod) => {
      if (!kubelets.isServing(pod)) this.#stopped(pod);
    });
    applications.onServing(() => this.#wake());
    traffic.onPathsChanged(() => this.#wake());
  }

  takeOver(warm: PeerWaits): boolean {
    return warm.#stops.size === 0 && warm.#unreadyUs.size === 0;
  }

  readonly handlers = {
    "peer-wait": () => {
      this.#isDue = false;
      for (const { model, members } of this.#applications)
        if (model.readiness === "quorum") for (const member of members.all) this.#probe(member, members);
      for (const pod of [...this.#held.keys()]) {
        if (!this.#kubelets.isProbed(pod)) this.#held.delete(pod);
        else if (this.#passes(pod)) this.#kubelets.setReadiness(pod, true, "peers");
      }
    },
  };

  #wake(): void {
    const isProbing = this.#applications.some(({ model }) => model.readiness === "quorum");
    if (this.#isDue || (this.#held.size === 0 && !isProbing)) return;
    this.#isDue = true;
    this.#core.sim.after(0, this.#core.sim.kinds["peer-wait"], 0);
  }

  #probe(member: Member, members: Members): void {
    const { sim } = this.#core;
    const { pod } = member;
    const probe = pod.template.spec.containers.find((one) => one.readinessProbe)?.readinessProbe;
    const isRunning = members.started.includes(member) && this.#kubelets.isProbed(pod);
    if (!probe || !isRunning || this.#stops.has(member) || !hasLostQuorum(member, members)) {
      this.#unreadyUs.delete(member);
    } else if (!this.#unreadyUs.has(member)) {
      const atUs = sim.now + probe.periodSeconds * probe.failureThreshold * SECOND;
      this.#unreadyUs.set(member, atUs);
      sim.schedule(atUs, sim.kinds["peer-wait"], 0);
    } else if (this.#unreadyUs.get(member) === sim.now) {
      this.#unreadyUs.set(member, Infinity);
      this.#stops.set(member, { fromUs: sim.now, untilUs: sim.now });
      if (!this.#passes(pod)) this.#kubelets.setReadiness(pod, false, "peers");
    }
  }

  #stopped(pod: PodRecord): void {
    const { now } = this.#core.sim;
    this.#held.delete(pod);
    for (const { members } of this.#applications) {
      // A pod that was deleted by force can outlast the start of its replacement.
      const member = members.all.find(
        (one) =>
          one.pod.name === pod.name && one.pod.workload === pod.workload && one.pod.cluster === pod.cluster,
      );
      if (member === undefined || this.#stops.has(member) || this.#kubelets.isServing(member.pod)) continue;
      this.#stops.set(member, { fromUs: pod.deletingUs < 0 ? now : pod.deletingUs, untilUs: now });
    }
  }

  #passes(pod: PodRecord): boolean {
    const application = this.#applications.find(({ members }) => members.of(pod));
    const member = application?.members.of(pod);
    if (application === undefined || member === undefined) return true;
    if (this.#hasFoundPeers(member, application)) {
      this.#stops.delete(member);
      this.#held.delete(pod);
      this.#wake();
      return true;
    }
    const blocksPeer =
      pod.owner.kind === "StatefulSet" &&
      !this.#isParallel(pod) &&
      application.members.all.some(
        ({ pod: other }) =>
          other.workload === pod.workload &&
          other.ordinal > pod.ordinal &&
          (other.removed || other.deletingUs >= 0),
      );
    if (blocksPeer && !this.#held.get(pod))
      this.#traffic.requests.losses.podFailed(pod, { kind: "orderedStart" });
    this.#held.set(pod, blocksPeer);
    return false;
  }

  #isParallel({ workload }: PodRecord): boolean {
    return this.#core.model.objects.some(
      (one) =>
        one.kind === "StatefulSet" && subjectOf(one) === workload && one.podManagementPolicy === "Parallel",
    );
  }

  #hasFoundPeers(member: Member, { model, members }: Application): boolean {
    const stop = this.#stops.get(member);
    // A member without its data knows of no peers.
    if (stop === undefined || (member.holdsData && member.positionUs === NO_DATA)) return true;
    if (model.readiness !== "peer") return members.hasQuorum(member);
    const peers = members.all.filter((one) => one !== member && one.cluster === member.cluster);
    const isReached = (one: Member): boolean =>
      this.#kubelets.isServing(one.pod) && !members.isLeaving(one) && members.reaches(member, one);
    return (
      peers.some((one) => isReached(one) && !this.#stops.has(one)) ||
      peers.every((one) => isReached(one) || (this.#stops.get(one)?.untilUs ?? Infinity) < stop.fromUs)
    );
  }
}

/** There is no quorum to lose until enough voters have started for the first time. */
function hasLostQuorum(member: Member, members: Members): boolean {
  if (members.hasQuorum(member)) return false;
  const voters = members.all.filter((one) => one.cluster === member.cluster && one.votes && one.ranIn);
  return voters.length >= members.votersOf(member).quorum;
}
