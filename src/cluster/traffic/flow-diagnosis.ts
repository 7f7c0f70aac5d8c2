/** Keeps the causes of each flow's failures up to date. */
import type { Cause } from "../../base/metrics/causes.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import type { EntryPointChain } from "../entry-points/entry-point-chain.ts";
import { Blame } from "../requests/blame.ts";
import type { PathDiagnosis } from "../requests/path-diagnosis.ts";
import type { Requests } from "../requests/requests.ts";
import { withCallees } from "../results/dependencies.ts";
import { type Clients, USERS } from "./clients.ts";
import { FAILURE_RATE_MIN, type Flow, type Flows } from "./flows.ts";
import type { UserEntries } from "./user-entry.ts";

/** Above this failure rate, health checks withdraw a centre (entry-points/rules/checkers.ts). */
const WITHDRAWN_FAILURE_RATE = 0.65;

export class FlowDiagnosis {
  readonly #core: ClusterCore;
  readonly #requests: Requests;
  readonly #flows: Flows;
  readonly #clients: Clients;
  readonly #entries: UserEntries | EntryPointChain;
  /** The Services whose failures have to be explained anew. */
  readonly #undiagnosed = new Set<number>();
  /** The Services that fail for want of Ready pods, each with the workloads whose pods decide the causes. */
  readonly #lackingPods = new Map<number, ReadonlySet<string> | "any">();
  /** For each member of an application, the workloads of all its members and operators. */
  readonly #applications = new Map<string, readonly string[]>();
  readonly #called = new Map<string, readonly string[]>();
  /** Whether an endpoint can outlast its pod's readiness: under publishNotReadyAddresses, or in an application. */
  readonly #keepsDeadEndpoints: boolean;

  constructor(
    core: ClusterCore,
    requests: Requests,
    flows: Flows,
    clients: Clients,
    entries: UserEntries | EntryPointChain,
  ) {
    this.#core = core;
    this.#requests = requests;
    this.#flows = flows;
    this.#clients = clients;
    this.#entries = entries;
    for (const { members, operators } of core.model.applications ?? []) {
      const workloads = members.map(({ workload }) => workload);
      for (const workload of workloads) this.#applications.set(workload, [...workloads, ...operators]);
    }
    this.#keepsDeadEndpoints =
      core.model.applications !== undefined ||
      core.store.services.some((service) => service.publishNotReadyAddresses);
  }

