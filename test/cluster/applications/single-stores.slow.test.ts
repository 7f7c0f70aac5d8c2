/** Tests where the data of a database with one pod lives, and when its RPO is known. */
import { describe, expect, it } from "vitest";
import { compiledOf } from "../scenarios.ts";
import { cityLost, disaster, lost } from "./disasters.ts";
import { DB, scenarioText, service, workload } from "./harness.ts";
import {
  backupOf,
  compileDatabase,
  type Database,
  objectsOf,
  restoreSteps,
  runDatabase,
  subjectOf,
} from "./single-database.ts";

const nodeLost = (database: Database, more = {}) => ({
  failures: [{ kind: "power", scope: { nodeOf: subjectOf(database) }, at: "3m", ...more }],
});
const KINDS = ["Deployment", "StatefulSet"] as const;
const ALL = Infinity;

describe.each(KINDS)("a database in a %s with one pod", (kind) => {
  it.each([
    ["emptyDir", ALL],
    ["hostPath", ALL],
    ["claim", 0],
  ] as const)(
    "with its data on a %s loses %d s with its node, whether or not it has a rule",
    (storage, rpo) => {
      const database = { kind, storage };
      const rules = [{ of: subjectOf(database), profile: "postgresql-replication" }];
      expect(runDatabase(database, nodeLost(database)).rpo).toBe(rpo);
      expect(runDatabase(database, { ...nodeLost(database), applications: { rules } }).rpo).toBe(rpo);
    },
  );

  it("keeps an emptyDir through a reboot, but not through the deletion of its pod", () => {
    const database = { kind, storage: "emptyDir" } as const;
    const actors = [{ name: "restart", at: "3m", do: [{ deletePods: { of: subjectOf(database) } }] }];
    expect(runDatabase(database, nodeLost(database, { for: "30s" })).rpo).toBe(0);
    expect(runDatabase(database, { actors })).toMatchObject({ rpo: ALL, result: "missed" });
  });

  it("loses an emptyDir when a kubelet that is cut off evicts its pod", () => {
    const pod = { volumes: [{ name: "data", emptyDir: { sizeLimit: "1Gi" } }] };
    const database = { kind, storage: "emptyDir", pod } as const;
    const of = subjectOf(database);
    const rpoAt = (rate: string) =>
      runDatabase(database, {
        horizon: "6m",
        workload: {
          objects: objectsOf(database),
          traffic: [{ service: "db", from: { c: "10/s" } }],
          diskWrites: [{ of, rate, to: "emptyDir", volume: "data" }],
        },
        failures: [{ kind: "isolate", scope: { nodeOf: of }, at: "2m" }],
      }).rpo;
    expect(["1Gi/h", "15Gi/h"].map(rpoAt)).toEqual([0, ALL]);
  });

  it("loses its volume with the zone, unless that is repaired", () => {
    const rpoAfter = (failure: object) =>
      runDatabase({ kind, storage: "claim" }, { failures: [failure] }).rpo;
    expect([rpoAfter(lost("a")), rpoAfter(lost("a", { for: "8m" }))]).toEqual([ALL, 0]);
  });

  const LOCAL = { provisioner: "rancher.io/local-path" };
  const longhorn = (numberOfReplicas: string) => ({
    provisioner: "driver.longhorn.io",
    volumeBindingMode: "Immediate",
    parameters: { numberOfReplicas },
  });

  it.each([
    [LOCAL, ALL],
    [{ provisioner: "local.csi.openebs.io", volumeBindingMode: "Immediate" }, ALL],
    [longhorn("1"), ALL],
    [longhorn("2"), 0],
  ])(
    "on a claim of %j loses %d s with its node, even if that is marked out of service",
    (storageClass, rpo) => {
      const database = { kind, storage: "claim", storageClass } as const;
      const actors = [{ name: "team", when: { nodeNotReadyFor: "1m" }, do: [{ outOfService: "observed" }] }];
      const outcome = runDatabase(database, { ...nodeLost(database), actors });
      expect([outcome.rpo, outcome.lostSeconds > 600]).toEqual([rpo, rpo === ALL]);
    },
  );

  it.each([LOCAL, longhorn("1")])(
    "returns with the node that has its volume of $provisioner",
    (storageClass) => {
      const database = { kind, storage: "claim", storageClass } as const;
      const { rpo, lostSeconds } = runDatabase(database, {
        ...nodeLost(database, { for: "13m" }),
        horizon: "30m",
      });
      expect(rpo).toBe(0);
      expect(lostSeconds).toBeGreaterThan(13 * 60);
      expect(lostSeconds).toBeLessThan(17 * 60);
    },
  );

  it.each([LOCAL, longhorn("1")])(
    "finds no volume of $provisioner on a node that the provider replaces",
    (storageClass) => {
      const database = { kind, storage: "claim", storageClass } as const;
      expect(runDatabase(database, { ...nodeLost(database), provider: "eks", horizon: "1h" }).rpo).toBe(ALL);
    },
  );

  it("keeps its volume through a power failure that ends after the run, unless another one has no end", () => {
    const database = { kind, storage: "claim" } as const;
    const long = lost("a", { for: "2h" });
    const local = { ...database, storageClass: LOCAL };
    expect(runDatabase(database, { failures: [long] }).rpo).toBe(0);
    expect(runDatabase(database, { failures: [long], data: backupOf(database) }).rpo).toBe(0);
    expect(runDatabase(database, { failures: [long, cityLost()] }).rpo).toBe(ALL);
    expect(runDatabase(local, { failures: [long] }).rpo).toBe(0);
    expect(runDatabase(local, { failures: [long, ...nodeLost(local).failures] }).rpo).toBe(ALL);
  });

  it("keeps an inline NFS volume without its zone, but not an inline disk", () => {
    const rpoOn = (source: object) =>
      runDatabase(
        {
          kind,
          storage: "none",
          pod: {
            nodeSelector: { "topology.kubernetes.io/zone": "a" },
            volumes: [{ name: "data", ...source }],
          },
        },
        { failures: [lost("a")] },
      ).rpo;
    expect(rpoOn({ nfs: { server: "files", path: "/" } })).toBe(0);
    expect(rpoOn({ awsElasticBlockStore: { volumeID: "vol-1" } })).toBe(ALL);
  });

  it("gets a warning without any storage, but only once its pod is lost", () => {
    const database = { kind, storage: "none" } as const;
    const harmed = runDatabase(database, nodeLost(database));
    expect([harmed.rpo, harmed.reasons]).toEqual([0, expect.arrayContaining(["simplification"])]);
    expect(runDatabase(database, { failures: [lost("b")] }).result).toBe("met");
  });

  it.each(["emptyDir", "claim"] as const)("on a %s is restored if it was in the lost site", (storage) => {
    const database = { kind, storage };
    const actors = [{ name: "team", at: "7m", do: restoreSteps(database) }];
    const { rpo, lostSeconds, refusals } = runDatabase(database, {
      data: backupOf(database),
      failures: [cityLost()],
      actors,
    });
    expect([rpo, refusals]).toEqual([60, []]);
    expect(lostSeconds).toBeGreaterThan(180);
    expect(lostSeconds).toBeLessThan(240);
  });

  it("is spared by that runbook if it runs elsewhere", () => {
    const pod = { nodeSelector: { "topology.kubernetes.io/zone": "c" } };
    const database = { kind, storage: "claim", pod } as const;
    const when = { unreachable: { location: "city", for: "1m" } };
    const actors = [{ name: "team", when, after: "1m", do: restoreSteps(database) }];
    const outcome = runDatabase(database, { data: backupOf(database), failures: [cityLost()], actors });
    expect(outcome).toMatchObject({ rpo: 0, refusals: [], result: "met" });
  });
});

