import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import { describeCluster } from "../../src/check/cluster.ts";
import { readCheckConfig } from "../../src/check/config.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { generateApplication, manifestText } from "../../tools/generators/applications.ts";
import { generateNodes } from "../../tools/generators/clusters.ts";
import { assessed, assessedIn, inputOf, jobsFor, verdicts } from "./harness.ts";

interface Options {
  readonly replicas?: number;
  readonly cpu?: string;
  readonly env?: string;
  readonly topologyKey?: string;
}

function web(
  name: string,
  { replicas = 3, cpu = "100m", env = "[]", topologyKey = "topology.kubernetes.io/zone" }: Options = {},
): string {
  return `---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name}, namespace: shop }
spec:
  selector: { matchLabels: { app: ${name} } }
  replicas: ${replicas}
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: ${topologyKey}, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: ${name} } } }
      containers:
        - name: main
          image: ${name}:1
          env: ${env}
          resources: { requests: { cpu: ${cpu} } }
          readinessProbe: { tcpSocket: { port: 80 } }
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
---
apiVersion: v1
kind: Service
metadata: { name: ${name}, namespace: shop }
spec: { selector: { app: ${name} }, ports: [{ port: 80 }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ${name}, namespace: shop }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: ${name} } } }
`;
}

function withPodField(manifests: string, field: string): string {
  return manifests.replace("      containers:", `      ${field}\n      containers:`);
}

function object(apiVersion: string, kind: string, name: string, body: string): string {
  return `---\n{ apiVersion: ${apiVersion}, kind: ${kind}, metadata: { name: ${name}, namespace: shop }, ${body} }\n`;
}

describe("a well-built application", () => {
  it("gets no finding with an admission webhook, a Local NodePort or a spread over racks", async () => {
    const rules = '[{ operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods] }]';
    const hook = `{ name: a.example.com, clientConfig: { service: { name: hook, namespace: shop } }, rules: ${rules}, sideEffects: None, admissionReviewVersions: [v1] }`;
    const result = await assessed(
      web("hook") +
        object(
          "admissionregistration.k8s.io/v1",
          "ValidatingWebhookConfiguration",
          "hook",
          `webhooks: [${hook}]`,
        ) +
        web("port", { replicas: 2 }).replace(
          "ports: [{ port: 80 }]",
          "type: NodePort, externalTrafficPolicy: Local, $&",
        ) +
        web("rack", { topologyKey: "example.com/rack" }).replace(
          "ScheduleAnyway",
          "DoNotSchedule, nodeTaintsPolicy: Honor",
        ),
    );
    expect(verdicts(result).filter((one) => !one.startsWith("info"))).toEqual([]);
    expect(result.services).toHaveLength(3);
  });
});

