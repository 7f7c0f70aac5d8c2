/** Why pods are out of service. Each cluster knows that of its own pods, and its name is added to the cause. */
import { targetsAtRisk } from "../../base/failures/failure-kinds.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Cause } from "../../base/metrics/causes.ts";
import type { ClusterCore } from "../core.ts";
import { nodesOf } from "../failures/failure-targets.ts";
import type { FailureModel } from "../model/failures.ts";
import { Blame } from "../requests/blame.ts";
import type { Losses } from "../requests/pod-losses.ts";
import { TracedFailures } from "../requests/traced-failures.ts";
import type { PodRecord } from "../store/records.ts";
import { type Member, originalOf } from "./member.ts";
import type { Members } from "./members.ts";

const ignore = (): void => undefined;

export class SetLosses implements Losses {
  readonly failures: TracedFailures;
  readonly #core: ClusterCore;
  readonly #members: Members;

  constructor(core: ClusterCore, members: Members) {
    this.#core = core;
    this.#members = members;
    this.failures = new TracedFailures(core);
  }

  /** These reports come from inside a cluster, which has already noted them. */
  readonly evicting = ignore;
  readonly waitsForImages = ignore;
  readonly unschedulable = ignore;
  readonly podRefused = ignore;
  readonly autoscaledDown = ignore;
  readonly onProblem = ignore;

  onChange(listener: (workload?: string) => void): void {
    for (const member of this.#members.all) lossesOf(member).onChange(listener);
  }

  podFailed(...[pod, ...why]: Parameters<Losses["podFailed"]>): void {
    lossesOf(this.#members.ofPod(pod)).podFailed(originalOf(pod), ...why);
  }

  failureBegan(failure: number, occurrence: number, targets: readonly FailureTarget[]): void {
    const { failures, topology } = this.#core.model;
    const atRisk = targetsAtRisk((failures[failure] as FailureModel).kind, targets);
    const nodes = new Set(atRisk.flatMap((target) => nodesOf(topology, target)));
    this.failures.begin(failure, occurrence, targets, nodes);
  }

  failureEnded(failure: number, occurrence: number): void {
    this.failures.end(failure, occurrence);
  }

  /** The state of an application can explain an outage in any cluster. */
  condition(...report: Parameters<Losses["condition"]>): void {
    for (const member of this.#members.all) lossesOf(member).condition(...report);
  }

  whyDead(pod: PodRecord, service?: number): Cause {
    const member = this.#members.ofPod(pod);
    return this.#inCluster(
      lossesOf(member).whyDead(originalOf(pod), member.copies.ownService(service ?? -1)),
      member,
    );
  }

  missing(workload: string, effect: "noReadyPod" | "overload", centre: number): Blame {
    const member = this.#members.at(centre);
    const own = lossesOf(member).missing(workload, effect, centre);
    const blame = new Blame();
    blame.addAll(own, own.total, (cause) => this.#inCluster(cause, member));
    return blame;
  }

  applicationOutage(workload: string, service: number, centre: number): Cause | undefined {
    const member = this.#members.at(centre);
    const own = member.copies.ownService(service);
    const cause = own === undefined ? undefined : lossesOf(member).applicationOutage(workload, own, centre);
    return cause && this.#inCluster(cause, member);
  }

  earlyExits(workload: string): number {
    return this.#members.all.reduce((sum, member) => sum + lossesOf(member).earlyExits(workload), 0);
  }

  #inCluster(cause: Cause, member: Member): Cause {
    return { ...cause, cluster: member.name };
  }
}

function lossesOf({ cluster }: Member): Losses {
  return cluster.traffic.requests.losses;
}
