import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { type App, app, type Parts, READINESS, run, totalsOf } from "../requests/runs.ts";

const RATE = 50;
const LOCAL = "type: LoadBalancer, externalTrafficPolicy: Local";
const ONE_PER_NODE =
  "affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: web } } }] } }";
const ROLLOUT = "rollouts: [{ at: 2m, deployment: default/web, change: template }]";
const SURGE = "strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }";
const NODE_DIES = "failures: [{ kind: power, scope: { node: a-w-0 }, at: 2m }]";

const sleeps = (seconds: number): string =>
  `${READINESS}, lifecycle: { preStop: { sleep: { seconds: ${seconds} } } }`;

function behind(entryPoint: string, web: App, parts: Parts = {}): Replication {
  const spec = [`network: { entryPoints: [{ name: lb, ${entryPoint} }] }`, ...(parts.spec ?? [])];
  return run({ objects: app("web", web), ...parts, spec });
}

/** The failed requests, as the number of seconds in which that many are sent. */
const lostSeconds = (result: Replication): number => totalsOf(result).failed / RATE;

function mainCause({ causes = [] }: Replication): string | undefined {
  return [...causes].sort((a, b) => b.failedRequests - a.failedRequests)[0]?.kind;
}

describe("externalTrafficPolicy: Local", () => {
  it("drops the requests of nodes without a pod if nothing checks them", () => {
    const result = behind("kind: nodePort", { replicas: 1, service: LOCAL }, { nodes: [5] });
    expect(totalsOf(result).answered / totalsOf(result).sent).toBeCloseTo(1 / 5, 6);
    expect(mainCause(result)).toBe("localTrafficPolicy");
  });

  it("loses nothing if the load balancer checks the nodes, even in another centre", () => {
    const web = { replicas: 1, service: LOCAL, pod: "nodeSelector: { topology.kubernetes.io/zone: b }" };
    expect(lostSeconds(behind("kind: loadBalancer, to: [a, b]", web, { nodes: [2, 2] }))).toBe(0);
  });

  it("loses a dead node's share only until the health checks notice", () => {
    const web = { replicas: 3, service: LOCAL, pod: ONE_PER_NODE };
    const result = behind("kind: cloudLoadBalancer, provider: google", web, { spec: [NODE_DIES] });
    // Two checks 3 s apart, the second of which times out after 1 s
    expect(3 * lostSeconds(result)).toBeGreaterThanOrEqual(4);
    expect(3 * lostSeconds(result)).toBeLessThanOrEqual(7);
    expect(mainCause(result)).toBe("deadTarget");
    expect(result.causes?.find(({ kind }) => kind === "deadTarget")?.failure).toBe("power-node-a-w-0");
  });

  it("does not blame an unrelated failure for a node that Karpenter removed", () => {
    const nodePool =
      "{ apiVersion: karpenter.sh/v1, kind: NodePool, metadata: { name: general }, spec: { template: { spec: { nodeClassRef: { group: karpenter.k8s.aws, kind: EC2NodeClass, name: default }, expireAfter: 8m, terminationGracePeriod: 2m } } } }";
    const { causes = [] } = behind(
      "kind: cloudLoadBalancer, provider: aws, targets: pods, deregistration: 60s",
      {},
      {
        objects: [...app("web"), nodePool],
        nodes: [3, 0],
        pool: "labels: { karpenter.sh/nodepool: general }",
        horizon: "10m",
        spec: [
          "autoscaling: { nodes: { by: karpenter } }",
          "failures: [{ kind: certificate, scope: { etcdMember: etcd-a-0 }, at: 90s }, { kind: power, scope: { zone: b }, at: 90s }]",
        ],
      },
    );
    const dead = causes.filter(({ kind }) => kind === "deadTarget");
    expect(new Set(dead.map(({ failure }) => failure))).toEqual(new Set([undefined]));
  });

  it("uses a node's terminating pod until the health checks have removed the node", () => {
    const rollout = (seconds: number): Replication =>
      behind(
        "kind: loadBalancer, check: { every: 5s, failures: 3, successes: 1 }",
        { service: LOCAL, pod: ONE_PER_NODE, deployment: SURGE, container: sleeps(seconds) },
        { nodes: [6], workload: [ROLLOUT] },
      );
    expect(mainCause(rollout(3))).toBe("nodeWithoutPod");
    expect(lostSeconds(rollout(20))).toBe(0);
  });
});