describe("a finding", () => {
  it("points to the autoscaler that can scale a workload down to one pod", async () => {
    const target = "scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: cart }";
    const autoscaler = object(
      "autoscaling/v2",
      "HorizontalPodAutoscaler",
      "cart",
      `spec: { ${target}, minReplicas: 1, maxReplicas: 9 }`,
    );
    expect((await assessed(autoscaler + web("cart"))).findings).toMatchObject([
      { rule: "single-replica", line: 2 },
    ]);
  });

  it("is one for each root cause, with its line and the Services that depend on it", async () => {
    const caller = web("front", { env: '[{ name: CART_URL, value: "http://cart:80" }]' });
    const { findings, services } = await assessed(web("cart", { replicas: 1 }) + caller + web("other"), {
      cluster: { workload: { timings: [{ of: "deployment/shop/cart", start: "5s", ready: "5s" }] } },
    });
    expect(services).toHaveLength(3);
    expect(findings).toMatchObject([
      {
        severity: "critical",
        rule: "single-replica",
        subject: "service/shop/cart",
        affected: ["service/shop/cart", "service/shop/front"],
        file: "app.yaml",
        line: 7,
        trial: { kind: "zoneOutage" },
      },
    ]);
    // 40 to 55 s until the node is NotReady, up to 20 s until it is the last of three to be tainted,
    // 300 s of toleration, and 10 s for the new pod.
    expect(findings[0]?.figures.downSeconds).toBeGreaterThan(350);
    expect(findings[0]?.figures.downSeconds).toBeLessThan(390);
    expect(findings[0]?.otherTrials.map(({ trial }) => trial.kind)).toEqual([
      "zonePartition",
      "nodeFailure",
      "drain",
    ]);
  });

  it("has a scenario that gives the same figures, also on an unusual placement", async () => {
    const result = await assessed(web("cart", { replicas: 2, topologyKey: "kubernetes.io/hostname" }));
    const [finding] = result.findings;
    expect(finding?.rule).toBe("replicas-not-spread");
    // The second replica goes to one of eight other nodes, of which two are in the same zone. With the ten samples
    // that have a new zone, 32.5 are expected, with a standard deviation of 4.1.
    expect(finding?.likelihood?.placements).toBeGreaterThan(20);
    expect(finding?.likelihood?.placements).toBeLessThan(45);
    const { compiled } = loadScenario(finding?.scenario ?? "", withTexts(NO_FILES, "", result.replayFiles()));
    const policy = compiled?.policies[0];
    const [requests] = (compiled && policy && simulate(compiled.model, policy, 0).requests) ?? [];
    expect(Math.round(requests?.failed ?? 0)).toBe(finding?.figures.failedRequests);
    expect(requests?.failed).toBeGreaterThan(3000);
  });

  it("comes from the same trials when unrelated manifests are added", () => {
    const cart = web("cart", { replicas: 1 });
    const zones =
      "[{ key: topology.kubernetes.io/zone, operator: In, values: [east-1, east-2, east-3, east-4] }]";
    const affinity = `{ nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: ${zones} }] } } }`;
    const others =
      manifestText(generateApplication("1", "other", undefined, 40).manifests) +
      withPodField(web("east"), `affinity: ${affinity}`);
    const keysOf = (manifests: string) => jobsFor(manifests).map(({ key }) => key);
    expect(keysOf(cart)).toHaveLength(1);
    expect(keysOf(cart + others)).toContain(keysOf(cart)[0]);
  });

  it("names the ResourceQuota that rejects a rollout's new pod", async () => {
    const quota = (pods: number) =>
      `${web("a", { replicas: 2 })}${web("b", { replicas: 2 })}---\n{ apiVersion: v1, kind: ResourceQuota, metadata: { name: all, namespace: shop }, spec: { hard: { pods: ${pods} } } }\n`;
    const { findings } = await assessed(quota(4));
    const stuck = { rule: "rollout-stuck", object: "resourcequota/shop/all" };
    expect(findings).toMatchObject([stuck, stuck]);
    expect(verdicts(await assessed(quota(6)))).toEqual([]);
    expect((await assessed(quota(1))).findings.map(({ rule }) => rule)).toContain("pods-pending");
  });

  it("reports a recovery that is slower than an objective", async () => {
    const objective = (seconds: number) => [
      { of: "service/shop/*", atMostUs: seconds * SECOND, severity: "warning" } as const,
    ];
    expect(verdicts(await assessed(web("cart"), { objectives: objective(20) }))).toEqual([
      "warning objective-missed:deployment/shop/cart",
    ]);
    expect(verdicts(await assessed(web("cart"), { objectives: objective(120) }))).toEqual([]);
  });

  it.each([
    ["anyRollout", []],
    ["[anyRollout, anyZone]", ["warning objective-missed:deployment/shop/cart"]],
  ])("applies an objective under %s only to those trials", async (under, expected) => {
    const objective = `{ metric: rto, atMost: 20s, under: ${under}, severity: warning }`;
    const text = `apiVersion: seatrial.dev/v1alpha1\nkind: Check\nspec: { objectives: [${objective}] }\n`;
    const problems = new Problems();
    const files = withTexts(NO_FILES, "", [{ path: "seatrial.yaml", text }]);
    const { objectives = [] } = readCheckConfig("seatrial.yaml", files, problems)?.settings ?? {};
    expect(problems.list()).toEqual([]);
    expect(verdicts(await assessed(web("cart"), { objectives }))).toEqual(expected);
  });
});

