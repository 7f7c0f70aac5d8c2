/** Tests how applications are recognised and declared. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { quantile } from "../../../src/engine/variates.ts";
import { meanFailoverUs } from "../../../src/scenario/applications/describe.ts";
import { BUILT_IN_PROFILES } from "../../../src/scenario/applications/registry.ts";
import { compile } from "../../../src/scenario/compile/compile.ts";
import { parseScenario } from "../../../src/scenario/scenario.ts";
import { applicationProfile } from "../../../src/scenario/schema/applications.ts";
import { DB, scenarioText, service, workload } from "../../cluster/applications/harness.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { expectRefusal } from "../problems.ts";

const ZONES = ["a", "b", "c"];
const DETECT = { detect: true };

function running(
  image: string,
  variables: Record<string, unknown> = {},
  args: string[] = [],
  zones = ZONES,
  kind = "StatefulSet",
) {
  const env = Object.entries(variables).map(([name, value]) => ({ name, value: String(value) }));
  return workload("db", zones, { kind, container: { image, env, args } });
}

function compiled(objects: object[], applications?: object, files: Record<string, string> = {}) {
  return compiledOf(scenarioText(objects, { applications }), files);
}

const profilesOf = (...input: Parameters<typeof compiled>) =>
  (compiled(...input).model.applications ?? []).map(({ profile }) => profile);

const zookeeper = (variables = {}) =>
  running("zookeeper:3.9", { ZOO_SERVERS: "server.1=db-0:2888:3888", ...variables });

function sentinel(downAfterMs: number) {
  const set = running("redis:7");
  set.spec.template.spec.containers.push({ name: "sentinel", image: "redis:7" });
  Object.assign(set.spec.template.spec, { volumes: [{ name: "files", configMap: { name: "files" } }] });
  const data = {
    "sentinel.conf": `sentinel auth-pass main hunter2\r\nsentinel down-after-milliseconds main ${downAfterMs}\r\n`,
  };
  return [set, { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "files" }, data }];
}

describe("detection", () => {
  it("has built-in profiles that are valid profile files", () => {
    for (const { name, ...members } of BUILT_IN_PROFILES) {
      // The compiler checks the members that only a built-in profile can have.
      const spec = Object.fromEntries(
        Object.entries(members).filter(([key]) => key in applicationProfile.shape.spec.shape),
      );
      applicationProfile.parse({
        apiVersion: "seatrial.dev/v1alpha1",
        kind: "ApplicationProfile",
        metadata: { name },
        spec,
      });
    }
  });

  it.each([
    ["zookeeper", zookeeper()],
    ["etcd", running("quay.io/coreos/etcd:v3.5.0", {}, ["--initial-cluster=a,b,c"])],
    ["kafka", running("apache/kafka:4.0", { KAFKA_PROCESS_ROLES: "broker,controller" })],
    ["mongodb", running("mongo:8", {}, ["--replSet", "rs0"])],
    ["patroni", running("ghcr.io/zalando/spilo-17:4.0")],
    ["minio", running("registry:5000/minio/minio@sha256:00", {}, ["server", "http://db-{0...2}/data"])],
    ["vault", running("hashicorp/vault:1.20")],
  ])("recognises %s", (name, object) => {
    expect(profilesOf([object], DETECT)).toEqual([name]);
  });

  it.each([
    ["an exporter", running("danielqsj/kafka-exporter", { KAFKA_PROCESS_ROLES: "controller" })],
    ["an operator", running("pravega/zookeeper-operator", { ZOO_SERVERS: "x" })],
    ["a client", running("zookeeper", { ZOO_SERVERS: "x" }, [], ZONES, "Deployment")],
    ["a single instance", running("zookeeper", { ZOO_SERVERS: "x" }, [], ["a"])],
    ["independent caches", running("redis:7")],
    ["a Vault agent", running("hashicorp/vault", {}, ["agent", "-config=x"])],
    ["an etcd proxy", running("etcd", { ETCD_INITIAL_CLUSTER: "x" }, ["grpc-proxy", "start"])],
    ["brokers without controllers", running("apache/kafka", { KAFKA_PROCESS_ROLES: "broker" })],
  ])("does not mistake %s for a quorum", (_, object) => {
    expect(profilesOf([object], DETECT)).toEqual([]);
  });

  describe("in another image", () => {
    const other = (
      command: string,
      ports: number[],
      variables: Record<string, string> = {},
      kind?: string,
    ) => {
      const set = running("corp/platform:1", variables, ["sh", "-c", command], ZONES, kind);
      const declared = ports.map((containerPort) => ({ containerPort }));
      Object.assign(set.spec.template.spec.containers[0] ?? {}, { ports: declared });
      return set;
    };
    const servers = { ZOOKEEPER_SERVERS: "zk-0,zk-1,zk-2" };

    it.each([
      ["zookeeper", other("exec bin/platform zookeeper", [2181], servers)],
      ["zookeeper", other("run", [2888, 3888], servers)],
      ["etcd", other("/opt/etcd --name a --initial-cluster a,b,c", [])],
      ["mongodb", other("mongod --replSet rs0", [])],
      ["redis-cluster", other("redis-server --cluster-enabled yes", [6379])],
      ["consul", other("consul agent -server", [8300])],
    ])("recognises %s by two signs", (name, object) => {
      expect(profilesOf([object], DETECT)).toEqual([name]);
    });

    it.each([
      ["a client", other("bin/wait-for zookeeper; until nc -z zookeeper 2181; do :; done", [8080], servers)],
      ["an exporter", other("bin/zookeeper-exporter", [9141], servers)],
      ["a proxy", other("envoy", [2181, 2379, 27_017], servers)],
      [
        "a backup of etcd",
        other("etcdctl --endpoints etcd:2379 snapshot save", [], { ETCD_INITIAL_CLUSTER: "a" }),
      ],
      [
        "MinIO's load balancer",
        workload("db", ZONES, {
          container: {
            image: "minio/sidekick",
            args: ["http://minio-{0...3}:9000"],
            ports: [{ containerPort: 9000 }],
          },
        }),
      ],
      ["a single Redis", other("redis-server", [6379])],
      ["a Deployment", other("bin/platform zookeeper", [2888], servers, "Deployment")],
    ])("does not mistake %s for a quorum", (_, object) => {
      expect(profilesOf([object], DETECT)).toEqual([]);
    });
  });

  it.each([
    ["1.21", [], false],
    ["1.21", ["-hcl=leave_on_terminate = true"], true],
    ["1.7.3", ["-hcl=leave_on_terminate = true"], false],
  ])("knows whether Consul %s with %j hands over", (tag, args, handover) => {
    const servers = running(`hashicorp/consul:${tag}`, {}, ["agent", "-server", ...args]);
    expect(compiled([servers], DETECT).model.applications).toMatchObject([{ handover }]);
  });

  it.each([
    [
      "rabbitmq.com/v1beta1",
      "RabbitmqCluster",
      {
        replicas: 3,
        rabbitmq: { additionalConfig: "a = b\nraft.adaptive_failure_detector.poll_interval = 20000" },
      },
      30,
    ],
    [
      "elasticsearch.k8s.elastic.co/v1",
      "Elasticsearch",
      {
        nodeSets: [
          {
            name: "all",
            count: 3,
            config: { "cluster.fault_detection": { leader_check: { retry_count: 1 } } },
          },
        ],
      },
      43,
    ],
    [
      "acid.zalan.do/v1",
      "postgresql",
      { numberOfInstances: 2, volume: { size: "1Gi" }, patroni: { ttl: 60 } },
      61,
    ],
  ])("reads the timers of the resource %s %s", (apiVersion, kind, spec, seconds) => {
    const [model] = compiled([{ apiVersion, kind, metadata: { name: "db" }, spec }]).model.applications ?? [];
    expect(Math.abs((meanFailoverUs(present(model, "it has a rule")) ?? 0) / 1e6 - seconds)).toBeLessThan(
      1.5,
    );
  });

  it.each([
    ["mariadb", "gcomm://db evs.suspect_timeout=PT1M30S; evs.inactive_timeout=PT1H", 90],
    ["rabbitmq", "cluster_formation.x [{aten, [{scaling_factor, 2}, {poll_interval,20000}]}].", 30],
    ["mongo", "--replSet rs0 electionTimeoutMillis: NumberInt(60000) catchUpTimeoutMillis: 0", 63],
  ])("reads the timer of %s in %s", (image, setting, seconds) => {
    const [model] = compiled([running(image, {}, [setting])], DETECT).model.applications ?? [];
    expect(quantile(present(model, "it has a rule").detectionUs, 0.5) / 1e6).toBeCloseTo(seconds, -0.5);
  });

  it.each([
    ["", "proxy"],
    ["ingest", "proxy"],
    ["data_hot,ingest", "replica"],
    ["master", "controller"],
  ])("gives an Elasticsearch node with the roles [%s] the role %s", (roles, role) => {
    const container = { image: "elasticsearch:8", env: [{ name: "node.roles", value: roles }] };
    const objects = [running("elasticsearch:8"), workload("more", ZONES, { container })];
    expect(compiled(objects, DETECT).model.applications?.[0]?.members[1]).toMatchObject({ role });
  });

  it("recognises OpenSearch's cluster managers", () => {
    const managers = running("opensearchproject/opensearch:3", { "node.roles": "cluster_manager,data" });
    expect(profilesOf([managers], DETECT)).toEqual(["elasticsearch"]);
  });

  it.each([
    [2, 1],
    [3, 2],
    [4, 2],
  ])("needs most of the standbys for a failover of %i repmgr nodes", (replicas, quorum) => {
    const set = running("bitnami/postgresql-repmgr");
    set.spec.replicas = replicas;
    expect(compiled([set], DETECT).model.applications?.[0]).toMatchObject({
      quorum,
      stepDownUs: { value: Infinity },
    });
  });

  it.each(["mysql", "mariadb"])("recognises a %s primary whose replicas are never promoted", (image) => {
    const sets = ["master", "slave"].map((value) => {
      const env = [{ name: `${image.toUpperCase()}_REPLICATION_MODE`, value }];
      return workload(value, ["a"], { container: { image, env } });
    });
    expect(compiled(sets, DETECT).model.applications).toMatchObject([
      { profile: "mysql-replication", name: "statefulset/default/master", election: "none" },
    ]);
  });

  it("keeps two subcharts of one release apart", () => {
    const sets = ["orders", "users"].map((name) => {
      const set = workload(name, ZONES, { container: { image: "mongo", args: ["--replSet", "rs0"] } });
      const labels = { app: name, "app.kubernetes.io/instance": "shop", "helm.sh/chart": `${name}-16.5.0` };
      set.spec.template.metadata.labels = labels;
      return set;
    });
    expect(profilesOf(sets, DETECT)).toEqual(["mongodb", "mongodb"]);
  });

  it("is on by default, and can be switched off for the scenario, a profile or a workload", () => {
    expect(profilesOf([zookeeper()])).toEqual(["zookeeper"]);
    expect(profilesOf([zookeeper()], { detect: false })).toEqual([]);
    expect(profilesOf([zookeeper()], { ...DETECT, without: ["zookeeper"] })).toEqual([]);
    expect(profilesOf([zookeeper()], { ...DETECT, rules: [{ of: DB, serves: "any" }] })).toEqual([]);
  });

  it("lists the profile among the assumptions, and copies no configuration", () => {
    const result = compiled(sentinel(5000), DETECT);
    expect(JSON.stringify(result.assumptions)).toContain("default/db is Redis with Sentinel");
    expect(result.model.applications?.[0]?.detectionUs).toEqual({ kind: "constant", value: 5e6 });
    expect(JSON.stringify(result, (_, value) => (typeof value === "bigint" ? "" : value))).not.toContain(
      "hunter2",
    );
  });

  it("uses a profile from a file, also as Windows saves it", () => {
    const file = `\ufeffapiVersion: seatrial.dev/v1alpha1\r\nkind: ApplicationProfile\r\nmetadata: { name: own }\r\nspec: { title: Own, sources: [], workloads: [{ image: ledger }], rule: { serves: quorum } }\r\n`;
    expect(
      profilesOf([running("ledger")], { ...DETECT, profiles: ["own.yaml"] }, { "own.yaml": file }),
    ).toEqual(["own"]);
  });
});

describe("declarations", () => {
  const annotated = (value: string) =>
    workload("db", ZONES, { metadata: { annotations: { "seatrial.dev/application": value } } });

  it("reads a rule, a profile or a mapping from the annotation", () => {
    const read = (value: string) =>
      compiled([annotated(value), service("db", { app: "db", lead: "x" })]).model.applications?.[0];
    expect(read("majority")).toMatchObject({ serves: "majority" });
    expect(read("patroni")).toMatchObject({ serves: "primary", election: "lease" });
    expect(read("{ serves: primary, primaryLabel: [lead=x] }")?.services).toMatchObject([
      { endpoints: "primaryLabel" },
    ]);
  });

  it.each([
    [[annotated("zookeper")], undefined, /scenario.yaml:\d+.*expected an application profile.*zookeeper/],
    [[annotated("{ serves")], undefined, /serving rule/],
    [[zookeeper()], { rules: [{ of: "statefulset/default/bd", serves: "majority" }] }, /expected a workload/],
    [[zookeeper()], { rules: [{ of: DB, quorum: 4 }] }, /expected at most 3/],
    [[zookeeper()], { rules: [{ of: DB, election: "lease" }] }, /only with serves: primary/],
    [[running("patroni")], { rules: [{ of: DB, quorum: 2 }] }, /quorum only with election: members/],
    [
      [running("patroni")],
      { rules: [{ of: DB, replication: { mode: "sync", timeout: "5s" } }] },
      /timeout only with mode: semiSync/,
    ],
    [
      [running("patroni")],
      { rules: [{ of: DB, configuration: { tll: "9s" } }] },
      /a setting of Patroni.*tll/,
    ],
    [[running("patroni")], { rules: [{ of: DB, configuration: { ttl: 9 } }] }, /ttl.*30s/],
    [[zookeeper()], { rules: [{ of: DB, configuration: { ttl: "9s" } }] }, /set detection instead/],
    [[running("web")], { rules: [{ of: DB, detection: "1s" }] }, /expected serves or profile/],
  ])("rejects invalid input %#", (objects, applications, message) => {
    expectRefusal(() => compiled(objects, applications), message);
  });
});

describe.each([
  ["redis-sentinel", (settings: Record<string, number>) => sentinel(settings.downAfterMs ?? 0)],
  [
    "zookeeper",
    (settings: Record<string, number>) => [
      zookeeper({ ZOO_TICK_TIME: settings.tickTimeMs, ZOO_SYNC_LIMIT: settings.syncLimit }),
    ],
  ],
])("the profile %s", (name, objectsFor) => {
  const { series } = JSON.parse(readFileSync(`tools/recordings/failover/${name}.json`, "utf8")) as {
    series: { settings: Record<string, number>; failoverMs: number[] }[];
  };

  it.each(series)("agrees with the recorded failovers for $settings", ({ settings, failoverMs }) => {
    const model = present(compiled(objectsFor(settings), DETECT).model.applications?.[0], "it is recognised");
    const sorted = failoverMs.toSorted((a, b) => a - b);
    const medianMs = ((sorted[3] ?? 0) + (sorted[4] ?? 0)) / 2;
    expect(sorted).toHaveLength(8);
    expect(Math.abs((meanFailoverUs(model) ?? 0) / 1000 - medianMs)).toBeLessThan(300);
    const boundMs = (u: number) => (quantile(model.detectionUs, u) + quantile(model.promotionUs, u)) / 1000;
    expect(sorted.filter((ms) => ms >= boundMs(0) && ms <= boundMs(1 - 1e-9)).length).toBeGreaterThanOrEqual(
      6,
    );
  });
});

describe("a rule for the workload of an operator's resource", () => {
  it.each([
    [{ profile: "patroni" }, [expect.stringMatching(/^warning: contradicts .* the profile cloudnativepg/)]],
    [{ profile: "cloudnativepg" }, []],
    [{ promotion: "9s" }, []],
  ])("causes a warning only if it names another profile: %j", (rule, expected) => {
    const cluster = {
      apiVersion: "postgresql.cnpg.io/v1",
      kind: "Cluster",
      metadata: { name: "db" },
      spec: { instances: 3 },
    };
    const text = scenarioText([cluster], { applications: { rules: [{ of: DB, ...rule }] } });
    const from = { readFile: () => text, list: () => undefined };
    const { problems } = compile(present(parseScenario("scenario.yaml", from).scenario, "a scenario"), from);
    const messages = problems.list().map(({ severity, message }) => `${severity}: ${message}`);
    expect(messages.filter((message) => message.includes("profile"))).toEqual(expected);
    const replaced = problems.assumptions().filter(({ text, isKey }) => isKey && text.includes("replaces"));
    expect(replaced).toHaveLength(expected.length);
  });
});

describe("a data item without copies, for a workload that is no application", () => {
  it.each([
    ["mongo:7", false, /spec.applications.detect.*spec.applications.rules/],
    ["own:1", true, /^(?!.*applications.detect).*spec.applications.rules/],
  ])("is refused with a remedy: %s, detect: %s", (image, detect, remedy) => {
    const spec = { applications: { detect }, data: [{ of: DB, writes: "30/s" }] };
    expectRefusal(() => compiledOf(scenarioText([running(image)], spec)), remedy);
  });
});
