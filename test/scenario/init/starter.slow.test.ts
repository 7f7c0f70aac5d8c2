import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { settlingUs } from "../../../src/cluster/horizon/settling.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { edited, init, load, node, pod, service, workload } from "./fixtures.ts";

const NODES = [node("a1", "A-1"), node("b1", "b"), node("c1", "c")];
const WEB = [workload("Deployment", "web", 2), service("web", "web")];
const webPods = (nodeName: string, times: readonly [number, number] = [2, 5]) =>
  ["x", "y"].map((end) => pod(`web-5d8f-${end}`, "web", nodeName, { owner: "ReplicaSet/web-5d8f", times }));
const claim = (claimName: string) => ({ volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] });
const rtoSeconds = ({ failures }: Replication): number => (failures[0]?.rtoUs ?? Number.NaN) / SECOND;

describe("the scenario of a snapshot", () => {
  it("keeps the pods on their nodes, and finds their Deployment without its ReplicaSet", () => {
    const { run, model, messages } = load(init([...NODES, ...WEB, ...webPods("c1")]));
    expect([model.warmUpUs, messages]).toEqual([0, []]);
    expect(run(0).pods.map(({ workload, node }) => `${workload} ${node}`)).toEqual(
      Array(2).fill("deployment/default/web c1"),
    );
  });

  it("has routing only with three zones, and leaves it to a cloud provider", () => {
    const routingOf = (nodes: typeof NODES) => load(init([...nodes, ...WEB])).model.topology.routing?.kind;
    const onEks = ["a", "b", "c"].map((name) => ({
      ...node(name, name),
      metadata: {
        name,
        labels: { "topology.kubernetes.io/zone": name, "eks.amazonaws.com/nodegroup": "main" },
      },
    }));
    expect([NODES.slice(1), NODES, onEks].map(routingOf)).toEqual([undefined, "ospf", "convergence"]);
  });

  it("keeps a zone down until the slowest toleration has run out, and its pods are replaced", () => {
    const tolerations = [
      {
        key: "node.kubernetes.io/unreachable",
        operator: "Exists",
        effect: "NoExecute",
        tolerationSeconds: 1200,
      },
    ];
    const { model, run } = load(
      init([...NODES, workload("Deployment", "web", 1, { tolerations }), service("web", "web")]),
    );
    const [worst] = [0, 1, 2].flatMap((turn) => run(turn).failures).filter(({ rtoUs }) => rtoUs !== 0);
    const outageUs = (worst?.endedUs ?? 0) - (worst?.atUs ?? 0);
    expect(outageUs).toBe(settlingUs(model, model.failures[0]));
    expect(worst?.rtoUs).toBeGreaterThan(20 * MINUTE);
    expect(worst?.rtoUs).toBeLessThan(outageUs);
  });

  it("loses each zone in its own runs, and clients in the cluster notice only the zone with the pods", () => {
    const files = edited(
      init([...NODES, ...WEB, ...webPods("c1")]),
      "scenario.yaml",
      "replications: 15",
      "replications: 1",
    );
    const { run, replications } = load(files);
    const runs = [0, 1, 2].map(run);
    expect(replications).toBe(3);
    expect(runs.map(({ failures }) => failures.map(({ failure }) => failure))).toEqual([
      ["zone-lost/A-1"],
      ["zone-lost/b"],
      ["zone-lost/c"],
    ]);
    expect(runs.map((one) => Math.floor(rtoSeconds(one) / 300))).toEqual([0, 0, 1]);
    expect(runs[0]?.failures[0]?.lostRequests).toBe(0);
  });

  it("makes clients outside the cluster wait for the failover of their entry point", () => {
    const exposed = service("web", "web", { type: "LoadBalancer" });
    expect(
      rtoSeconds(load(init([...NODES, workload("Deployment", "web", 2), exposed, ...webPods("c1")])).run(0)),
    ).toBe(60);
  });

  it("starts a replacement as slowly as the pods started, unless their readiness flapped", () => {
    const secondsToReady = (times: readonly [number, number]): number => {
      const { readyUs, scheduledUs } =
        load(init([...NODES, ...WEB, ...webPods("a1", times)]))
          .run(0)
          .pods.at(-1) ?? {};
      return Math.round(((readyUs ?? 0) - (scheduledUs ?? 0)) / SECOND);
    };
    expect(secondsToReady([7, 90])).toBe(90);
    expect(secondsToReady([7, 90_000])).toBeLessThan(30);
  });

  it("replaces an operator's pod under its own name, in the zone of its missing volume", () => {
    const member = (name: string, on: string) =>
      pod(name, "db", on, { owner: "Cluster/db", spec: claim(name) });
    const { run, messages } = load(init([...NODES, member("db-1", "a1"), member("db-4", "b1")]));
    expect(messages.join()).toMatch(/controller of 2 pods is not simulated.*PersistentVolume of 2 claims/);
    const [replacement, ...others] = run(1).pods.filter(({ createdUs }) => createdUs > 0);
    expect([replacement?.pod, replacement?.node, others]).toEqual(["default/db-4", "b1", []]);
    expect(replacement?.createdUs).toBeGreaterThan(720 * SECOND);
  });

  it("keeps a node down that is not Ready", () => {
    const { run } = load(init([node("a1", "a"), node("b1", "b", false), ...WEB, ...webPods("a1")]));
    expect(run(0).pods.map(({ node }) => node)).not.toContain("b1");
  });

  it("schedules a workload anew after its template was edited", () => {
    const pinned = "nodeSelector: { topology.kubernetes.io/zone: b }\n      containers:";
    const files = edited(
      init([...NODES, ...WEB, ...webPods("c1")]),
      "manifests/deployments.yaml",
      "containers:",
      pinned,
    );
    expect(
      load(files)
        .run(0)
        .pods.map(({ node }) => node),
    ).toEqual(["b1", "b1"]);
  });

  it.each([
    ["3.6.5-0", "control-plane", { snapshotCount: 500, memorySnapshotCount: 100, addNeedsAllVoters: true }],
    ["3.4.13-0", "control-plane", { snapshotCount: 500 }],
    ["3.6.5-0", "worker", undefined],
  ])("reads the static pod of etcd %s on a %s node", (tag, role, expected) => {
    const labels = { "topology.kubernetes.io/zone": "A-1", [`node-role.kubernetes.io/${role}`]: "" };
    const server = { ...node("cp", "A-1"), metadata: { name: "cp", uid: "cp", labels } };
    const etcd = pod("etcd-cp", "etcd", "cp", {
      owner: "Node/cp",
      annotations: { "kubernetes.io/config.mirror": "1" },
      spec: {
        containers: [
          { name: "etcd", image: `registry.k8s.io/etcd:${tag}`, command: ["etcd", "--snapshot-count=500"] },
        ],
      },
    });
    const { model } = load(init([server, ...NODES, etcd, ...WEB, ...webPods("c1")]));
    expect(model.controlPlane.etcd.version).toEqual(expected);
  });

  it("takes the flags of static pods, and no healthy node times out at the start", () => {
    const labels = { "topology.kubernetes.io/zone": "A-1", "node-role.kubernetes.io/control-plane": "" };
    const server = { ...node("cp", "A-1"), metadata: { name: "cp", uid: "cp", labels } };
    const command = ["kube-controller-manager", "--node-monitor-grace-period", "16s"];
    const manager = pod("kcm-cp", "kcm", "cp", {
      owner: "Node/cp",
      annotations: { "kubernetes.io/config.mirror": "1" },
      spec: { containers: [{ name: "kube-controller-manager", image: "kcm:1", command }] },
    });
    const files = init([server, ...NODES, manager, ...WEB, ...webPods("c1")]);
    const { model, run } = load(edited(files, "scenario.yaml", "horizon: 24m", "horizon: 90s"));
    expect(model.controlPlane.controllerManager.nodeMonitorGracePeriodUs).toBe(16 * SECOND);
    const availability = run(0).metrics.find(
      ({ metric, of }) => metric === "availability" && of === "cluster",
    );
    expect(availability?.value).toBe(1);
  });
});

