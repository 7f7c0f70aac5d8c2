/** A database on replicated storage. The zones a and b form a city, and failures begin 300 s before the end. */

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { describeCluster } from "../../../src/check/cluster.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { SIMPLIFICATIONS } from "../../../src/simplifications/lists/definitions.ts";
import { inputOf } from "../../check/harness.ts";
import { NO_EVIDENCE } from "../../hand-made.ts";
import { cityLost, cut, lost, TOPOLOGY } from "../applications/disasters.ts";
import { DB, run, runUnpaired, scenarioText, service, workload } from "../applications/harness.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";
import { expectSameRun, warmUpOf } from "../warm-up-support.ts";

const OF = "storageclass/disk";
const ARRAY = { provisioner: "csi.array.example.com" };
const MIRROR = { class: "disk", centres: ["a", "b"], witness: "c", failover: "20s" };
const FROM_ANYWHERE = { ...MIRROR, access: "anywhere" };

const portworx = (repl: string, zones?: string) => ({
  provisioner: "pxd.portworx.com",
  parameters: { repl, zones },
});
const longhorn = (numberOfReplicas: string, replicaZoneSoftAntiAffinity = "disabled") => ({
  provisioner: "driver.longhorn.io",
  parameters: { numberOfReplicas, replicaZoneSoftAntiAffinity, staleReplicaTimeout: "2880" },
});
const cloudDisk = (provisioner: string, parameters: object, values: string[]) => ({
  provisioner,
  parameters,
  allowedTopologies: [{ matchLabelExpressions: [{ key: "topology.kubernetes.io/zone", values }] }],
});
const REGIONAL = cloudDisk("pd.csi.storage.gke.io", { "replication-type": "regional-pd" }, ["a", "b", "c"]);
const crashed = (centre?: string, more: object = {}) => ({
  kind: "crash",
  scope: { storageClass: centre ? { name: "disk", centre } : "disk" },
  at: "5m",
  ...more,
});

function objectsOf(storageClass: object, zones: string[]): object[] {
  const db = workload("db", zones);
  const spec = {
    storageClassName: "disk",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  return [
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "disk" },
      volumeBindingMode: "WaitForFirstConsumer",
      ...storageClass,
    },
    { ...db, spec: { ...db.spec, volumeClaimTemplates: [{ metadata: { name: "data" }, spec }] } },
    service("db", { app: "db" }),
  ];
}

function runOn(storageClass: object, zones: string[], spec: object, runScenario = runUnpaired) {
  const ran = runScenario(objectsOf(storageClass, zones), {
    topology: TOPOLOGY,
    horizon: "10m",
    network: { healRetransmission: false },
    ...spec,
  });
  return { ...ran, fault: ran.result.causes?.findLast(({ facts }) => facts?.storage)?.facts?.storage };
}

function load(storageClass: object, storage?: object[], more: object = {}) {
  const text = scenarioText(objectsOf(storageClass, ["a"]), { topology: TOPOLOGY, storage, ...more });
  const { compiled, problems } = loadScenario("s.yaml", { readFile: () => text, list: () => undefined });
  return { model: compiled?.model, problems: problems.list().map((one) => `${one.severity} ${one.path}`) };
}