describe("a cloud load balancer with pods as targets", () => {
  const rollout = (settings: string, web: App): Replication =>
    behind(
      `kind: cloudLoadBalancer, provider: aws, type: application, targets: pods, ${settings}`,
      { deployment: SURGE, ...web },
      { workload: [ROLLOUT] },
    );

  it("fails open to pods that never pass their health checks, and names why they do not serve", () => {
    const result = behind(
      "kind: cloudLoadBalancer, provider: aws, type: application, targets: pods",
      {},
      {
        objects: [
          ...app("web", { replicas: 4 }),
          "{ apiVersion: v1, kind: ResourceQuota, metadata: { name: two }, spec: { hard: { pods: 2 } } }",
        ],
        spec: [
          "applications: { rules: [{ of: deployment/default/web, serves: majority, clients: direct }] }",
        ],
      },
    );
    expect(result.causes?.map(({ kind }) => kind)).toEqual(["noQuorum"]);
  });

  it("sends to a terminating pod until it is deregistered", () => {
    const taking = (deregistration: string): Replication =>
      rollout(`readinessGate: true, deregistration: ${deregistration}`, {
        replicas: 1,
        container: sleeps(4),
      });
    const [quick, slow] = [taking("12s"), taking("16s")];
    expect(mainCause(quick)).toBe("lateDeregistration");
    // The old pod gets half of the requests for 4 s longer.
    expect(lostSeconds(slow) - lostSeconds(quick)).toBeCloseTo(4 / 2, 3);
    expect(lostSeconds(taking("3s"))).toBe(0);
  });

  it("has no target during a rollout that outruns the registration, unless a readiness gate holds it back", () => {
    const [settings, container] = ["registration: 60s, deregistration: 5s", sleeps(10)];
    expect(mainCause(rollout(settings, { container }))).toBe("pendingTarget");
    const pod = "readinessGates: [{ conditionType: target-health.elbv2.k8s.aws/web }]";
    expect(lostSeconds(rollout(settings, { container, pod }))).toBe(0);
  });
});

describe("the zones of a cloud load balancer", () => {
  const web = { replicas: 4, service: LOCAL, pod: ONE_PER_NODE };
  const zoneDies = {
    nodes: [2, 2],
    spec: [
      "controlPlane: { etcd: { members: { a: 3 } } }",
      "failures: [{ kind: power, scope: { centre: b }, at: 2m }]",
    ],
  };

  it("keep failing on AWS until the DNS answers have expired", () => {
    const lost = (ttl: string): number =>
      lostSeconds(behind(`kind: cloudLoadBalancer, provider: aws, ttl: ${ttl}`, web, zoneDies));
    // While a fraction x of the answers is stale, x / (1 + x) of the addresses in use is dead. Its mean is 1 - ln 2.
    expect(lost("60s") - lost("0s")).toBeCloseTo(60 * (1 - Math.LN2), 0);
  });

  it("fail on Azure only until the nodes have failed two probes", () => {
    const lost = 2 * lostSeconds(behind("kind: cloudLoadBalancer, provider: azure", web, zoneDies));
    expect(lost).toBeGreaterThan(8);
    expect(lost).toBeLessThanOrEqual(15);
  });

  it("are not blamed for the time in which the only pod was missing", () => {
    const pod =
      "affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: { matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [b] }] } }] } }";
    const only = { replicas: 1, service: LOCAL, pod };
    const { causes = [], failures } = behind("kind: cloudLoadBalancer, provider: aws", only, {
      ...zoneDies,
      horizon: "12m",
    });
    const byBalancer = causes
      .filter(({ kind }) => kind === "deadTarget")
      .reduce((sum, row) => sum + row.failedRequests, 0);
    // Two checks 10 s apart, the second of which times out after 6 s
    expect(byBalancer / RATE).toBeLessThanOrEqual(26);
    expect(failures[0]?.users?.map(({ stage }) => stage)).toEqual(["podsReady", "balancer"]);
  });

  it("lose requests when their last pod goes, unless cross-zone load balancing is on", () => {
    const scaleDown = (crossZone: boolean): Replication =>
      behind(
        `kind: cloudLoadBalancer, provider: aws, targets: pods, deregistration: 5s, crossZone: ${crossZone}`,
        { pod: ONE_PER_NODE, container: sleeps(10) },
        {
          nodes: [1, 1],
          workload: ["rollouts: [{ at: 2m, deployment: default/web, change: { replicas: 1 } }]"],
        },
      );
    expect(mainCause(scaleDown(false))).toBe("zoneWithoutTarget");
    expect(lostSeconds(scaleDown(true))).toBe(0);
  });
});