describe("a check with known nodes", () => {
  const nodes = manifestText(generateNodes({ zones: 3, nodesPerZone: 1, cores: 4 }));
  const workloads = web("a", { cpu: "1500m" }) + web("b", { cpu: "1500m" });

  it("finds that two zones cannot hold the pods, although each workload fits by itself", async () => {
    const { findings } = await assessed(nodes + workloads);
    // No node can hold a third pod, so the rollouts cannot start a new one either.
    expect(findings).toMatchObject([
      { rule: "insufficient-capacity", subject: "cluster", figures: { missingPods: 2 } },
      { rule: "rollout-stuck" },
      { rule: "rollout-stuck" },
    ]);
    expect(verdicts(await assessed(nodes + workloads, { spareNodesPerZone: 1 }))).toEqual([]);
  });

  it("finds a rollout that gets stuck only if the old pods are deleted zone by zone", async () => {
    const separated = withPodField(
      web("a", { replicas: 6 }),
      "affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: a } } }] } }",
    ).replace("ScheduleAnyway", "DoNotSchedule, matchLabelKeys: [pod-template-hash]");
    const stuckOn = async (nodesPerZone: number) => {
      const result = await assessedIn(
        "rollouts",
        manifestText(generateNodes({ zones: 3, nodesPerZone, cores: 4 })) + separated,
      );
      return { result, finding: result.findings.find(({ rule }) => rule === "rollout-stuck") };
    };
    const { result, finding } = await stuckOn(2);
    expect(finding).toMatchObject({ severity: "warning", title: "a rollout of shop/a can get stuck" });
    const { compiled } = loadScenario(finding?.scenario ?? "", withTexts(NO_FILES, "", result.replayFiles()));
    const policy = compiled?.policies[0];
    const pods = compiled && policy && simulate(compiled.model, policy, 0).pods;
    expect(pods?.at(-1)).toMatchObject({ outcome: "Pending" });
    expect((await stuckOn(3)).finding).toBeUndefined();
  });

  it("finds a control plane that is in one zone", async () => {
    const cluster = { controlPlane: { nodes: ["node-a1"] } };
    expect(verdicts(await assessed(nodes + web("a", { replicas: 2 }), { cluster }))).toEqual([
      "warning control-plane-lost:cluster",
    ]);
  });
});

describe("a control plane for which the settings give only timers", () => {
  const controllerManager = { nodeMonitorGracePeriod: "20s" };
  // Of three etcd members in two zones, one zone has the majority.
  const workers = generateNodes({ zones: 2, nodesPerZone: 1, cores: 4 });
  const described = ({ assumptions }: Awaited<ReturnType<typeof assessed>>) =>
    assumptions.filter(({ field }) => field === "controlPlane").map(({ text }) => text);

  it("stays managed, and detects a failure sooner", async () => {
    const manifests = manifestText(workers) + web("a", { replicas: 1 });
    const usual = await assessed(manifests);
    const tuned = await assessed(manifests, { cluster: { controlPlane: { controllerManager } } });
    expect(verdicts(tuned)).toEqual(verdicts(usual));
    expect(described(tuned)).toEqual([expect.stringContaining("a managed control plane")]);
    const down = ({ findings }: typeof usual) =>
      findings.find(({ rule }) => rule === "single-replica")?.figures.downSeconds ?? Number.NaN;
    expect(down(usual) - down(tuned)).toBeCloseTo(30, -1);
  });

  it("stays on the nodes that have its role", async () => {
    const role = "node-role.kubernetes.io/control-plane";
    const server = `---
apiVersion: v1
kind: Node
metadata: { name: server, labels: { ${role}: "", topology.kubernetes.io/zone: zone-a } }
status: { allocatable: { cpu: "4", memory: 8Gi, pods: "110" } }
`;
    const cluster = { controlPlane: { controllerManager, etcd: { electionTimeout: "2s" } } };
    const review = await assessed(manifestText(workers) + server + web("a", { replicas: 1 }), { cluster });
    expect(described(review)).toEqual([expect.stringContaining("on server")]);
    expect(verdicts(review)).toContain("warning control-plane-lost:cluster");
  });

  it("gets three etcd members if the timers are etcd's, and says so", async () => {
    const cluster = { controlPlane: { etcd: { electionTimeout: "2s" } } };
    const review = await assessed(manifestText(workers) + web("a", { replicas: 1 }), { cluster });
    expect(described(review)).toEqual([expect.stringContaining("3 etcd members")]);
    expect(verdicts(review)).toContain("warning control-plane-lost:cluster");
  });
});