describe("the scenario of manifests", () => {
  const trafficOf = (files: ReturnType<typeof init>) =>
    load(files).model.traffic.map(
      ({ service, inCluster }) => `${service}${inCluster ? "" : " from outside"}`,
    );

  it("gives traffic to the Services that applications and users call", () => {
    const headless = { clusterIP: "None" };
    const files = init([
      ...WEB,
      service("public", "web", { type: "NodePort" }),
      service("web-headless", "web", headless),
      service("scrape", "web", { ports: [{ name: "http-metrics", port: 9090 }] }),
      workload("StatefulSet", "db", 1),
      service("db", "db", headless),
      service("db-gossip", "db", headless),
      workload("Deployment", "off", 0),
      service("off", "off"),
    ]);
    expect(trafficOf(files)).toEqual(["web", "public from outside", "db"]);
  });

  it("tries every zone on the same placement, so that a single replica is lost in each round", () => {
    const { run } = load(init([workload("Deployment", "web", 1), service("web", "web")]));
    for (const first of [0, 3, 6]) {
      expect([0, 1, 2].filter((turn) => rtoSeconds(run(first + turn)) > 300)).toHaveLength(1);
    }
  });

  it("covers a Service that is added later", () => {
    const added = `"items":[${JSON.stringify(service("later", "web"))},`;
    expect(trafficOf(edited(init(WEB), "input.json", '"items":[', added))).toEqual(["later", "web"]);
  });

  it("lets a workload stop as slowly as its timings say", () => {
    const more =
      'timings: [{ of: "deployment/*/*", stop: 25s }]\n    rollouts: [{ at: 1m, deployment: web, change: { replicas: 0 } }]\n    defaultTraffic:';
    const { pods } = load(edited(init(WEB), "scenario.yaml", "defaultTraffic:", more)).run(0);
    expect(pods.map(({ endedUs }) => Math.floor((endedUs ?? 0) / SECOND))).toEqual([85, 85]);
  });
});

