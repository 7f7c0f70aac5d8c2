/** Tests how `spec.clusters` is compiled, and that each error points to its line. */
import { describe, expect, it } from "vitest";
import { clustersOf } from "../../src/cluster/model/clusters.ts";
import {
  CITY,
  MAIN,
  problemsOf,
  STANDBY,
  serviceOf,
  twoClusters,
  WORKLOAD,
} from "../cluster/cluster-set/support.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { workloadOf } from "../small-scenario.ts";

const modelOf = (spec: object) => compiledOf(JSON.stringify(twoClusters(spec))).model;
const standby = (fields: object) => ({ clusters: [MAIN, { ...STANDBY, ...fields }] });
const failure = (fields: object) => ({ failures: [{ kind: "power", at: "2m", ...fields }] });
const actor = (fields: object) => ({ actors: [{ name: "admin", at: "2m", ...fields }] });
const nodeIn = (zone: string, name: string) => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name, labels: { "topology.kubernetes.io/zone": zone } },
  status: { allocatable: { cpu: "4", memory: "16Gi", pods: "110" } },
});
const CORDON = { cordon: { node: "far-app-0" } };
const group = (fields: object = {}) => ({
  nodes: { groups: [{ name: "burst", template: { allocatable: { cpu: "4", memory: "16Gi" } }, ...fields }] },
});

describe("the errors of a scenario with several clusters", () => {
  it.each<[string, object, string, string]>([
    ["a repeated name", standby({ name: "main" }), "spec.clusters[1].name: ", '"name": "main",'],
    [
      "the name of another cluster's centre",
      standby({ name: "a" }),
      "spec.clusters[1].name: ",
      '"name": "a",',
    ],
    [
      "a number of replicas that reduces nothing",
      standby({ replicas: 20 }),
      "spec.clusters[1].replicas: ",
      '"replicas": 20',
    ],
    ["an unknown centre", standby({ centres: ["fra"] }), "spec.clusters[1].centres[0]: ", '"fra"'],
    ["a centre in two clusters", standby({ centres: ["far", "b"] }), "spec.clusters[1].centres[1]: ", '"b"'],
    ["a centre in no cluster", { clusters: [MAIN] }, "spec.clusters: ", '"clusters": ['],
    [
      "a cluster without nodes",
      { topology: { sites: [CITY, { name: "remote", centres: [{ name: "far" }] }] } },
      "spec.clusters[1].centres: ",
      '"centres": [',
    ],
    [
      "replicas of an unknown workload",
      standby({ replicas: { "deployment/default/wbe": 1 } }),
      "spec.clusters[1].replicas",
      '"deployment/default/wbe": 1',
    ],
    [
      "etcd in another cluster's centre",
      standby({ controlPlane: { etcd: { members: { a: 1 } } } }),
      "cluster main",
      '"controlPlane": {',
    ],
    [
      "a node group in another cluster's centre",
      standby({ autoscaling: group({ zones: ["far", "b"] }) }),
      "zones[1]: ",
      '"b"',
    ],
    [
      "a cluster's own override of an unknown workload",
      standby({ workload: { overrides: [{ of: "deployment/default/wbe", replicas: 1 }] } }),
      "spec.clusters[1].workload.overrides[0].of: ",
      '"of": "deployment/default/wbe",',
    ],
    [
      "a Service that only one cluster creates later",
      standby({ workload: { rollouts: [{ at: "2m", service: "web", change: "create" }] } }),
      "spec.clusters[1].workload.rollouts[0]: ",
      "{",
    ],
    [
      "a cluster's own setting without an effect",
      standby({ autoscaling: { horizontal: { syncPeriod: "5s" } } }),
      "spec.clusters[1].autoscaling.horizontal: ",
      '"horizontal": {',
    ],
    [
      "one node name in two clusters",
      {
        clusters: [
          { ...MAIN, workload: { objects: [...WORKLOAD.objects, nodeIn("a", "worker")] } },
          { ...STANDBY, workload: { objects: [nodeIn("far", "worker")] } },
        ],
      },
      "spec.clusters: ",
      '"clusters": [',
    ],
    [
      "the loss of an unknown cluster",
      failure({ scope: { cluster: "rd" } }),
      "spec.failures[0].scope.cluster: ",
      '"cluster": "rd"',
    ],
    [
      "a failure of pods in an unknown cluster",
      failure({ scope: { nodeOf: "deployment/default/web" }, cluster: "rd" }),
      "spec.failures[0].cluster: ",
      '"cluster": "rd"',
    ],
    [
      "a cluster beside a scope that has a place",
      failure({ scope: { centre: "a" }, cluster: "dr" }),
      "spec.failures[0].cluster: ",
      '"cluster": "dr"',
    ],
    ["a step without a cluster", actor({ do: [CORDON] }), "spec.actors[0].do[0]: ", "{"],
    [
      "a step in an unknown cluster",
      actor({ do: [{ ...CORDON, cluster: "rd" }] }),
      "spec.actors[0].do[0].cluster: ",
      '"cluster": "rd"',
    ],
    [
      "an actor in an unknown cluster",
      actor({ do: [CORDON], cluster: "rd" }),
      "spec.actors[0].cluster: ",
      '"cluster": "rd"',
    ],
    [
      "a step on a node of another cluster",
      actor({ do: [CORDON], cluster: "main" }),
      "spec.actors[0].do[0].cordon.node: ",
      '"node": "far-app-0"',
    ],
    [
      "a cluster on a step that needs none",
      actor({ do: [{ wait: "1m", cluster: "dr" }] }),
      "spec.actors[0].do[0].cluster: ",
      '"cluster": "dr"',
    ],
    [
      "the scale-up of an unknown cluster",
      actor({ do: [{ scaleUp: "rd" }] }),
      "spec.actors[0].do[0].scaleUp: ",
      '"scaleUp": "rd"',
    ],
    [
      "the scale-up of a cluster at its full size",
      actor({ do: [{ scaleUp: "dr" }] }),
      "spec.actors[0].do[0].scaleUp: ",
      '"scaleUp": "dr"',
    ],
    [
      "an objective under an unknown cluster",
      { objectives: [{ metric: "availability", atLeast: 0.9, under: { cluster: "rd" } }] },
      "spec.objectives[0].under.cluster: ",
      '"cluster": "rd"',
    ],
  ])("reports %s", (_, spec, field, line) => {
    const { problems, lines } = problemsOf(spec);
    expect({ problems, lines }).toEqual({ problems: [expect.stringContaining(field)], lines: [line] });
    expect(problems[0]).toMatchSnapshot();
  });
});