describe("a declared mirror", () => {
  it.each<[string, object, string, object, number, string]>([
    ["pauses while it fails over", {}, "b", lost("a"), 20, "failover"],
    ["hangs if its witness is lost too", { witness: "a" }, "b", lost("a"), 300, "noQuorum"],
    ["hangs on the side that loses a partition", {}, "b", cut("a", "b"), 300, "noAccess"],
    [
      "blocks if it must stay synchronous",
      { replication: { mode: "sync" } },
      "a",
      lost("b"),
      300,
      "blockedMirror",
    ],
    ["serves a centre through the other array", {}, "a", crashed("a"), 20, "failover"],
    ["does not do so with local access", { access: "local" }, "a", crashed("a"), 300, "noAccess"],
    ["restarts after a failure of its own", {}, "a", crashed(undefined, { for: "1m" }), 78, "failover"],
    ["does not outlive its replicas", FROM_ANYWHERE, "c", cityLost(), 300, "noReplica"],
  ])("%s", (_, changes, zone, failure, seconds, reason) => {
    const { outageSeconds, fault } = runOn(ARRAY, [zone], {
      storage: [{ ...MIRROR, ...changes }],
      failures: [failure],
    });
    expect([Math.round(outageSeconds()), fault?.reason]).toEqual([seconds, reason]);
  });

  it("stays the cause after the lost pod has been evicted", () => {
    const { result } = runOn(ARRAY, ["a"], {
      storage: [{ ...MIRROR, witness: "a" }],
      failures: [lost("a")],
      horizon: "15m",
    });
    expect(result.causes?.at(-1)?.facts?.storage).toEqual({ of: OF, reason: "noQuorum", witnessIn: "c" });
  });

  it("gives the same run after a shared warm-up", () => {
    const spec = { topology: TOPOLOGY, storage: [MIRROR], failures: [crashed("a")] };
    const { model, policies } = compiledOf(scenarioText(objectsOf(ARRAY, ["a", "b"]), spec, ["db"]));
    for (const policy of policies) expectSameRun(model, policy, warmUpOf(model, policy));
  });

  it("is attached without the provider", () => {
    const failures = [{ kind: "provider", scope: { site: "city" }, at: "0s" }];
    expect(runOn(ARRAY, ["a"], { storage: [MIRROR], failures }).outageSeconds()).toBe(0);
  });

  it("keeps pods out of a centre that has no path to it", () => {
    expect(runOn(ARRAY, ["c"], { storage: [MIRROR] }).result.causes?.at(-1)?.kind).toBe("unschedulable");
  });

  it("adds its round trip to a request", () => {
    const latency = (centres: string[]): number =>
      runOn(ARRAY, ["c"], { storage: [{ class: "disk", centres }], metrics: { latency: true } }).metric(
        "latencyP50",
        "service/default/db",
      ).value;
    expect(latency(["c", "a"]) - latency(["c"])).toBeCloseTo(0.02, 2);
  });
});

describe("the RPO of a workload", () => {
  it("includes the lag of a promoted standby, even if that is longer than the run", () => {
    const { metric, outageSeconds } = runOn(ARRAY, ["c"], {
      storage: [{ ...FROM_ANYWHERE, standby: { centres: ["c"], lag: "15m" } }],
      failures: [cityLost()],
      actors: [{ name: "team", at: "6m", do: [{ promoteReplica: { of: OF, in: "c" } }] }],
    });
    expect([metric("rpo").value, Math.round(outageSeconds())]).toEqual([900, 78]);
  });

  it.each([
    [DB, "storageDown"],
    [OF, "noReplica"],
  ])("is the age of the backup of %s, whose restore needs storage", (of, cause) => {
    const { metric, result } = runOn(portworx("2", "a,b"), ["a", "c"], {
      applications: { rules: [{ of: DB, profile: "patroni", primaryIn: ["a"] }] },
      data: [{ of, writes: "1/s", backup: { every: "1h", restore: "1m", in: "c" } }],
      failures: [cityLost()],
      actors: [{ name: "team", at: "6m", do: [{ restoreData: { of, in: "c" } }] }],
    });
    expect(metric("rpo").value).toBe(3600);
    expect(result.conditions).toContainEqual(expect.objectContaining({ of: "actor/team", cause }));
  });

  it.each([
    ["no rule", {}],
    ["copies", { data: [{ of: DB, writes: "1/s", copies: { from: "c", to: "control", mode: "async" } }] }],
    ["a serving rule", { applications: { rules: [{ of: DB, profile: "patroni" }] } }],
  ])("with %s includes the loss of all replicas", (_, more) => {
    const { metric, outageSeconds } = runOn(ARRAY, ["c"], {
      storage: [FROM_ANYWHERE],
      failures: [cityLost()],
      ...more,
    });
    expect([metric("rpo").censored, Math.round(outageSeconds())]).toEqual([true, 300]);
  });
});

describe("a member of an application whose volume hangs", () => {
  const patroni = (failures: object[]) =>
    runOn(ARRAY, ["a", "b"], {
      storage: [{ ...MIRROR, access: "local" }],
      applications: { rules: [{ of: DB, profile: "patroni", primaryIn: ["a"] }] },
      failures,
    });

  it("keeps the primary's lock", () => {
    const { primaries, metric } = patroni([crashed("a")]);
    expect([primaries, metric("writesStopped").value]).toEqual([[], 300]);
  });

  it("keeps its data", () => {
    expect(patroni([lost("a"), lost("c")]).metric("rpo").value).toBe(1);
  });

  it("is not promoted", () => {
    const { metric } = patroni([crashed("b"), { kind: "power", scope: { node: "a-w-0" }, at: "6m" }]);
    expect(metric("writesStopped").value).toBe(20 + 240);
  });
});