it.each(Array.from({ length: gateOrNightly(8, 40) }, (_, seed) => seed))(
  "writes a scenario that loads and runs, seed %i",
  (seed) => {
    const stream = new RandomStreams(String(seed)).counted("objects");
    let draws = 0;
    const pick = <Item>(items: readonly Item[]): Item =>
      items[Math.floor(stream.uniform(draws++) * items.length)] as Item;
    const zones = pick([["a"], ["1", "2"], ["EU-AD-1", "true", "z_3"]]);
    const nodes = pick([
      [],
      zones.map((zone, index) => node(`n${index}`, zone, pick([true, true, index === 0]))),
    ]);
    const apps = ["web", "db", "on"].flatMap((name) => {
      const kind = pick(["Deployment", "StatefulSet", "DaemonSet"]);
      const spec = pick([
        {},
        claim(name),
        { priorityClassName: name },
        { nodeSelector: { "topology.kubernetes.io/zone": pick(zones) } },
      ]);
      const owner = pick([
        `${kind === "Deployment" ? "ReplicaSet" : kind}/${name}${kind === "Deployment" ? "-77c" : ""}`,
        `Custom/${name}`,
        `Job/${name}`,
        undefined,
      ]);
      const own = pod(`${name}-0`, name, pick(["n0", "gone"]), { spec, ...(owner && { owner }) });
      const definition = workload(kind, name, pick([0, 1, 3]), spec);
      return [
        ...pick([[definition], [own], [definition, own]]),
        service(name, name, pick([{}, { clusterIP: "None" }, { type: "LoadBalancer" }])),
      ];
    });
    const { run, model } = load(init([...nodes, ...apps]));
    expect(model.failures.length).toBeGreaterThan(0);
    expect(run(seed).steps).toBeGreaterThan(0);
  },
);
