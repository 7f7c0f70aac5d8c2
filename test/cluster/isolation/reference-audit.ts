/**
 * A slow reference implementation of the isolation audit, which measures how far the placement of pods
 * violates each isolation rule. It scans all pods for every query, and evaluates each rule directly from its
 * definition.
 */
import type { Cluster } from "../../../src/cluster/cluster.ts";
import type { IsolationRule } from "../../../src/cluster/isolation/rules/rules.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";

const LABELS = {
  site: "topology.kubernetes.io/region",
  centre: "topology.kubernetes.io/zone",
  rack: "topology.seatrial.dev/rack",
  node: "kubernetes.io/hostname",
} as const;

export class ReferenceAudit {
  readonly #cluster: Cluster;
  readonly #model: Model;
  readonly #complete = new Set<string>();
  /** The pods whose containers are running, regardless of their status in the API. */
  #running: PodRecord[] = [];

  /**
   * The number of container starts and stops so far. Tests use it to notice these changes, because they do
   * not increase the API revision.
   */
  changes = 0;

  constructor(cluster: Cluster, model: Model) {
    this.#cluster = cluster;
    this.#model = model;
    cluster.recorder.onContainers((pod, delta) => {
      this.#running = delta > 0 ? [...this.#running, pod] : this.#running.filter((one) => one !== pod);
      this.changes++;
    });
  }

