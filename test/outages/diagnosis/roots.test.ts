/** Each case has one reason for its outage. The diagnosis must blame that setting, and give advice that can help. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { roundedStages } from "../../../src/outages/diagnosis/stages.ts";
import { rankCauses } from "../../../src/report/causes.ts";
import { app, type Parts, run } from "../../cluster/requests/runs.ts";

const ZONE = "topology.kubernetes.io/zone";
const LINUX = `affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/os, operator: In, values: [linux] }] }] } } }`;
const LOSE_A = "failures: [{ kind: power, scope: { zone: a }, at: 2m }]";
const IN_A = `nodeSelector: { ${ZONE}: a }`;
const spread = (label: string, more = ""): string =>
  `topologySpreadConstraints: [{ maxSkew: 1, topologyKey: ${ZONE}, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: ${label} } }, ${more} }]`;
const node = (name: string, zone: string, { labels = "", taint = "", more = "" } = {}): string =>
  `{ apiVersion: v1, kind: Node, metadata: { name: ${name}, labels: { ${ZONE}: ${zone}, ${labels} } }, spec: { taints: [${taint && `{ key: ${taint}, effect: NoSchedule }`}] }, status: { allocatable: { cpu: "4", memory: 8Gi, pods: "110", ${more} } } }`;

const CASES: readonly [title: string, setting: string, words: RegExp, parts: Parts][] = [
  [
    "a nodeSelector beside a harmless affinity",
    "nodeSelector",
    /nodeSelector .* elsewhere/,
    { nodes: [2, 2], objects: app("web", { pod: `${IN_A}, ${LINUX}` }), spec: [LOSE_A] },
  ],
  [
    "a resource that only one zone has",
    "resources.requests",
    /Add nodes/,
    {
      nodes: [1, 1],
      objects: [
        node("gpu", "a", { more: 'example.com/gpu: "2"' }),
        ...app("web", { resources: 'limits: { example.com/gpu: "1" }' }),
      ],
      spec: [LOSE_A],
    },
  ],
  [
    "a spread constraint that selects other pods",
    "topologySpreadConstraints",
    /labelSelector/,
    {
      nodes: [2, 1],
      objects: app("web", { pod: spread("wbe") }),
      workload: ["placement: [{ of: deployment/default/web, nodes: [a-w-0, a-w-1] }]"],
      spec: [LOSE_A],
    },
  ],
  [
    "an affinity to a pinned workload, although there is one replica",
    "podAffinity",
    /pod affinity .*; then .* 2 replicas/,
    {
      nodes: [2, 2],
      objects: [
        ...app("cache", { pod: IN_A }),
        ...app("web", {
          replicas: 1,
          pod: `affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: ${ZONE}, labelSelector: { matchLabels: { app: cache } } }] } }`,
        }),
      ],
      spec: [LOSE_A],
    },
  ],
  [
    "a taint on the nodes that the pod selects",
    "tolerations",
    /Tolerate the taint dedicated/,
    {
      objects: [
        node("own", "a", { labels: "team: web", taint: "dedicated" }),
        ...app("web", { pod: "nodeSelector: { team: web }" }),
      ],
    },
  ],
  [
    "a taint on the only nodes with a GPU",
    "tolerations",
    /Tolerate the taint gpu/,
    {
      objects: [
        node("gpu", "a", { taint: "gpu", more: 'example.com/gpu: "2"' }),
        ...app("web", { resources: 'limits: { example.com/gpu: "1" }' }),
      ],
    },
  ],
  [
    "a quota that rejects every pod, although the workload was also scaled down",
    "spec.hard",
    /ResourceQuota none/,
    {
      objects: [
        '{ apiVersion: v1, kind: ResourceQuota, metadata: { name: none }, spec: { hard: { pods: "0" } } }',
        ...app("web", { replicas: 4 }),
      ],
      workload: ["rollouts: [{ at: 90s, deployment: default/web, change: { replicas: 1 } }]"],
    },
  ],
  [
    "a single worker beside a control plane node",
    "",
    /no worker node/,
    {
      nodes: [1],
      objects: [node("master", "a", { taint: "node-role.kubernetes.io/control-plane" }), ...app("web")],
      spec: ["failures: [{ kind: power, scope: { node: a-w-0 }, at: 2m }]"],
    },
  ],
];

describe("the diagnosis", () => {
  it.each(CASES)("finds %s", (_, setting, words, parts) => {
    const [cause] = rankCauses([run(parts)]);
    expect(`${cause?.sentence} ${cause?.remedy}`).toMatch(words);
    expect(cause?.setting).toBe(setting);
    expect([cause?.sentence, cause?.remedy]).toMatchSnapshot();
  });

  it.each([
    [1, "oneReplica", "the only pod of"],
    [2, "usersCutOff", "proxies in"],
  ])("explains the isolation of a store with %i replicas by %s", (replicas, root, words) => {
    const parts = {
      nodes: [2, 1, 1],
      objects: [...app("web", { replicas: 3, pod: spread("web") }), ...app("db", { replicas, pod: IN_A })],
      workload: ["calls: [{ from: deployment/default/web, to: default/db }]"],
      spec: [
        "applications: { rules: [{ of: deployment/default/db, profile: mongodb }] }",
        "failures: [{ kind: isolate, scope: { zone: a }, at: 2m }]",
      ],
    };
    const cause = rankCauses([run(parts)]).find(({ kind }) => kind === "partition");
    expect(cause).toMatchObject({ roots: [root], clause: expect.stringContaining(words) });
    expect(cause?.remedy.includes("Deployment db")).toBe(replicas === 1);
  });

  it("names minDomains if the cluster has too few zones", () => {
    const objects = app("web", { replicas: 3, pod: spread("web", "minDomains: 3") });
    const { conditions = [] } = run({ nodes: [2, 2], objects });
    const pending = conditions.find(({ condition }) => condition === "unscheduled")?.facts?.pending;
    expect(pending?.obstacles?.map(({ minDomains }) => minDomains)).toEqual([3]);
  });

  it("rounds stages to their total, and leaves a timer at its value", () => {
    const stages = [
      { stage: "noticed", durationUs: 45.3 * SECOND },
      { stage: "tainted", durationUs: 20.15 * SECOND },
      { stage: "evicted", durationUs: 10.1 * SECOND },
    ] as const;
    expect(roundedStages(stages, SECOND).map(({ durationUs }) => durationUs / SECOND)).toEqual([46, 20, 10]);
  });
});