describe("an ingress controller", () => {
  const viaIngress = (web: App, workload: string[] = []): Replication =>
    run({
      objects: [...app("web", web), ...app("proxy", { replicas: 1 })],
      spec: [
        "network: { entryPoints: [{ name: proxy, kind: ingress, workload: deployment/default/proxy }] }",
      ],
      nodes: [2, 2],
      workload,
    });

  it("ignores the backend's externalTrafficPolicy", () => {
    const traffic = (zone: string) => ({
      replicas: 1,
      service: LOCAL,
      pod: `nodeSelector: { topology.kubernetes.io/zone: ${zone} }`,
    });
    for (const zone of ["a", "b"]) expect(lostSeconds(viaIngress(traffic(zone)))).toBe(0);
  });

  it("does not fall back on terminating pods, as kube-proxy does", () => {
    const web = { replicas: 1, deployment: "strategy: { type: Recreate }", container: sleeps(20) };
    const direct = run({ objects: app("web", web), workload: [ROLLOUT] });
    expect(lostSeconds(viaIngress(web, [ROLLOUT])) - lostSeconds(direct)).toBeGreaterThan(14);
  });
});

describe("the backends of a load balancer", () => {
  const web = { pod: "nodeSelector: { kubernetes.io/hostname: a-w-2 }" };

  it("do not include the nodes that an autoscaler has not added", () => {
    const parts = { pool: "min: 3, max: 10", spec: [NODE_DIES, "autoscaling: { nodes: {} }"] };
    expect(lostSeconds(behind("kind: nodePort", web, parts))).toBeCloseTo(240 / 3, 6);
  });

  it("hide a dead node with redispatch only if the next try comes in time", () => {
    const lost = (connectTimeout: string): number =>
      lostSeconds(
        behind(`kind: loadBalancer, redispatch: true, connectTimeout: ${connectTimeout}`, web, {
          traffic: "from: { a: 50/s }, timeout: 2s",
          spec: [NODE_DIES],
          horizon: "3m",
        }),
      );
    expect(lost("400ms")).toBe(0);
    expect(3 * lost("5s")).toBeGreaterThanOrEqual(10);
  });
});

describe("an ingress controller whose backend loses the node of zone b", () => {
  const spread =
    "topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }]";
  function lost(annotations: Record<string, string>, settings = "", service = ""): number {
    const all = Object.entries(annotations).map(
      ([key, value]) => `nginx.ingress.kubernetes.io/${key}: "${value}"`,
    );
    return lostSeconds(
      run({
        objects: [
          ...app("web", { pod: spread, service }),
          ...app("proxy", { replicas: 1, pod: "nodeSelector: { topology.kubernetes.io/zone: a }" }),
          `{ apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: { name: web, annotations: { ${all.join(", ")} } }, spec: { defaultBackend: { service: { name: web, port: { number: 80 } } } } }`,
        ],
        nodes: [1, 1],
        horizon: "150s",
        spec: [
          `network: { entryPoints: [{ name: in, kind: ingress, workload: deployment/default/proxy, ${settings} }] }`,
          "failures: [{ kind: power, scope: { node: b-w-0 }, at: 2m }]",
        ],
      }),
    );
  }

  it("retries as the annotations of the Ingress say", () => {
    const quick = { "proxy-connect-timeout": "1" };
    expect(lost(quick)).toBe(0);
    expect(lost({ ...quick, "proxy-next-upstream-tries": "0" })).toBe(0);
    expect(lost({ ...quick, "proxy-next-upstream-tries": "1" })).toBeCloseTo(30 / 2, 6);
    expect(lost({ ...quick, "proxy-next-upstream": "error" })).toBeCloseTo(30 / 2, 6);
    expect(lost({ "proxy-connect-timeout": "1s" })).toBeCloseTo(30 / 2, 6);
    expect(lost(quick, "connectTimeout: 10s")).toBeCloseTo(30 / 2, 6);
  });

  it("stays in its zone only if it is topology aware", () => {
    const service = "trafficDistribution: PreferClose";
    expect(lost({}, "", service)).toBeCloseTo(30 / 2, 6);
    expect(lost({}, "topologyAware: true", service)).toBe(0);
  });
});

describe("a zone's subnet", () => {
  const waiting = (warmPool: string): number => {
    const { conditions = [] } = run({
      objects: app("web", { replicas: 30, resources: "requests: { cpu: 10m }" }),
      nodes: [2],
      spec: [`network: { addresses: { subnets: { a: 10.0.0.0/27 }, warmPool: { ${warmPool} } } }`],
    });
    return Math.max(
      0,
      ...conditions.filter(({ condition }) => condition === "address").map(({ amount }) => amount ?? 0),
    );
  };

  it("has addresses for as many pods as AWS, the nodes and their interfaces leave", () => {
    // 32 addresses, less 5 reserved ones and one interface on each of the 2 nodes
    expect(waiting("addressesPerInterface: 30, warmIpTarget: 1")).toBe(30 - 25);
  });

  it("leaves the pods of one node without addresses if another node holds them", () => {
    // The first node takes all 25 for its warm pool, and gets half of the pods.
    expect(waiting("addressesPerInterface: 30")).toBe(15);
  });
});