describe("the parameters of a StorageClass", () => {
  it.each<[string, object, string[] | undefined]>([
    ["Portworx with zones", portworx("2", "a,b"), ["01+2"]],
    ["Portworx without zones", portworx("2"), undefined],
    ["Longhorn with a zone for each replica", longhorn("2"), ["01+", "02+", "12+"]],
    ["Longhorn without that rule", longhorn("3", "ignored"), undefined],
    ["a regional disk", REGIONAL, ["01+", "02+", "12+"]],
    ["a zone-redundant disk", cloudDisk("disk.csi.azure.com", { skuName: "Premium_ZRS" }, ["a"]), ["01+"]],
  ])("give the replicas and other voters of %s", (_, storageClass, expected) => {
    const stores = load(storageClass).model?.placedStores;
    expect(stores?.map(({ centres, witnesses }) => `${centres.join("")}+${witnesses.join("")}`)).toEqual(
      expected,
    );
  });

  it.each<[string, object, number]>([
    ["two replicas of Longhorn can both be lost", longhorn("2"), 300],
    ["Longhorn continues with its last replica", longhorn("3"), 8],
    ["Portworx needs a majority", portworx("3", "a,b,c"), 300],
    ["a regional disk has a replica beside its pod", REGIONAL, 10],
  ])("decide the loss of two zones: %s", (_, storageClass, seconds) => {
    expect(runOn(storageClass, ["c"], { failures: [cityLost()] }).outageSeconds()).toBeCloseTo(seconds, 0);
  });

  it.each([portworx("2", "a,b"), longhorn("2")])("put the replicas of $provisioner on workers", (product) => {
    const failures = ["a-w-0", "b-w-0"].map((node) => ({ kind: "power", scope: { node }, at: "5m" }));
    expect(runOn(product, ["c"], { failures }).fault?.reason).toBe("noReplica");
  });

  it.each([
    ["3m", true],
    ["25m", false],
  ])("give a new worker a replica only while another is left, if the second goes at %s", (at, isLost) => {
    const topology = JSON.parse(
      JSON.stringify(TOPOLOGY).replaceAll('"count":1', '"count":1,"min":1,"max":2'),
    );
    const terminate = (node: string, at: string) => ({ kind: "terminateInstance", scope: { node }, at });
    const failures = [terminate("a-w-0", "3m"), terminate("b-w-0", at)];
    const spec = { topology, failures, horizon: "30m", autoscaling: { nodes: { provisioning: "1m" } } };
    const { outageSeconds } = runOn(longhorn("2"), ["c"], spec);
    expect(outageSeconds() > 120).toBe(isLost);
  });

  it.each([
    ["1", [DB, OF]],
    ["2", []],
  ])("decide whether one lost worker puts %s replicas in doubt", (repl, doubted) => {
    const topology = JSON.parse(JSON.stringify(TOPOLOGY).replaceAll('"count":1', '"count":2'));
    const spec = { topology, failures: [{ kind: "power", scope: { node: "a-w-0" }, at: "5m" }] };
    const { model, policies } = compiledOf(scenarioText(objectsOf(portworx(repl, "a,b"), ["c"]), spec));
    const uses = policies.flatMap((policy) =>
      SIMPLIFICATIONS.survivingVolume.reliedOn(simulate(model, policy, 0), NO_EVIDENCE),
    );
    expect(uses.map(({ of }) => of)).toEqual(doubted);
  });

  it("give no results for a set of zones that no volume uses", () => {
    const { metric } = runOn(REGIONAL, ["c"], { failures: [cityLost()] });
    expect([metric("rpo", OF).value, metric("rto", OF).value]).toEqual([0, 10]);
  });

  it("give Longhorn no quorum to lose", () => {
    expect(runOn(longhorn("2"), ["c"], { failures: [cityLost()] }).causes.join()).not.toContain("noQuorum");
  });

  it("are listed as not checked if their zones match no centre", () => {
    const text = objectsOf(portworx("2", "x,y"), ["a"])
      .map((one) => JSON.stringify(one))
      .join("\n---\n");
    expect(describeCluster(inputOf(text), []).omissions[0]?.message).toContain("match no centre");
  });

  it("only cause a warning if their zones match no centre", () => {
    const { model, problems } = load(portworx("2", "x,y"));
    expect([model?.storage, problems]).toEqual([undefined, ["warning spec.storage"]]);
  });
});

