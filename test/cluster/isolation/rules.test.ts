import { describe, expect, it } from "vitest";
import { WorkloadResolver } from "../../../src/cluster/isolation/rules/workloads.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { modelForPolicy } from "../../../src/cluster/under-policy.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { edited, memory, messages, WEB_MANIFEST } from "../../scenario/support.ts";

/**
 * Compiles the shared small test scenario with these isolation rules added. Its centre `production` has three
 * nodes in two racks, and its centre `local-dr` has two nodes.
 */
function withRules(...rules: readonly string[]) {
  return edited(
    "  failures:\n",
    `  isolation:\n${rules.map((rule) => `    - ${rule}\n`).join("")}  failures:\n`,
  );
}

const WEB = "of: deployment/default/web";

function modelOf(compiled: ReturnType<typeof withRules>): ScenarioModel["model"] {
  if (compiled.compiled === undefined) throw new Error(messages(compiled).join("\n"));
  return compiled.compiled.model;
}

function specOf(model: ScenarioModel["model"]) {
  const web = model.objects.find(({ kind }) => kind === "Deployment");
  if (web?.kind !== "Deployment") throw new Error("web is there");
  return web.template.spec;
}

describe("spec.isolation", () => {
  it.each([
    [
      "wrong values",
      [
        `{ name: a, ${WEB}, over: cenre }`,
        "{ name: b, of: deployment/default/wbe, apart: rack }",
        `{ name: c, ${WEB}, over: centre, survivors: 3/2 }`,
        `{ name: d, ${WEB} }`,
      ],
      [
        { line: 29, path: "spec.isolation[0].over", value: "cenre", suggestion: "centre" },
        { line: 31, path: "spec.isolation[2].survivors", value: "3/2" },
        { line: 32, path: "spec.isolation[3]" },
      ],
    ],
    [
      "conflicting fields",
      [
        "{ name: b, of: deployment/default/wbe, apart: rack }",
        `{ name: b, ${WEB}, only: { centre: produktion }, weight: 3 }`,
        `{ name: c, ${WEB}, apart: rack, survivors: 1 }`,
      ],
      [
        { path: "spec.isolation[1].name", value: "b" },
        { path: "spec.isolation[1].weight", value: 3 },
        { path: "spec.isolation[2].survivors" },
      ],
    ],
    [
      "wrong references",
      [
        "{ name: b, of: deployment/default/wbe, apart: rack }",
        `{ name: c, ${WEB}, only: { centre: produktion } }`,
        `{ name: d, ${WEB}, apartFrom: namespace/default }`,
      ],
      [
        { path: "spec.isolation[0].of", suggestion: "deployment/default/web" },
        { path: "spec.isolation[1].only.centre", suggestion: "production" },
        { path: "spec.isolation[2].of" },
      ],
    ],
  ])("reports all %s at once, each with its position", (_, rules, expected) => {
    const problems = withRules(...rules).problems.list();
    expect(problems).toMatchObject(expected);
    expect(problems.map(({ message }) => message)).toMatchSnapshot();
  });

  it.each([
    "apart: site",
    "over: site, survivors: 1/2",
    "over: centre, survivors: 2",
    "only: { centre: local-dr, rack: production-r1 }",
  ])("reports the contradiction in %s", (demand) => {
    const problems = withRules(`{ name: a, ${WEB}, ${demand} }`).problems.list();
    expect(problems).toMatchObject([{ path: "spec.isolation[0]" }]);
    expect(problems[0]?.message).toMatchSnapshot();
  });

  it("detects a rule that excludes nodes another rule needs, and allows any number of pods on nodes without a rack", () => {
    const racks = `{ name: racks, ${WEB}, over: rack }`;
    expect(messages(withRules(racks, `{ name: half, ${WEB}, over: centre, survivors: 1/2 }`))).toEqual([
      expect.stringContaining("1 centre"),
    ]);
    const many = edited("  failures:\n", `  isolation: [{ name: a, ${WEB}, apart: rack }]\n  failures:\n`, {
      "web.yaml": WEB_MANIFEST.replace("replicas: 2", "replicas: 4"),
    });
    expect(messages(many)).toEqual([]);
  });

  it("allows a preferred rule that cannot be satisfied", () => {
    const model = modelOf(withRules(`{ name: a, ${WEB}, apart: site, level: preferred }`));
    expect(specOf(model).affinity?.podAntiAffinity).toMatchObject({
      required: [],
      preferred: [{ weight: 100 }],
    });
  });

  it("is translated into the pod spec fields that kube-scheduler enforces", () => {
    const spec = specOf(
      modelOf(
        withRules(
          `{ name: a, ${WEB}, over: centre, survivors: 1/2 }`,
          `{ name: b, ${WEB}, apart: rack }`,
          `{ name: c, ${WEB}, only: { site: metro } }`,
          `{ name: d, ${WEB}, over: node, level: preferred, weight: 20 }`,
        ),
      ),
    );
    const labelSelector = { matchLabels: { app: "web" }, matchExpressions: [] };
    expect(spec.topologySpreadConstraints).toMatchObject([
      {
        maxSkew: 1,
        minDomains: 2,
        topologyKey: "topology.kubernetes.io/zone",
        whenUnsatisfiable: "DoNotSchedule",
        labelSelector,
      },
    ]);
    expect(spec.affinity).toMatchObject({
      nodeAffinity: {
        required: [
          { matchExpressions: [{ key: "topology.kubernetes.io/region", operator: "In", values: ["metro"] }] },
        ],
      },
      podAntiAffinity: {
        required: [{ topologyKey: "topology.seatrial.dev/rack", labelSelector }],
        preferred: [
          { weight: 20, podAffinityTerm: { topologyKey: "kubernetes.io/hostname", labelSelector } },
        ],
      },
    });
  });

  it("keeps other pods off exclusive nodes with a taint that the owners tolerate", () => {
    const model = modelOf(withRules(`{ name: own, ${WEB}, exclusive: { centre: local-dr } }`));
    const taint = { key: "isolation.seatrial.dev/own", effect: "NoSchedule" };
    for (const { centre, taints } of model.topology.nodes) {
      expect(taints).toEqual(centre === 1 ? [expect.objectContaining(taint)] : []);
    }
    expect(specOf(model).tolerations).toContainEqual(
      expect.objectContaining({ ...taint, operator: "Exists" }),
    );
  });

  it("can be disabled by a policy, entirely or per rule", () => {
    const model = modelOf(withRules(`{ name: a, ${WEB}, apart: rack }`, `{ name: b, ${WEB}, over: centre }`));
    const plain = modelOf(edited("", ""));
    const under = (...without: string[]) =>
      specOf(modelForPolicy(model, { name: "x", profiles: [], without }));
    expect(under("isolation")).toEqual(specOf(plain));
    expect(under("isolation/a")).toMatchObject({ topologySpreadConstraints: [{ maxSkew: 1 }] });
    expect(under("isolation/a").affinity).toBeUndefined();
  });
});