describe("the settings of a control plane that the Nodes reveal", () => {
  const server = (name: string, kubeletVersion: string) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels: { "node-role.kubernetes.io/control-plane": "" } },
    status: { allocatable: { cpu: "4", memory: "8Gi", pods: "110" }, nodeInfo: { kubeletVersion } },
  });
  const staticPod = (name: string, ...flags: string[]) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, annotations: { "kubernetes.io/config.mirror": "hash" } },
    spec: { nodeName: "one", containers: [{ name, image: name, command: [name, ...flags] }] },
  });
  const kubeadm = [
    server("one", "v1.34.1"),
    staticPod("etcd", "--heartbeat-interval=500", "--election-timeout=5000"),
    staticPod(
      "kube-controller-manager",
      "--leader-elect-lease-duration=2m",
      "--leader-elect-renew-deadline=1m",
    ),
  ];
  const k3s = [server("one", "v1.34.1+k3s1"), server("two", "v1.34.1+k3s1")];
  const hosted = [{ ...server("one", "v1.34.1"), metadata: { name: "one" } }];
  const etcd = { electionTimeout: "2s" };
  const onNode = /\bon one\b/;

  it.each([
    ["kubeadm", { managed: true }, [], kubeadm],
    ["kubeadm", { nodes: ["one"], etcd: { external: true } }, [], kubeadm],
    ["kubeadm", { etcd }, [onNode], kubeadm],
    ["kubeadm", { controllerManager: { leaderElection: { leaseDuration: "30s" } } }, [onNode], kubeadm],
    ["kubeadm", { managed: false }, [onNode], kubeadm],
    ["k3s", { etcd }, [/^3 etcd .*controlPlane\.etcd/], k3s],
    ["a provider", { etcd }, [/^3 etcd .*controlPlane\.etcd/], hosted],
    ["a provider", { managed: false }, [/^3 etcd .*controlPlane\.managed/], hosted],
  ])("are accepted for %s with %j, and any guess is stated once", (_, controlPlane, expected, objects) => {
    const input = inputOf(manifestText(objects) + web("a"), { cluster: { controlPlane } });
    const texts = describeCluster(input, []).assumptions.map(({ text }) => text);
    const guesses = texts.filter((text) => /etcd|control plane/.test(text));
    expect(guesses).toEqual(expected.map((facts) => expect.stringMatching(facts)));
    if (expected.length > 0) expect(guesses[0]).toMatchSnapshot();
  });
});

describe("a Service that cannot be checked", () => {
  it("is listed with the reason, and is no finding", async () => {
    const unscheduled = withPodField(web("cart"), "schedulerName: other");
    const orphan = web("old").split("---\n")[2];
    const { findings, unchecked, services, assumptions } = await assessed(`${unscheduled}---\n${orphan}`);
    expect([findings, services]).toEqual([[], []]);
    expect(unchecked.map(({ subject }) => subject)).toEqual([
      "deployment/shop/cart",
      "service/shop/cart",
      "service/shop/old",
    ]);
    expect(assumptions.filter(({ text }) => text.includes("shop/old"))).toEqual([]);
  });
});