  /** Without `workload`, the pods of any workload may have changed. */
  podStatusChanged(workload?: string): void {
    for (const [service, workloads] of this.#lackingPods)
      if (workload === undefined || workloads === "any" || workloads.has(workload)) this.request(service);
  }

  /**
   * Schedules the search for the causes of a Service's failures. It runs after the other events of this instant,
   * and not during the warm-up, whose requests are not counted.
   */
  request(service: number): void {
    const { sim, model } = this.#core;
    if (1 - this.#flows.of(service).successRate < FAILURE_RATE_MIN) {
      this.#lackingPods.delete(service);
      return;
    }
    if (this.#undiagnosed.size === 0)
      sim.schedule(Math.max(sim.now, model.warmUpUs), sim.kinds["diagnose-requests"], 0);
    this.#undiagnosed.add(service);
  }

  diagnose(diagnosis: PathDiagnosis): void {
    for (const service of this.#undiagnosed) {
      const flow = this.#flows.of(service);
      this.#flows.endSpan(service, this.#core.sim.now);
      flow.blame = this.#blameOf(service, flow, diagnosis);
      if (flow.blame.some((cause) => this.#dependsOnPodStatus(cause)))
        this.#lackingPods.set(service, this.#decidingWorkloads(service, flow.blame));
      else this.#lackingPods.delete(service);
    }
    this.#undiagnosed.clear();
  }

  /** Whether a change of a pod's status can replace the cause, without a change of the success rate. */
  #dependsOnPodStatus({ effect, kind }: Cause): boolean {
    if (effect === "noReadyPod" || ["noQuorum", "noPrimary", "staleEndpoints"].includes(kind)) return true;
    return (
      this.#keepsDeadEndpoints &&
      (effect === "deadEndpoint" || kind === "notReadyPublished" || kind === "exitedEarly")
    );
  }

  /** The state of a called Service also depends on pods that the causes do not name. */
  #decidingWorkloads(service: number, blame: Blame): ReadonlySet<string> | "any" {
    const { mesh, clusters } = this.#core.model;
    const causes = [...blame.parts.values()].map(({ cause }) => cause);
    const vias = new Set(causes.flatMap(({ via }) => via ?? []));
    if (vias.size > 0 && (mesh ?? clusters) !== undefined) return "any";
    const own = [
      ...this.#requests.workloadsOf(service),
      ...causes.map(({ object }) => object),
      ...[...vias].flatMap((via) => this.#workloadsFrom(via)),
    ];
    return new Set(own.flatMap((workload) => this.#applications.get(workload) ?? workload));
  }

  /** Returns the workloads behind `service/NAMESPACE/NAME`, and all that they call. */
  #workloadsFrom(subject: string): readonly string[] {
    let workloads = this.#called.get(subject);
    if (workloads === undefined) {
      const { model, store } = this.#core;
      const named = store.services.filter(
        ({ namespace, name }) => `service/${namespace}/${name}` === subject,
      );
      workloads = [
        ...withCallees(
          model,
          store,
          named.flatMap(({ id }) => this.#requests.workloadsOf(id)),
        ),
      ];
      this.#called.set(subject, workloads);
    }
    return workloads;
  }

  /** Whether a check of the Service would withdraw the centre, while another cluster answers every request. */
  #worksElsewhere(successRateAt: readonly number[], centre: number): boolean {
    const { topology } = this.#core.model;
    const isElsewhere = (other: number): boolean =>
      clusterOfCentre(topology, other) !== clusterOfCentre(topology, centre);
    return (
      1 - (successRateAt[centre] ?? 0) > WITHDRAWN_FAILURE_RATE &&
      successRateAt.some((rate, other) => isElsewhere(other) && 1 - rate < FAILURE_RATE_MIN)
    );
  }

  #blameOf(
    service: number,
    { rates, successRateAt, keepAliveFraction }: Flow,
    diagnosis: PathDiagnosis,
  ): Blame {
    const blame = new Blame();
    const client = this.#clients.of(service);
    const canFailOver = rates.some((_, centre) => this.#entries.answersAt(centre));
    for (const [home, rate] of rates.entries()) {
      if (rate === 0) continue;
      const homes = this.#clients.externalHomes(home, service);
      for (const loss of homes.flatMap((centre) => this.#entries.lossesOf(centre, service)))
        blame.addAll(diagnosis.ofEntry(loss, canFailOver), (rate * loss.fraction) / homes.length);
      for (const { centre, fraction: sent, slowPaths } of this.#clients.entriesOf(home, service)) {
        const fraction = sent * this.#core.network.hops.deliveredOver(slowPaths);
        if (fraction < sent)
          blame.addAll(diagnosis.ofSlowPath("packetLoss", service), rate * (sent - fraction));
        const hung = keepAliveFraction * this.#clients.hungFraction(service, centre);
        if (hung > 0) blame.addAll(diagnosis.ofHung(service, centre, USERS), rate * fraction * hung);
        const failing = 1 - (successRateAt[centre] ?? 0) - hung;
        if (failing < FAILURE_RATE_MIN) continue;
        const causes = diagnosis.ofUsers(service, centre, client);
        const canLeave = client.isExternal && this.#worksElsewhere(successRateAt, centre);
        blame.addAll(causes, rate * fraction * failing, (cause) =>
          canLeave ? { ...cause, facts: { ...cause.facts, worksElsewhere: true } } : cause,
        );
      }
    }
    // Clients inside the cluster have no entry losses, but none of them is left if all their centres are down.
    if (blame.total === 0 && !client.isExternal)
      return diagnosis.ofEntry(
        { kind: "centre", centre: rates.findIndex((rate) => rate > 0), fraction: 1 },
        false,
      );
    return blame;
  }
}