interface Setting {
  readonly rules: readonly string[];
  readonly more?: string;
  readonly rollout?: string;
  readonly horizon?: string;
}

/** Loads a scenario with these manifests and two nodes, each with four cores and two NUMA nodes. */
function load({ rules, more = "", rollout = "", horizon = "5m" }: Setting, ...manifests: readonly string[]) {
  const scenario = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: dimensions }
spec:
  warmUp: 0s
  horizon: ${horizon}
  topology:
    sites: [{ name: here, centres: [{ name: one, nodePools: [{ name: web, count: 2, ${more.includes("static") ? "numaNodes: 2," : ""} allocatable: { cpu: "4", memory: 8Gi } }] }] }]
  controlPlane: { mode: ideal }
${more}
  workload: { manifests: [objects.yaml], rollouts: [${rollout}] }
  isolation:${rules.length === 0 ? " []" : rules.map((rule) => `\n    - ${rule}`).join("")}
  policies: [default, { name: unruled, without: [isolation] }]
`;
  return loadScenario(
    "scenario.yaml",
    memory({ "scenario.yaml": scenario, "objects.yaml": manifests.join("---\n") }),
  );
}

function deployment(name: string, replicas: number, container: string, spec = ""): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name}, namespace: shop }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
${spec}
      containers: [{ name: main, image: main, ${container} }]
`;
}

const cpu = (cores: number) => `resources: { requests: { cpu: "${cores}", memory: 64Mi } }`;