describe("the storage of a database", () => {
  const storageOf = (mounts: Record<string, object>) => {
    const volumes = Object.values(mounts).map((source, nth) => ({ name: `v${nth}`, ...source }));
    const volumeMounts = Object.keys(mounts).map((mountPath, nth) => ({ name: `v${nth}`, mountPath }));
    const pod = { volumes, containers: [{ name: "main", image: "mysql:8", volumeMounts }] };
    return compileDatabase({ storage: "none", pod }, {}).model.singleStores?.[0]?.storage;
  };
  const [emptyDir, claim] = [{ emptyDir: {} }, { persistentVolumeClaim: { claimName: "db" } }];

  it.each([
    [{ "/var/lib/mysql": emptyDir, "/backups": claim }, "pod"],
    [{ "/var/lib/mysql": emptyDir, "/binlog-archive": claim }, "pod"],
    [{ "/var/lib/mysql": emptyDir, "/mnt/data": claim }, "volume"],
    [{ "/var/lib/mysql": claim, "/dev/shm": emptyDir }, "volume"],
    [{ "/var/lib/mysql": { nfs: { server: "files", path: "/" } } }, "volume"],
    [{ "/tmp": emptyDir, "/etc/localtime": { hostPath: { path: "/etc/localtime" } } }, "pod"],
    [{ "/etc/mysql": { configMap: { name: "settings" } } }, "none"],
  ])("with the mounts %j is %s", (mounts, storage) => {
    expect(storageOf(mounts)).toBe(storage);
  });

  it("is not reported if there is none, and nothing asks for the RPO", () => {
    expect(runDatabase({ storage: "none" }, { objectives: [], horizon: "3m" }).rpo).toBeUndefined();
  });

  it("is lost with the emptyDirs of all replicas, but not with that of one", () => {
    const { spec, ...set } = workload("db", ["a", "b"]);
    const pod = { ...spec.template.spec, volumes: [{ name: "data", emptyDir: {} }] };
    const objects = [
      { ...set, spec: { ...spec, template: { ...spec.template, spec: pod } } },
      service("db", { app: "db" }),
    ];
    const isLostWith = (of: string) =>
      disaster(
        { rule: { serves: "primary", election: "lease" }, runbooks: { "5m": [{ deletePods: { of } }] } },
        objects,
      ).metric("rpo").censored === true;
    expect([DB, "pod/default/db-1"].map(isLostWith)).toEqual([true, false]);
  });
});

