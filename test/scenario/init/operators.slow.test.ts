import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { init, load, node, pod, service, workload } from "./fixtures.ts";

type Plain = Record<string, unknown>;

const NODES = ["a", "b", "c"].map((zone) => node(`${zone}1`, zone));
const CLUSTER = {
  apiVersion: "postgresql.cnpg.io/v1",
  kind: "Cluster",
  metadata: { name: "pg" },
  spec: { instances: 3, postgresql: { synchronous: { number: 1 } } },
};
const INSTANCES = ["a", "b", "c"].map((zone, index): Plain => {
  const { metadata, ...rest } = pod(`pg-${index + 1}`, "pg", `${zone}1`, { owner: "Cluster/pg" });
  const role = index === 0 ? "primary" : "replica";
  const labels = { "cnpg.io/cluster": "pg", "cnpg.io/podRole": "instance", "cnpg.io/instanceRole": role };
  return { ...rest, metadata: { ...(metadata as Plain), labels } };
});
const assumed = (items: Plain[]): string =>
  (load(init(items)).assumptions ?? []).flatMap(({ text, isKey }) => (isKey ? [text] : [])).join("\n");
const withImage = (image: string, env: Plain[] = []): Plain[] => [
  workload("StatefulSet", "db", 3, { containers: [{ name: "main", image, env }] }),
  service("db", "db"),
];

describe("a snapshot with a custom resource", () => {
  it("keeps the operator's pods, adds none, and applies the resource's replication", () => {
    const { model, run } = load(init([...NODES, CLUSTER, ...INSTANCES]));
    expect(model.applications).toMatchObject([{ firstPrimary: "pg-1", replication: { confirmations: 1 } }]);
    const { pods, failures } = run(0);
    expect([...new Set(pods.map((one) => one.pod))].sort()).toEqual([
      "default/pg-1",
      "default/pg-2",
      "default/pg-3",
    ]);
    expect((failures[0]?.rtoUs ?? 0) / SECOND).toSatisfy((seconds: number) => seconds > 50 && seconds < 120);
  });

  it("leaves a Rollout's pods to their ReplicaSet", () => {
    const rollout = { ...workload("Rollout", "web", 2), apiVersion: "argoproj.io/v1alpha1" };
    const pods = ["b", "c"].map((zone) =>
      pod(`web-5d8f-${zone}`, "web", `${zone}1`, { owner: "ReplicaSet/web-5d8f" }),
    );
    expect(load(init([...NODES, rollout, ...pods])).run(0).pods).toHaveLength(2);
  });
});

describe("a custom resource in manifests", () => {
  const lowestRates = (items: Plain[]): number[] => {
    const { run } = load(init(items));
    return [0, 1, 2].map((replication) =>
      Math.min(
        ...run(replication)
          .failures.filter(({ preShare }) => preShare > 0)
          .map(({ minShare }) => minShare),
      ),
    );
  };

  it("keeps Kafka's other brokers serving while a controller is elected", () => {
    const apiVersion = "kafka.strimzi.io/v1";
    const metadata = { name: "p", labels: { "strimzi.io/cluster": "k" } };
    const pool = {
      apiVersion,
      kind: "KafkaNodePool",
      metadata,
      spec: { replicas: 3, roles: ["broker", "controller"] },
    };
    // With more replicas, the other brokers' writes would wait for the lost one.
    const spec = { kafka: { config: { "default.replication.factor": 1 } } };
    const kafka = { apiVersion, kind: "Kafka", metadata: { name: "k" }, spec };
    for (const rate of lowestRates([pool, kafka])) expect(rate).toBeCloseTo(2 / 3);
  });

  it("reports the recovery of the primary's Service apart from that of the only replica", () => {
    const { run } = load(init([{ ...CLUSTER, spec: { instances: 2 } }]));
    const services = [0, 1, 2].flatMap((one) => run(one).failures.flatMap(({ services = [] }) => services));
    const longest = (name: string): number =>
      Math.max(...services.filter(({ of }) => of.endsWith(name)).map(({ rtoUs }) => rtoUs / SECOND));
    expect(longest("pg-rw")).toSatisfy((seconds: number) => seconds > 50 && seconds < 120);
    expect(longest("pg-ro")).toBeGreaterThan(600);
  });
});

describe("a StatefulSet of several pods", () => {
  it.each([
    ["bitnami/mariadb-galera", [], "is Galera (needs 2 of 3"],
    ["bitnami/redis-cluster", [], "is Redis Cluster (3 shards on 3 pods"],
    ["cassandra:5", [], "is Cassandra (needs 2 of 3"],
    [
      "confluentinc/cp-kafka",
      [{ name: "KAFKA_ZOOKEEPER_CONNECT", value: "zk:2181" }],
      "is Kafka on ZooKeeper",
    ],
    ["example/ledger", [], "any one pod of default/db is enough"],
  ])("with the image %s has its rule stated", (image, env, text) => {
    expect(assumed(withImage(image, env))).toContain(text);
  });
});