/**
 * Simulates the scenario once per policy. Returns a pair for each: the worst violation of the named isolation
 * rule, in pods, and the number of pods that were bound to a node.
 */
function outcome(loaded: ReturnType<typeof load>, rule: string) {
  const { compiled, problems } = loaded;
  if (compiled === undefined) throw new Error(problems.list().map(formatProblem).join("\n"));
  return compiled.policies.map((policy) => {
    const { metrics, pods } = simulate(compiled.model, policy, 0);
    const of = (metric: string) =>
      metrics.find((one) => one.metric === metric && one.of === `isolation/${rule}`)?.value;
    return [of("violationWorst"), pods.filter(({ node }) => node !== "").length];
  });
}

describe("tenants", () => {
  it("cannot exceed their quota during a run", () => {
    const compiled = load(
      {
        rules: ["{ name: share, of: namespace/shop, atMost: { cpu: 50% } }"],
      },
      deployment("web", 6, cpu(1)),
    );
    expect(outcome(compiled, "share")).toEqual([
      [0, 4],
      [2, 6],
    ]);
  });

  it("do not preempt other pods if their rule forbids it", () => {
    const classes = `apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: high }
value: 1000
`;
    // This scale-up creates the high-priority pods at minute 1, when both nodes are already full.
    const rollout = "{ at: 1m, deployment: shop/late, change: { replicas: 2 } }";
    const compiled = load(
      { rules: ["{ name: polite, of: deployment/shop/late, preempts: never }"], rollout },
      classes,
      deployment("early", 8, cpu(1)),
      deployment("late", 0, cpu(1), "      priorityClassName: high"),
    );
    const [ruled, unruled] = outcome(compiled, "polite");
    expect([ruled, unruled]).toEqual([
      [0, 8],
      [2, 10],
    ]);
  });
});

describe("a manifest's own constraint", () => {
  it("counts only the nodes that a rule allows, as the scheduler does", () => {
    const spread =
      "      topologySpreadConstraints: [{ maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }]";
    const rules = ["{ name: here, of: deployment/shop/web, only: { node: one-web-0 } }"];
    const { compiled } = load({ rules }, deployment("web", 3, cpu(1), spread));
    const [policy] = compiled?.policies ?? [];
    if (compiled === undefined || policy === undefined) throw new Error("the scenario compiles");
    const { isolation } = simulate(compiled.model, policy, 0);
    expect(isolation?.rules.map(({ source, violations }) => [source, violations])).toEqual([
      ["scenario", 0],
      ["manifest", 0],
    ]);
  });

  it("ignores nodes that lack the topology label of another constraint", () => {
    // Only the nodes in the centre `production` have a rack label. The nodes in `local-dr` are therefore
    // ignored by both spread constraints, and it is no violation that they have no pods.
    const compiled = withRules(
      `{ name: racks, ${WEB}, over: rack }`,
      `{ name: centres, ${WEB}, over: centre }`,
    );
    const model = { ...modelOf(compiled), horizonUs: 60_000_000 };
    const [policy] = compiled.compiled?.policies ?? [];
    if (policy === undefined) throw new Error("a study has a policy");
    const { isolation, pods } = simulate({ ...model, failures: [], warmUpUs: 0 }, policy, 0);
    expect(pods.map(({ zone }) => zone)).toEqual(["production", "production"]);
    expect(isolation?.rules.map(({ rule, violations }) => [rule, violations])).toEqual([
      ["racks", 0],
      ["centres", 0],
    ]);
  });
});

