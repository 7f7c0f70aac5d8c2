/** A scenario under construction, with the helpers that the entries of features.ts use to extend it. */
import { RandomStreams } from "../../../../src/engine/random.ts";

export type Mapping = Record<string, unknown>;

export const HORIZON_SECONDS = 900;
const WARM_UP_SECONDS = 90;

/** The workload and the Service that every scenario has. The Service has traffic. */
export const WEB = "deployment/shop/web";

export interface DraftWorkload {
  /** `kind/namespace/name`. */
  readonly subject: string;
  readonly kind: string;
  readonly name: string;
  readonly spec: Mapping;
  readonly pod: Mapping;
  readonly container: Mapping;
  readonly selector: Mapping;
  /** The spec of the workload's Service. */
  readonly service: Mapping;
}

export class Draft {
  /** The `spec` of the scenario. */
  readonly spec: Mapping;
  /** The other files that the scenario refers to, by name. */
  readonly files: Record<string, string> = {};
  readonly centres: readonly string[];
  readonly pools: readonly Mapping[];
  readonly nodes: readonly string[];
  /** Empty if the control plane is managed. */
  etcdMembers: readonly string[];
  /** The names of the API servers, and of the instances of the controller manager and the scheduler. */
  apiServers: readonly string[];
  instances: readonly string[];
  readonly workloads: DraftWorkload[] = [];
  readonly web: DraftWorkload;
  /** The traffic entry of `web`. */
  readonly traffic: Mapping;
  readonly #seed: number;
  #random: { uniform(): number };

  constructor(seed: number) {
    this.#seed = seed;
    this.#random = new RandomStreams(`combination/${seed}`).stream("base");
    this.centres = ["east", "west", "far"].slice(0, this.pick([1, 2, 3, 3]));
    const counts = this.centres.map(() => this.integer(2, 3));
    this.pools = counts.map((count) => ({
      name: "pool",
      count,
      allocatable: { cpu: this.pick(["4", "8"]), memory: "16Gi" },
    }));
    this.nodes = this.centres.flatMap((centre, c) =>
      Array.from({ length: counts[c] ?? 0 }, (_, n) => `${centre}-pool-${n}`),
    );
    const members = this.centres.map((centre, c) => [centre, c === 0 ? 4 - this.centres.length : 1] as const);
    this.etcdMembers = members.flatMap(([centre, count]) =>
      Array.from({ length: count }, (_, n) => `etcd-${centre}-${n}`),
    );
    this.apiServers = this.centres.map((centre) => `kube-apiserver-${centre}-0`);
    this.instances = this.centres;
    const centres = this.centres.map((name, c) => ({ name, racks: 2, nodePools: [this.pools[c]] }));
    const sites = [
      { name: "metro", centres: centres.slice(0, 2) },
      { name: "remote", centres: centres.slice(2) },
    ];
    this.spec = {
      seed,
      replications: 1,
      warmUp: `${WARM_UP_SECONDS}s`,
      horizon: `${HORIZON_SECONDS}s`,
      topology: { sites: sites.filter((site) => site.centres.length > 0) },
      controlPlane: { etcd: { members: Object.fromEntries(members) } },
    };
    this.web = this.addWorkload("Deployment", "web", this.integer(2, 5));
    this.traffic = { service: "shop/web", from: { metro: this.pick(["20/s", "60/s"]) } };
    this.add("workload.traffic", this.traffic);
  }

  /** Switches to a feature's own random numbers, so that adding a feature does not change the others. */
  useStream(name: string): void {
    this.#random = new RandomStreams(`combination/${this.#seed}`).stream(name);
  }

  chance(probability: number): boolean {
    return this.#random.uniform() < probability;
  }

  integer(min: number, max: number): number {
    return min + Math.floor(this.#random.uniform() * (max - min + 1));
  }

  pick<const Item>(items: readonly Item[]): Item {
    return items[this.integer(0, items.length - 1)] as Item;
  }

  /** Returns the fields half of the time, for spreading into a mapping. */
  sometimes(fields: Mapping): Mapping {
    return this.chance(0.5) ? fields : {};
  }

  /** A time after the warm-up that leaves some minutes for its effects. */
  time(): string {
    return `${this.integer(WARM_UP_SECONDS + 40, HORIZON_SECONDS - 300)}s`;
  }

  /** A scope that selects one or more nodes. */
  machines(): Mapping {
    const centre = this.pick(this.centres);
    return this.pick<Mapping>([
      { node: this.pick(this.nodes) },
      { nodeOf: this.pick(this.workloads).subject },
      { rack: `${centre}-r1` },
      { centre },
    ]);
  }

  /** Replaces the default control plane by one whose processes are named after these hosts. */
  placeControlPlane(fields: Mapping, hosts: readonly string[], etcdHosts: readonly string[]): void {
    this.spec.controlPlane = fields;
    this.etcdMembers = etcdHosts.map((host) => `etcd-${host}`);
    this.apiServers = hosts.map((host) => `kube-apiserver-${host}`);
    this.instances = hosts;
  }

  /** Merges fields into the mapping at a dotted path below `spec`, which is created if necessary. */
  set(path: string, fields: Mapping): void {
    Object.assign(this.#mappingAt(path === "" ? [] : path.split(".")), fields);
  }

  /** Appends items to the list at a dotted path below `spec`, which is created if necessary. */
  add(path: string, ...items: readonly unknown[]): void {
    const keys = path.split(".");
    const key = keys.pop() ?? "";
    const parent = this.#mappingAt(keys);
    parent[key] = [...((parent[key] as unknown[] | undefined) ?? []), ...items];
  }

  /** Adds a Kubernetes object, by default to the namespace `shop`. */
  addObject(apiVersion: string, kind: string, metadata: Mapping, body: Mapping): void {
    this.add("workload.objects", { apiVersion, kind, metadata: { namespace: "shop", ...metadata }, ...body });
  }

  /** Adds a workload, and a Service of the same name. */
  addWorkload(kind: string, name: string, replicas?: number, namespace = "shop"): DraftWorkload {
    const labels = { app: name };
    const requests = { cpu: this.pick(["250m", "500m", "1"]), memory: "512Mi" };
    const container = { name: "main", image: `${name}:1`, resources: { requests } };
    const pod = { containers: [container] };
    const selector = { matchLabels: labels };
    const spec = { replicas, selector, template: { metadata: { labels }, spec: pod } };
    const service = { selector: labels, ports: [{ port: 80 }] };
    this.addObject("apps/v1", kind, { name, namespace }, { spec });
    this.addObject("v1", "Service", { name, namespace }, { spec: service });
    const subject = `${kind.toLowerCase()}/${namespace}/${name}`;
    const workload = { subject, kind, name, spec, pod, container, selector, service };
    this.workloads.push(workload);
    return workload;
  }

  /** Adds a failure at a random time, which may be repaired and may repeat. */
  addFailure(fields: Mapping): void {
    const repair = { for: this.pick(["5s", "40s", "100s", "200s"]) };
    const timing = this.pick<Mapping>([
      { at: this.time() },
      { at: this.time(), ...repair },
      { at: this.time(), ...repair },
      { start: this.time(), every: "140s", count: 2, ...repair },
    ]);
    this.add("failures", { ...fields, ...timing });
  }

  #mappingAt(keys: readonly string[]): Mapping {
    return keys.reduce((parent, key) => {
      parent[key] ??= {};
      return parent[key] as Mapping;
    }, this.spec);
  }
}
