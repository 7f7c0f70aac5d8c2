/** Finds the owner whose pods hold the resource that a Pending pod lacks, or have put its nodes under pressure. */
import type { Shortage } from "../../base/metrics/cause-facts.ts";
import type { ConditionFacts } from "../../base/metrics/conditions.ts";
import type { PendingReasons } from "../../base/metrics/pending-reasons.ts";
import type { CapacityHolder } from "../../base/metrics/state-facts.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { amountOf, podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import type { Model } from "../model/model.ts";
import { workloadsBehind } from "../model/request-rates.ts";
import { cronJobsByJob } from "../model/workload.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { Placements } from "./placement.ts";

/** An owner stands out if it has this fraction of all requests. */
const HOLDER_MIN_FRACTION = 0.5;
/** The same for the Jobs that a CronJob would not have with `concurrencyPolicy: Forbid`. */
const OVERLAP_MIN_FRACTION = 0.2;
/** Each search visits every node and pod, so a run makes no more than these. */
const SEARCHES_MAX = 30;
/** The waits of one owner within such a period share a search. */
const CACHE_PERIOD_US = 10 * MINUTE;

export class CapacityHolders {
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #owners: ReadonlyMap<string, string>;
  readonly #shortages: ReadonlyMap<number, Shortage>;
  /** By owner, resource and time. */
  readonly #found = new Map<string, CapacityHolder | undefined>();
  #placements: Placements | undefined;

  /** `shortages` has the latest shortage of each node that has been under pressure. */
  constructor(model: Model, store: ClusterStore, shortages: ReadonlyMap<number, Shortage>) {
    this.#model = model;
    this.#store = store;
    this.#shortages = shortages;
    this.#owners = cronJobsByJob(model.cronJobs);
  }

  factsOf(
    pod: PodRecord,
    reasons: PendingReasons,
    atUs: Micros,
  ): Pick<ConditionFacts, "holder" | "shortage"> {
    const holder = this.#holderOf(pod, reasons, atUs);
    const mayBePressure = this.#shortages.size > 0 && reasons.filters.some(({ code }) => code === "taint");
    const [shortage] = mayBePressure
      ? this.#nodesOf(pod).flatMap(({ id }) => this.#shortages.get(id) ?? [])
      : [];
    return { ...(holder && { holder }), ...(shortage && { shortage }) };
  }

  /** Returns undefined if the pod lacks no resource, or if no owner stands out. */
  #holderOf(pod: PodRecord, { filters }: PendingReasons, atUs: Micros): CapacityHolder | undefined {
    const [resource] = filters
      .toSorted((a, b) => b.nodes - a.nodes)
      .flatMap((one) => (one.code === "resource" ? one.resource : one.code === "pods" ? "pods" : []));
    if (resource === undefined || parseSubject(pod.workload).kind === "arrival") return undefined;
    const key = [this.#ownerOf(pod), resource, Math.floor(atUs / CACHE_PERIOD_US)].join("\n");
    if (!this.#found.has(key) && this.#found.size < SEARCHES_MAX)
      this.#found.set(key, this.#search(pod, resource, atUs));
    return this.#found.get(key);
  }

  #search(pod: PodRecord, resource: string, atUs: Micros): CapacityHolder | undefined {
    const requestOf = ({ template }: PodRecord): number =>
      resource === "pods" ? 1 : roundedAmount(podRequestsOf(template.spec).effective, resource);
    const sumOf = (pods: readonly PodRecord[]): number => pods.reduce((sum, one) => sum + requestOf(one), 0);
    const isAtEnd = atUs === this.#model.horizonUs;
    const nodes = this.#nodesOf(pod).filter(({ id }) => !isAtEnd || this.#store.node(id).ready === "True");
    const byNode = Map.groupBy(
      this.#store.pods.filter(({ boundUs, endedUs }) => boundUs <= atUs && (endedUs < 0 || endedUs > atUs)),
      ({ node }) => node,
    );
    const fitsWithout = (owner: string): boolean =>
      nodes.some(({ id, allocatable }) => {
        const staying = byNode.get(id)?.filter((one) => this.#ownerOf(one) !== owner);
        return staying && sumOf([pod, ...staying]) <= amountOf(resource, allocatable[resource] ?? 0n);
      });
    const others = nodes.flatMap(({ id }) => byNode.get(id) ?? []);
    const total = sumOf(others);
    const owners = Array.from(
      Map.groupBy(others, (one) => this.#ownerOf(one)),
      ([of, pods]) => ({
        holder: { of, resource, fraction: sumOf(pods) / total },
        jobs: new Set(pods.map(({ workload }) => workload)).size,
      }),
    ).sort((a, b) => b.holder.fraction - a.holder.fraction);
    const overlap = owners.find(({ holder: { of, fraction }, jobs }) => {
      const surplus = (fraction * (jobs - 1)) / jobs;
      return surplus >= OVERLAP_MIN_FRACTION && surplus * total >= requestOf(pod) && fitsWithout(of);
    });
    if (overlap !== undefined) return { ...overlap.holder, jobs: overlap.jobs };
    // A CronJob stands out with any fraction, because the pod would find a node at another time of the day.
    const largest = owners
      .map(({ holder }) => holder)
      .filter(({ of, fraction }) => fraction >= HOLDER_MIN_FRACTION || parseSubject(of).kind === "cronjob")
      .find(({ of }) => of !== this.#ownerOf(pod) && fitsWithout(of));
    if (largest === undefined) return undefined;
    const hasService = this.#model.objects.some(
      ({ kind, metadata: { namespace, name } }) =>
        kind === "Service" && workloadsBehind({ namespace, service: name }, this.#model).includes(largest.of),
    );
    return hasService ? largest : { ...largest, hasNoService: true };
  }

  /** Returns the nodes that the pod's rules allow. */
  #nodesOf({ namespace, template, onlyNode }: PodRecord): TopologyNode[] {
    this.#placements ??= new Placements(this.#model);
    return this.#placements
      .eligibleNodes({ namespace, ...template })
      .filter(({ id }) => onlyNode < 0 || id === onlyNode);
  }

  #ownerOf({ workload }: PodRecord): string {
    return this.#owners.get(workload) ?? workload;
  }
}