describe("the class of an existing claim", () => {
  const objectOf = (kind: string, name: string, spec: object) => ({
    apiVersion: "v1",
    kind,
    metadata: { name },
    spec: { accessModes: ["ReadWriteOnce"], ...spec },
  });
  const classOf = (name: string, year: number) => {
    const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
    const metadata = { name, annotations, creationTimestamp: `${year}-01-01T00:00:00Z` };
    return { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, ...portworx("2", "a,b") };
  };

  it.each([
    ["its own", { storageClassName: "old" }, "old"],
    ["that of its volume", { volumeName: "pv" }, "old"],
    ["the newest default, and then the first by name", {}, "x"],
  ])("is %s", (_, spec, className) => {
    const size = { storage: "1Gi" };
    const objects = [
      ...objectsOf(ARRAY, ["a"]),
      ...[classOf("old", 2020), classOf("y", 2024), classOf("x", 2024)],
      objectOf("PersistentVolumeClaim", "data-db-0", { resources: { requests: size }, ...spec }),
      objectOf("PersistentVolume", "pv", {
        storageClassName: "old",
        capacity: size,
        hostPath: { path: "/d" },
      }),
    ];
    expect(compiledOf(scenarioText(objects)).model.storage).toMatchObject([{ className, workloads: [DB] }]);
  });
});

describe("spec.storage", () => {
  it.each([{}, { centres: ["a", "b"] }])(
    "adds a standby to Portworx, whose workers still vote: %j",
    (more) => {
      const entry = { class: "disk", standby: { centres: ["c"], lag: "1s" }, ...more };
      const { model } = load(portworx("2", "a,b"), [entry]);
      expect(model?.placedStores).toMatchObject([{ witnesses: [2], standby: { centres: [2] } }]);
    },
  );

  it("rejects a cluster that reaches only a standby", () => {
    const clusters = ["city", "remote"].map((site) => ({ name: `in-${site}`, centres: [site] }));
    const storage = [{ ...MIRROR, standby: { centres: ["c"], lag: "1s" } }];
    const { problems } = load(ARRAY, storage, { clusters, controlPlane: { managed: true } });
    expect(problems).toContain("error spec.storage[0].standby");
  });

  it.each([
    [{ ...MIRROR, class: "dsik" }, ".class"],
    [{ ...MIRROR, centres: ["a", "x"] }, ".centres[1]"],
    [{ class: "disk" }, ""],
  ])("rejects %j", (entry, path) => {
    expect(load(ARRAY, [entry]).problems).toEqual([`error spec.storage[0]${path}`]);
  });
});

describe("scenarios/mirrored-storage", () => {
  it("agrees with the calculation in its README", () => {
    const read = (file: string) => readFileSync(`scenarios/mirrored-storage/${file}`, "utf8");
    const compiled = compiledOf(read("scenario.yaml"), {
      "manifests/bank.yaml": read("manifests/bank.yaml"),
    });
    const { cluster } = clusterOf(compiled, 0, false);
    cluster.sim.run(compiled.model.horizonUs);
    const { metrics } = cluster.results(0);
    const attached = 120 + 20 + 6;
    for (const [name, seconds] of [
      ["orders", attached + 3],
      ["ledger", attached + 127.5 + 8 * 122 + 3],
    ] as const) {
      const rto = metrics.find(({ metric, of }) => metric === "rto" && of === `statefulset/bank/${name}`);
      expect(Math.abs((rto?.value ?? 0) - seconds)).toBeLessThan(10);
    }
  });
});

describe("the verdict on replicated storage", () => {
  it("counts a cut that outlasts an isolation in the RTO of the class", () => {
    const isolation = { kind: "isolate", scope: { centre: "c" }, at: "290s", for: "20s" };
    const failures = [isolation, cut("a", "c"), cut("b", "c")];
    expect(
      runOn(
        longhorn("2"),
        ["c"],
        {
          failures,
          storage: [{ class: OF.split("/")[1], centres: ["a", "b"] }],
        },
        run,
      ).metric("rto", OF).censored,
    ).toBe(true);
  });

  it.each([
    ["a replica's centre has no worker", "a,control", []],
    [
      "most of the workers are lost, of which some joined later",
      "a,b",
      [{ addNodes: { like: "a-w-0", count: 4 }, duration: "30s" }],
    ],
  ])("is in doubt if %s", (_, zones, steps) => {
    const actors = steps.map((step) => ({ name: "grow", at: "2m", do: [step] }));
    const spec = {
      topology: TOPOLOGY,
      actors,
      failures: [{ kind: "power", scope: { centre: "a" }, at: "10m" }],
    };
    const { model, policies } = compiledOf(scenarioText(objectsOf(portworx("2", zones), ["c"]), spec));
    const uses = policies.flatMap((policy) =>
      SIMPLIFICATIONS.survivingVolume.reliedOn(simulate(model, policy, 0), NO_EVIDENCE),
    );
    expect(uses.map(({ of }) => of)).toContain(OF);
  });
});