  /** Returns the pods that are bound to a node and neither terminating nor finished. */
  #pods(): PodRecord[] {
    return [...this.#cluster.store.livePods].filter(
      ({ node, deletingUs, phase }) =>
        node >= 0 && deletingUs < 0 && phase !== "Succeeded" && phase !== "Failed",
    );
  }

  #domain(node: number, over: keyof typeof LABELS): string | undefined {
    return this.#model.topology.nodes[node]?.labels[LABELS[over]];
  }

  #isUp(node: number): boolean {
    const centre = this.#model.topology.nodes[node]?.centre ?? -1;
    return this.#cluster.network.nodeOnNetwork(node) && this.#cluster.network.isCentrePowered(centre);
  }

  #desired(workload: string): number {
    const { deployments, statefulSets } = this.#cluster.store;
    return [...deployments, ...statefulSets].find((one) => one.workload === workload)?.replicas ?? 0;
  }

  /**
   * Adds a workload to `#complete` once all its desired replicas are bound to nodes that are up. A
   * `survivors` rule (how many pods must survive the loss of a zone or node) is checked only from then on, so
   * that the initial start-up is not a violation. Call this method after every simulation event.
   */
  update(): void {
    const running = this.#pods().filter(({ node }) => this.#isUp(node));
    const { deployments, statefulSets } = this.#cluster.store;
    for (const { workload, replicas } of [...deployments, ...statefulSets]) {
      const own = running.filter((pod) => pod.workload === workload).length;
      if (replicas > 0 && own >= replicas) this.#complete.add(workload);
    }
  }

  /**
   * Returns the number of pods by which a Deployment's skew across zones exceeds the maxSkew of its own
   * topology spread constraint. The Deployment must have exactly one such constraint.
   */
  manifestExtent(workload: string): number {
    const deployment = this.#cluster.store.deployments.find((one) => one.workload === workload);
    const { spec } = deployment?.template ?? {};
    const [constraint] = spec?.topologySpreadConstraints ?? [];
    if (spec === undefined || constraint === undefined) throw new Error(`${workload} has a constraint`);
    const counts = new Map<string, number>();
    for (const { id, exists, taints } of this.#cluster.store.nodes) {
      const zone = this.#domain(id, "centre") ?? "";
      const isTolerated = taints.every(
        ({ key, effect }) =>
          effect === "PreferNoSchedule" ||
          spec.tolerations.some((one) => one.key === key && (one.effect === "" || one.effect === effect)),
      );
      if (!exists || (constraint.nodeTaintsPolicy === "Honor" && !isTolerated)) continue;
      const own = this.#pods().filter((pod) => pod.node === id && pod.workload === workload).length;
      counts.set(zone, (counts.get(zone) ?? 0) + own);
    }
    const sorted = [...counts.values()].sort((a, b) => a - b);
    return Math.max(0, (sorted.at(-1) ?? 0) - (sorted[0] ?? 0) - constraint.maxSkew);
  }

  /**
   * Returns the size of a workload's violation of an isolation rule, as a number of misplaced or missing
   * pods. Zero means that the rule is satisfied.
   */
  extent({ demand, of }: IsolationRule, workload: string): number {
    const pods = this.#pods();
    const own = pods.filter((pod) => pod.workload === workload);
    switch (demand.kind) {
      case "spread": {
        const counts = new Map<string, number>();
        for (const { id, exists } of this.#cluster.store.nodes) {
          const domain = this.#domain(id, demand.over);
          if (exists && domain !== undefined) counts.set(domain, 0);
        }
        for (const { node } of own) {
          const domain = this.#domain(node, demand.over);
          if (domain !== undefined && counts.has(domain)) counts.set(domain, (counts.get(domain) ?? 0) + 1);
        }
        const sorted = [...counts.values()].sort((a, b) => a - b);
        return Math.max(0, (sorted.at(-1) ?? 0) - (sorted[0] ?? 0) - demand.skew);
      }
      case "survivors": {
        if (!this.#complete.has(workload)) return 0;
        const up = own.filter(({ node }) => this.#isUp(node));
        const domains = new Set(up.map(({ node }) => this.#domain(node, demand.over)));
        domains.delete(undefined);
        const least =
          "pods" in demand.least
            ? demand.least.pods
            : Math.ceil(demand.least.share * this.#desired(workload) - 1e-9);
        const left = [...domains].map(
          (domain) => up.filter(({ node }) => this.#domain(node, demand.over) !== domain).length,
        );
        return Math.max(0, least - Math.min(up.length, ...left));
      }
      case "apart":
        return own.filter(({ id, node }) =>
          own.some(
            (other) =>
              other.id !== id && this.#domain(other.node, demand.in) === this.#domain(node, demand.in),
          ),
        ).length;
      case "apartFrom": {
        const others = pods.filter((pod) =>
          demand.others.some(
            ({ namespaces, selector }) =>
              namespaces.includes(pod.namespace) &&
              Object.entries(selector.matchLabels).every(
                ([key, value]) => pod.template.labels[key] === value,
              ),
          ),
        );
        const near = (node: number): boolean =>
          others.some((other) => this.#domain(other.node, demand.in) === this.#domain(node, demand.in));
        return own.filter(({ node }) => near(node)).length;
      }
      case "only":
      case "exclusive": {
        const inside = ({ node }: PodRecord): boolean => {
          const labels = this.#model.topology.nodes[node]?.labels ?? {};
          return demand.where.every(({ key, values }) => values.includes(labels[key] ?? ""));
        };
        if (demand.kind === "only") return own.filter((pod) => !inside(pod)).length;
        const owners = pods.filter((pod) => of.includes(pod.workload));
        const foreign = pods.filter((pod) => !of.includes(pod.workload) && pod.owner.kind !== "DaemonSet");
        return owners.filter((pod) => !inside(pod)).length + foreign.filter(inside).length;
      }
      case "kernel": {
        const sharesKernel = ({ template }: PodRecord): boolean => template.spec.runtimeClassName !== "kata";
        const others = pods.filter(
          (pod) =>
            sharesKernel(pod) && demand.others.some(({ namespaces }) => namespaces.includes(pod.namespace)),
        );
        return own.filter((pod) => sharesKernel(pod) && others.some(({ node }) => node === pod.node)).length;
      }
      case "atMost": {
        const tenants = pods.filter((pod) => of.includes(pod.workload));
        const milli = (cpu = 0n): number => Number(cpu) / 1e6;
        const used = tenants.reduce(
          (sum, { template }) =>
            sum +
            template.spec.containers.reduce((all, { resources }) => all + milli(resources.requests.cpu), 0),
          0,
        );
        const nodes = this.#cluster.store.nodes.filter(({ id, exists }) => exists && this.#isUp(id));
        const capacity = nodes.reduce(
          (sum, { id }) => sum + milli(this.#model.topology.nodes[id]?.allocatable.cpu),
          0,
        );
        const tooMany = demand.amounts.map(({ resource, share = 0, amount }) => {
          if (resource === "pods") return tenants.length - Number(amount) / 1e9;
          return used <= share * capacity
            ? 0
            : Math.ceil((tenants.length * (used - share * capacity)) / used);
        });
        return Math.max(0, ...tooMany);
      }
      case "compute":
        return own.filter(({ template }) =>
          template.spec.containers.some(({ resources: { requests, limits } }) =>
            (["cpu", "memory"] as const).some(
              (name) => requests[name] === undefined || requests[name] !== limits[name],
            ),
          ),
        ).length;
      case "runtimeClass":
        return own.filter(({ template }) => template.spec.runtimeClassName !== "kata").length;
      case "writer":
        return Math.max(0, this.#running.filter((pod) => pod.workload === workload).length - 1);
      default:
        throw new Error(`the reference audit does not support ${demand.kind}`);
    }
  }
}