describe("exclusive cores", () => {
  const KUBELET = (policy: string) =>
    `  kubelet: { cpuManagerPolicy: static, topologyManagerPolicy: ${policy} }`;

  it("are refused by a single-numa-node kubelet if they would span NUMA nodes", () => {
    const rules = ["{ name: together, of: deployment/shop/web, compute: aligned }"];
    // The node's four cores are split over two NUMA nodes, so a pod with three cores has to span both.
    const pods = deployment("web", 1, cpu(3));
    const lenient = load({ rules, more: KUBELET("best-effort"), horizon: "1m" }, pods);
    expect(outcome(lenient, "together")[0]).toEqual([0, 1]);
    const strict = load({ rules, more: KUBELET("single-numa-node"), horizon: "10s" }, pods);
    // The ReplicaSet keeps replacing the rejected pod.
    expect(outcome(strict, "together")[0]?.[1]).toBeGreaterThan(5);
  });

  it("require whole-core requests and the static CPU manager", () => {
    const rules = ["{ name: cores, of: deployment/shop/web, compute: cores }"];
    const texts = (compiled: ReturnType<typeof load>) =>
      compiled.problems.list().map(({ message }) => message);
    expect(texts(load({ rules }, deployment("web", 1, cpu(1))))).toEqual([
      expect.stringContaining("cpuManagerPolicy: static"),
    ]);
    const fractional = texts(load({ rules, more: KUBELET("none") }, deployment("web", 1, cpu(0.5))));
    expect(fractional).toEqual([expect.stringContaining("deployment/shop/web")]);
    expect(fractional).toMatchSnapshot();
  });
});

describe("runtime rules", () => {
  const KATA = `apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: { name: kata }
handler: kata-qemu
overhead: { podFixed: { cpu: "1" } }
`;

  it("add the RuntimeClass's overhead to each pod", () => {
    const rules = ["{ name: boxed, of: deployment/shop/web, runtimeClass: kata }"];
    // With the RuntimeClass, each pod needs one core plus one core of overhead, so only four pods fit on the
    // cluster's eight cores.
    expect(outcome(load({ rules }, KATA, deployment("web", 8, cpu(1))), "boxed")).toEqual([
      [0, 4],
      [8, 8],
    ]);
  });

  it("report why pods do not meet a Pod Security level", () => {
    const rule = (level: string) => [`{ name: safe, of: deployment/shop/web, podSecurity: ${level} }`];
    const messages = (level: string, container: string) =>
      load({ rules: rule(level) }, deployment("web", 1, container))
        .problems.list()
        .map(({ message }) => message);
    const safe =
      "securityContext: { allowPrivilegeEscalation: false, runAsNonRoot: true, capabilities: { drop: [ALL] }, seccompProfile: { type: RuntimeDefault } }";
    expect(messages("baseline", cpu(1))).toEqual([]);
    expect(messages("restricted", safe)).toEqual([]);
    expect(messages("restricted", cpu(1))).toEqual([
      "the pods of deployment/shop/web do not meet the restricted Pod Security Standard: runAsNonRoot is not true",
    ]);
    expect(messages("baseline", "securityContext: { privileged: true }")).toEqual([
      "the pods of deployment/shop/web do not meet the baseline Pod Security Standard: a privileged container",
    ]);
  });

  it("warn about pods that their namespace's Pod Security level rejects", () => {
    const namespace = `apiVersion: v1
kind: Namespace
metadata: { name: shop, labels: { pod-security.kubernetes.io/enforce: restricted } }
`;
    const { problems } = load({ rules: [] }, namespace, deployment("web", 1, cpu(1)));
    expect(problems.list().map(formatProblem)).toEqual([expect.stringMatching(/restricted.*runAsNonRoot/)]);
    expect(problems.list()[0]?.message).toMatchSnapshot();
  });
});

describe("workload ownership", () => {
  it("resolves a snapshot's pod to its Deployment, and terminates on ownership cycles", () => {
    const owned = (kind: string, name: string, by?: readonly [string, string]) => ({
      kind,
      metadata: {
        name,
        namespace: "shop",
        uid: "",
        labels: {},
        annotations: {},
        ownerReferences:
          by === undefined ? [] : [{ apiVersion: "", kind: by[0], name: by[1], uid: "", controller: true }],
      },
    });
    const objects = [
      owned("Deployment", "web"),
      owned("ReplicaSet", "web-1", ["Deployment", "web"]),
      owned("Pod", "web-1-a", ["ReplicaSet", "web-1"]),
      owned("ReplicaSet", "snake", ["Deployment", "tail"]),
      owned("Deployment", "tail", ["ReplicaSet", "snake"]),
    ] as unknown as readonly KubernetesObject[];
    const resolver = new WorkloadResolver(objects);
    expect(objects.slice(0, 3).map((object) => resolver.of(object))).toEqual(
      Array(3).fill("deployment/shop/web"),
    );
    expect(objects.slice(3).map((object) => resolver.of(object))).toHaveLength(2);
  });
});
