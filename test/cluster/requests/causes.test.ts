/** Each case provokes one kind of harm, and checks that its cause ranks first and names the right things. */
import { describe, it } from "vitest";
import {
  type CauseCase,
  DISK,
  expectMainCause,
  fail,
  LIVENESS,
  MANAGED,
  ON_DISK,
  PUBLISHING,
  SLOW_START,
  WEB,
  WEB_NODE,
} from "./cause-cases.ts";
import { app, READINESS } from "./runs.ts";

const ONE = app("web", { replicas: 1 });

const withScheduler = (name: string) => ({ objects: app("web", { pod: `schedulerName: ${name}` }) });

const CASES: readonly CauseCase[] = [
  [
    "a node failure",
    "nodeFailure",
    { has: [/node a-w-\d/, "from 2m to"] },
    { spec: [fail("power", WEB_NODE)] },
  ],
  [
    "a volume that is attached elsewhere",
    "multiAttach",
    { objects: [WEB], has: ["ReadWriteMany"] },
    {
      objects: [
        ...DISK,
        ...app("first", { replicas: 1, pod: ON_DISK, resources: "requests: { cpu: 1500m }" }),
        ...app("web", { replicas: 0, pod: ON_DISK }),
      ],
      spec: [
        "actors: [{ name: later, at: 30s, do: [{ scale: { of: deployment/default/web, replicas: 1 } }] }]",
      ],
    },
  ],
  [
    "the loss of a database in a Deployment",
    "allReplicasLost",
    { has: ["failover"], lacks: /2 replicas/ },
    { objects: ONE.map((text) => text.replace("c:1", "postgres:17")), spec: [fail("power", WEB_NODE)] },
  ],
  [
    "the loss of the only replica",
    "allReplicasLost",
    { has: ["2 replicas", "topologySpreadConstraints"] },
    { objects: ONE, spec: [fail("power", WEB_NODE)] },
  ],
  [
    "the loss of the only pod while another replica cannot be created",
    "allReplicasLost",
    { has: ["remaining"], lacks: /2 replicas|Spread/ },
    {
      objects: [
        ...app("web", { replicas: 2 }),
        "{ apiVersion: v1, kind: ResourceQuota, metadata: { name: one }, spec: { hard: { pods: 1 } } }",
      ],
      spec: [fail("power", WEB_NODE)],
    },
  ],
  [
    "a replacement that fits nowhere",
    "unschedulable",
    { has: ["Pending", "cpu"] },
    {
      objects: [...ONE, ...app("filler", { replicas: 1, resources: 'requests: { cpu: "2" }' })],
      nodes: [2],
      spec: [fail("drain", WEB_NODE)],
    },
  ],
  [
    "a node that is marked NotReady",
    "nodeNotReady",
    { has: ["NotReady"] },
    { objects: ONE, spec: [fail("apiUnreachable", WEB_NODE)] },
  ],
  [
    "a partition",
    "partition",
    { has: ["in a "] },
    {
      objects: app("web", { replicas: 4 }),
      nodes: [1, 1],
      spec: [fail("linkDown", "between: [a, b]", "at: 2m, for: 20s")],
    },
  ],
  ["a crash", "crash", { objects: [WEB] }, { spec: [fail("crash", "containersOf: deployment/default/web")] }],
  [
    "a liveness probe that is too impatient",
    "slowStartKilled",
    { objects: [WEB], isOngoing: true, has: ["livenessProbe", "startupProbe"] },
    { objects: app("web", { container: `${READINESS}, ${LIVENESS}` }), spec: [SLOW_START] },
  ],
  ["zero replicas", "noReplicas", { has: ["0 replicas"] }, { objects: app("web", { replicas: 0 }) }],
  [
    "a drain",
    "drain",
    { has: ["PodDisruptionBudget"] },
    { objects: ONE, spec: [SLOW_START, fail("drain", WEB_NODE)] },
  ],
  [
    "the loss of several nodes",
    "nodeFailure",
    { has: ["a-w-0 and a-w-1,"] },
    {
      objects: app("web", { replicas: 6 }),
      spec: [fail("power", "all: [{ node: a-w-0 }, { node: a-w-1 }]")],
    },
  ],
  [
    "a node failure that no controller can react to",
    "nodeFailure",
    { has: ["no leader", "quorum"] },
    {
      objects: app("web", { replicas: 6 }),
      spec: ["controlPlane: { nodes: [a-w-0] }", fail("power", "node: a-w-0")],
    },
  ],
  [
    "a spot interruption",
    "spotInterruption",
    { objects: [WEB], has: [/node a-w-\d/, "on-demand"] },
    { objects: ONE, spec: [SLOW_START, fail("spotInterruption", WEB_NODE, "at: 2m, notice: 1m")] },
  ],
  [
    "the loss of the centre at which users enter",
    "entryFailover",
    { has: ["at b,", "network.entryFailover"] },
    { nodes: [3, 0], traffic: "from: { b: 50/s }", spec: [MANAGED, fail("power", "centre: b")] },
  ],
  [
    "the loss of the only centre",
    "noCentreLeft",
    { has: ["location"] },
    { spec: [MANAGED, fail("power", "centre: a")] },
  ],
  ["a scheduler that does not exist", "noScheduler", { has: ["batch"] }, withScheduler("batch")],
  [
    "an object that the pods lack",
    "missingObject",
    { lacks: /lacks-an-object/ },
    withScheduler("lacks-an-object"),
  ],
  [
    "a ResourceQuota",
    "notCreated",
    { has: ["ResourceQuota small"] },
    {
      objects: [
        ...app("web"),
        "{ apiVersion: v1, kind: ResourceQuota, metadata: { name: small }, spec: { hard: { requests.cpu: 500m } } }",
      ],
    },
  ],
  [
    "a deleted primary that nothing replaces",
    "noPrimary",
    { objects: [WEB] },
    {
      spec: [
        "applications: { rules: [{ of: deployment/default/web, serves: primary, clients: direct, election: none }] }",
        "actors: [{ name: delete, at: 2m, do: [{ deletePods: { of: deployment/default/web } }] }]",
      ],
    },
  ],
  [
    "a lost quorum",
    "noQuorum",
    { has: ["too few"] },
    {
      spec: [
        "applications: { rules: [{ of: deployment/default/web, serves: quorum }] }",
        fail("power", WEB_NODE),
      ],
    },
  ],
  [
    "a primary that nothing replaces",
    "noPrimary",
    { objects: [WEB] },
    {
      nodes: [1, 1],
      spec: [
        MANAGED,
        "applications: { rules: [{ of: deployment/default/web, serves: primary, election: none, primaryIn: [b] }] }",
        fail("power", "node: b-w-0"),
      ],
    },
  ],
  [
    "a failed load balancer",
    "entryPoint",
    { has: [/\blb\b/] },
    { spec: ["network: { entryPoints: [{ name: lb, kind: nginx }] }", fail("crash", "entryPoint: lb-a-0")] },
  ],
  [
    "a Service that publishes pods which are not Ready",
    "notReadyPublished",
    { isOngoing: true, has: ["publishNotReadyAddresses", /from 2m \d+s/] },
    { objects: app("web", { service: PUBLISHING }), spec: [MANAGED, fail("power", WEB_NODE)] },
  ],
  [
    "a proxy that ejects all its backends",
    "ejected",
    { has: ["Service web", "fail_timeout"] },
    {
      spec: [
        "network: { entryPoints: [{ name: lb, kind: nginx, ejection: { for: 2m } }] }",
        fail("crash", "containersOf: deployment/default/web"),
      ],
    },
  ],
];

describe("the main cause of failed requests", () => {
  it.each(CASES)("is found for %s", (_, kind, expected, parts) => expectMainCause(kind, expected, parts));
});