it.each([
  [["mysql-exporter", "mysql:8"], true],
  [["clickhouse/clickhouse-server"], true],
  [["confluentinc/cp-kafka"], true],
  [["confluentinc/cp-kafka-connect"], false],
  [["orders-kafka-consumer"], false],
  [["shop", "redis:7"], false],
])("a pod with the images %j and a scratch volume is a store: %s", (images, isStore) => {
  const volumeMounts = [{ name: "tmp", mountPath: "/tmp" }];
  const containers = images.map((image, nth) => ({ name: `c${nth}`, image, volumeMounts }));
  const pod = { volumes: [{ name: "tmp", emptyDir: {} }], containers };
  const { model } = compileDatabase({ storage: "none", pod }, { objectives: [] });
  expect(model.singleStores !== undefined).toBe(isStore);
});

it("measures a majority store without an item in spec.data, if its data goes with its pods", () => {
  const { spec, ...set } = workload("db", ["a", "b", "c"]);
  const pod = { ...spec.template.spec, volumes: [{ name: "data", emptyDir: {} }] };
  const objects = [
    { ...set, spec: { ...spec, template: { ...spec.template, spec: pod } } },
    service("db", { app: "db" }),
  ];
  const reports = (objectives: object[]) =>
    compiledOf(
      scenarioText(objects, { applications: { rules: [{ of: DB, profile: "rabbitmq" }] }, objectives }),
    ).model.applications?.[0]?.reportsData;
  expect([reports([]), reports([{ metric: "rpo", of: "*", atMost: "1m" }])]).toEqual([false, true]);
});

describe("a single Redis pod", () => {
  const redis = { image: "redis:7", storage: "emptyDir" } as const;

  it("is a cache without a claim, unless an objective names it", () => {
    const objectives = [{ metric: "rpo", of: subjectOf(redis), atMost: "0s" }];
    expect(runDatabase(redis, nodeLost(redis)).reasons).toEqual(["unmeasured"]);
    expect(runDatabase(redis, { ...nodeLost(redis), objectives }).result).toBe("missed");
    expect(runDatabase({ ...redis, storage: "claim" }, { failures: [lost("a")] }).result).toBe("missed");
  });
});

describe("the RPO of a store whose runbook has not ended", () => {
  const database = { storage: "claim" } as const;
  const judged = (after: string, steps: object[], failure: object = cityLost()) =>
    runDatabase(database, {
      data: backupOf(database),
      failures: [failure],
      actors: [{ name: "team", when: { unreachable: { location: "city", for: "0s" } }, after, do: steps }],
      objectives: [{ metric: "rpo", of: "*", atMost: "5m", over: "worst" }],
    });
  const steps = restoreSteps(database);
  const wayBack = [
    { waitUntil: { reachable: "city" } },
    { restoreData: { of: subjectOf(database), in: "city" } },
  ];

  it("is undecided until the restore is done", () => {
    expect(["30m", "870s", "1m"].map((after) => judged(after, steps).result)).toEqual([
      "undecided",
      "undecided",
      "met",
    ]);
  });

  it("is decided if only the way back is left, or if the repair calls the runbook off", () => {
    expect(judged("30m", wayBack).reasons).not.toContain("openLoss");
    expect(judged("30m", steps, cityLost({ for: "1m" })).reasons).not.toContain("openLoss");
  });
});