describe("each of several clusters", () => {
  const zonesOf = (spec: object) =>
    clustersOf(modelOf(spec)).map(({ model: { topology } }) => [
      ...new Set(
        topology.nodes.flatMap(({ pool, centre }) => (pool === "app" ? [] : topology.centres[centre]?.name)),
      ),
    ]);

  it("launches the nodes of a shared node group only in its own centres", () => {
    expect(zonesOf({ autoscaling: group() })).toEqual([["a", "b"], ["far"]]);
  });

  it("launches the nodes of a Karpenter NodePool only in its own centres", () => {
    const nodeClassRef = { group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: "default" };
    const requirements = [
      { key: "node.kubernetes.io/instance-type", operator: "In", values: ["m6i.xlarge"] },
    ];
    const pools = ["first", "second"].map((name) => ({
      apiVersion: "karpenter.sh/v1",
      kind: "NodePool",
      metadata: { name },
      spec: { template: { spec: { nodeClassRef, requirements } } },
    }));
    const workload = { ...WORKLOAD, objects: [...WORKLOAD.objects, ...pools] };
    expect(zonesOf({ autoscaling: { nodes: { by: "karpenter" } }, workload })).toEqual([["a", "b"], ["far"]]);
  });

  it("gets the joining nodes of its centres", () => {
    const { spec } = twoClusters() as { spec: { topology: object } };
    const joining = [{ name: "late", like: "far-app-0", at: "2m" }];
    expect(zonesOf({ topology: { ...spec.topology, joining } })).toEqual([[], ["far"]]);
  });

  it("can consist of the Node objects in its own manifests", () => {
    const topology = { sites: [CITY, { name: "remote", centres: [{ name: "far" }] }] };
    const objects = [...WORKLOAD.objects, nodeIn("far", "worker")];
    expect(zonesOf({ topology, ...standby({ workload: { objects } }) })).toEqual([[], ["far"]]);
  });

  it("enforces the isolation rules on the workloads that it has", () => {
    const spec = {
      ...standby({ workload: { objects: [workloadOf("other", 1), serviceOf("other")] } }),
      isolation: [{ name: "spread", of: "deployment/default/web", over: "centre" }],
      policies: ["default", { name: "lax", without: ["isolation/spread"] }],
    };
    const subjects = clustersOf(modelOf(spec)).map(({ model }) =>
      model.isolation?.rules.flatMap(({ of }) => of),
    );
    expect(subjects).toEqual([["deployment/default/web"], []]);
  });

  it("needs neither the other workloads nor the pools of a rule that only another cluster can apply", () => {
    const objects = [...WORKLOAD.objects, workloadOf("batch", 1)];
    const errorsOf = (rule: object) =>
      problemsOf({
        clusters: [{ ...MAIN, workload: { objects } }, STANDBY],
        isolation: [{ name: "rule", ...rule }],
      }).problems;
    const [web, batch] = ["deployment/default/web", "deployment/default/batch"];
    expect(errorsOf({ of: web, apartFrom: batch })).toEqual([]);
    expect(errorsOf({ of: batch, only: { node: "a-app-0" } })).toEqual([]);
    expect(errorsOf({ of: web, only: { node: "a-app-0" } }).join()).toContain(
      "in cluster dr: expected a node",
    );
    expect(errorsOf({ of: web, apartFrom: "deployment/default/none" }).join()).toContain(
      "expected a workload",
    );
  });

  it("accepts zones for centres, and a managed beside a stacked control plane", () => {
    const clusters = [
      { name: "main", zones: ["city"], controlPlane: { nodes: ["a-app-0", "a-app-1", "b-app-0"] } },
      { name: "dr", zones: ["far"], controlPlane: { managed: true } },
    ];
    const { controlPlane } = modelOf({ clusters });
    expect(controlPlane.apiServers.instances.map(({ name }) => name)).toEqual([
      "kube-apiserver-a-app-0",
      "kube-apiserver-a-app-1",
      "kube-apiserver-b-app-0",
      "kube-apiserver-managed-dr",
    ]);
  });
});
