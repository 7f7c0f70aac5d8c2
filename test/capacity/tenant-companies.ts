/** Generates small companies whose tenants may not share nodes, and finds the fewest nodes on which any scheduler could run them. */
import { assert, present } from "../../src/base/assert.ts";
import { solveProgram } from "../../src/capacity/search/solver.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { nodePool, workloadOf } from "../small-scenario.ts";

interface Requests {
  readonly cores: number;
  readonly gibibytes: number;
}

interface TenantWorkload extends Requests {
  readonly namespace: string;
  readonly name: string;
  readonly replicas: number;
  /** Whether each of its pods needs a node of its own. */
  readonly isApart: boolean;
}

export interface TenantCompany {
  readonly node: Requests;
  readonly workloads: readonly TenantWorkload[];
  /** The pairs of namespaces that may not share a node. */
  readonly rivals: readonly (readonly [string, string])[];
  readonly survive: "anyNode" | "anyCentre";
  readonly isManaged: boolean;
}

const NAMESPACES = ["pay", "guest", "shop"];
const DAEMON: Requests = { cores: 0.25, gibibytes: 0.5 };

export function tenantCompany(seed: number): TenantCompany {
  const random = new RandomStreams("tenant companies").counted("inputs");
  let count = 0;
  const oneOf = <const Value>(...values: Value[]): Value =>
    present(values[Math.floor(random.uniform(seed, count++) * values.length)], "there is a value");
  const workloads = NAMESPACES.flatMap((namespace) =>
    [
      { name: "web", replicas: oneOf(4, 6, 9, 12), cores: oneOf(0.25, 0.5, 1), isApart: false },
      { name: "api", replicas: oneOf(2, 3), cores: oneOf(1, 2, 3), isApart: oneOf(false, false, true) },
    ].map((workload) => ({ ...workload, namespace, gibibytes: workload.cores * oneOf(1, 2, 4) })),
  );
  const pairs = [
    ["pay", "guest"],
    ["pay", "shop"],
    ["guest", "shop"],
  ] as const;
  const cores = oneOf(8, 8, 16);
  return {
    node: { cores, gibibytes: 4 * cores },
    workloads,
    rivals: pairs.slice(0, oneOf(1, 2, 3)),
    survive: oneOf("anyCentre", "anyCentre", "anyNode"),
    isManaged: oneOf(true, false),
  };
}

/** Returns the arguments of `writeScenario`. */
export function scenarioOfTenants({ node, workloads, rivals, survive, isManaged }: TenantCompany) {
  const amounts = ({ cores, gibibytes }: Requests) => ({ cpu: `${cores}`, memory: `${1024 * gibibytes}Mi` });
  const podOf = (requests: Requests) => ({
    containers: [{ name: "main", image: "app", resources: { requests: amounts(requests) } }],
  });
  const pools = [nodePool("apps", 3, { allocatable: amounts(node), price: 1 })];
  const objects = workloads.map(({ namespace, name, replicas, ...requests }) => ({
    ...workloadOf(name, replicas, podOf(requests)),
    metadata: { name, namespace },
  }));
  const isolation = [
    ...rivals.map(([of, rival]) => ({
      name: `${of}-${rival}`,
      of: `namespace/${of}`,
      apartFrom: `namespace/${rival}`,
    })),
    ...workloads
      .filter(({ isApart }) => isApart)
      .map(({ namespace, name }) => ({
        name: `${namespace}-${name}`,
        of: `deployment/${namespace}/${name}`,
        apart: "node",
      })),
  ];
  return [
    { a: pools, b: pools, c: pools },
    [...objects, daemonSetOf("logs", podOf(DAEMON))],
    { isolation, plan: { survive: [survive] }, ...(!isManaged && { controlPlane: undefined }) },
  ] as const;
}

export function daemonSetOf(name: string, pod: object = {}): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: name }], ...pod } };
  const spec = { selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "DaemonSet", metadata: { name }, spec };
}

/** After a loss, every pod may move. No real scheduler does that, so the optimum favours no plan. */
export async function optimalNodeCount(company: TenantCompany): Promise<number> {
  const survivors = await fewestNodes(company);
  // Any two of three zones must have that many.
  return company.survive === "anyNode" ? survivors + 1 : Math.ceil(1.5 * survivors);
}

/** More than any company needs of one kind of node. */
const NODES_MAX = 6;

/**
 * Packs the pods exactly. A kind of node admits a largest set of namespaces without rivals. `uN` is 1 if node N is used, and
 * `pNwW` is the number of pods of workload W on it.
 */
async function fewestNodes({ node, workloads, rivals }: TenantCompany): Promise<number> {
  const subsets = Array.from({ length: 2 ** NAMESPACES.length }, (_, mask) =>
    NAMESPACES.filter((_name, index) => mask & (2 ** index)),
  );
  const compatible = subsets.filter(
    (set) => !rivals.some((pair) => pair.every((namespace) => set.includes(namespace))),
  );
  const kinds = compatible.filter(
    (set) => !compatible.some((other) => other !== set && set.every((name) => other.includes(name))),
  );
  const nodes = kinds.flatMap((namespaces, kind) =>
    Array.from({ length: NODES_MAX }, (_, ordinal) => {
      const id = kind * NODES_MAX + ordinal;
      const pods = workloads.flatMap((workload, index) =>
        namespaces.includes(workload.namespace) ? { workload, variable: `p${id}w${index}` } : [],
      );
      return { used: `u${id}`, previous: ordinal > 0 ? `u${id - 1}` : undefined, pods };
    }),
  );
  const allPods = nodes.flatMap(({ pods }) => pods);
  const rows = [
    ...workloads.map((workload) => {
      const variables = allPods.flatMap((pod) => (pod.workload === workload ? pod.variable : []));
      return `${variables.join(" + ")} = ${workload.replicas}`;
    }),
    ...nodes.flatMap(({ used, previous, pods }) => [
      ...(["cores", "gibibytes"] as const).map((resource) => {
        const requested = pods.map(({ workload, variable }) => `${workload[resource]} ${variable}`);
        return `${requested.join(" + ")} - ${node[resource] - DAEMON[resource]} ${used} <= 0`;
      }),
      ...pods.flatMap(({ workload, variable }) => (workload.isApart ? `${variable} - ${used} <= 0` : [])),
      ...(previous ? [`${previous} - ${used} >= 0`] : []),
    ]),
  ];
  const used = nodes.map((each) => each.used);
  const solution = await solveProgram({
    costs: new Map(used.map((variable) => [variable, 1])),
    rows,
    bounds: used.map((variable) => `0 <= ${variable} <= 1`),
    integers: [...used, ...allPods.map(({ variable }) => variable)],
  });
  assert(solution?.isOptimal === true, "the solver proves the optimum");
  return Math.round(solution.bound);
}
