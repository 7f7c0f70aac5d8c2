import { describe, expect, it } from "vitest";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import { podAffinityTermsOf, preStopSeconds } from "../../../src/kube/api/pods.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { reducedManifest } from "../../../src/kube/read/reduce/reduce.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { isWorkload, podSpecOf, workloadSize } from "../../../src/kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { expectProblems, messagesFor, problemsIn } from "../helpers.ts";

const resource = (type: string, spec: string, metadata = "name: x"): string => {
  const [apiVersion, kind] = type.split(" ");
  return `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {${metadata}}\nspec: ${spec}\n---\n`;
};
const TEMPLATE = "{metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: i}]}}";
const POD_OWNER = `selector: {matchLabels: {app: a}}, template: ${TEMPLATE}`;
const CNPG = "postgresql.cnpg.io/v1 Cluster";
const ROLLOUT = "argoproj.io/v1alpha1 Rollout";
const ECK = "elasticsearch.k8s.elastic.co/v1 Elasticsearch";
const IGNORED_ANNOTATION = expect.stringMatching(/^f\.yaml:3:\d+ warning metadata\.annotations/);
const pool = (name: string, role: string): string =>
  resource(
    "kafka.strimzi.io/v1 KafkaNodePool",
    `{replicas: 3, roles: [${role}]}`,
    `name: ${name}, labels: {strimzi.io/cluster: x}`,
  );

const describeObject = (object: KubernetesObject): string =>
  isWorkload(object)
    ? `${object.metadata.name}*${workloadSize(object)}`
    : `${object.kind.replace(/[a-z]/g, "")}:${object.metadata.name}`;
const OPERATOR_KINDS = new Set(KNOWN_PRODUCTS.operators.flatMap(({ kind, reads = [] }) => [kind, ...reads]));
const documentsOf = (text: string) => [...readYaml(text, "f.yaml", new Problems())];

/** Reads the objects, and checks that removing credentials, as a snapshot does, changes none of them. */
function read(text: string): KubernetesObject[] {
  const objects = readManifests(documentsOf(text), new Problems(), { products: KNOWN_PRODUCTS });
  const saved = documentsOf(text).map(({ data }) => {
    const object = data as { readonly kind: string } | null;
    return JSON.stringify(
      object !== null && OPERATOR_KINDS.has(object.kind) ? reducedManifest(object, KNOWN_PRODUCTS) : object,
    );
  });
  expect(
    readManifests(documentsOf(saved.join("\n---\n")), new Problems(), { products: KNOWN_PRODUCTS }),
  ).toEqual(objects);
  return objects;
}

function readValid(text: string): KubernetesObject[] {
  expect(messagesFor(text)).toEqual([]);
  return read(text);
}

const created = (text: string): string => read(text).map(describeObject).join(" ");
const firstPod = (text: string) => readValid(text).map(podSpecOf).find(Boolean);
const ruleOf = (text: string): unknown =>
  JSON.parse(readValid(text)[0]?.metadata.annotations["seatrial.dev/application"] ?? "null");

describe("a custom resource", () => {
  it.each([
    [CNPG, "{instances: 3}", "x*3 S:x-rw S:x-ro S:x-r PDB:x"],
    [CNPG, "{instances: 1, enablePDB: false}", "x*1 S:x-rw S:x-r"],
    [
      "acid.zalan.do/v1 postgresql",
      "{numberOfInstances: 2, enableConnectionPooler: true}",
      "x*2 S:x S:x-repl PDB:postgres-x-pdb x-pooler*2 S:x-pooler",
    ],
    [
      "postgres-operator.crunchydata.com/v1beta1 PostgresCluster",
      "{instances: [{replicas: 2}]}",
      "x-00*2 PDB:x-set-00 S:x-primary S:x-replicas",
    ],
    [
      "kafka.strimzi.io/v1beta2 Kafka",
      "{kafka: {replicas: 1}, zookeeper: {replicas: 3}}",
      "x-kafka*1 S:x-kafka-bootstrap S:x-kafka-brokers PDB:x-kafka x-zookeeper*3 S:x-zookeeper-client PDB:x-zookeeper",
    ],
    [
      ECK,
      "{nodeSets: [{name: a, count: 3}, {name: b, count: 2}]}",
      "x-es-a*3 x-es-b*2 S:x-es-http PDB:x-es-default",
    ],
    ["rabbitmq.com/v1beta1 RabbitmqCluster", "{}", "x-server*1 S:x S:x-nodes"],
    ["mongodbcommunity.mongodb.com/v1 MongoDBCommunity", "{members: 2, arbiters: 1}", "x*2 x-arb*1 S:x-svc"],
    [
      "databases.spotahome.com/v1 RedisFailover",
      "{}",
      "rfr-x*3 rfs-x*3 S:rfs-x S:rfrm-x S:rfrs-x PDB:rfr-x PDB:rfs-x",
    ],
    [
      "opensearch.org/v1 OpenSearchCluster",
      "{nodePools: [{component: m, replicas: 3, roles: [cluster_manager]}]}",
      "x-m*3 S:x",
    ],
    [
      "psmdb.percona.com/v1 PerconaServerMongoDB",
      "{replsets: [{size: 3}], sharding: {enabled: true}}",
      "x-rs0*3 PDB:x-mongod-rs0 S:x-rs0 x-cfg*3 PDB:x-cfg-cfg S:x-cfg x-mongos*3 PDB:x-mongos S:x-mongos",
    ],
    ["minio.min.io/v2 Tenant", "{pools: [{name: p, servers: 4}]}", "x-p*4 S:minio S:x-hl"],
    ["zookeeper.pravega.io/v1beta1 ZookeeperCluster", "{}", "x*3 S:x-client S:x-headless PDB:x"],
    ["crdb.cockroachlabs.com/v1alpha1 CrdbCluster", "{nodes: 3}", "x*3 S:x-public S:x PDB:x"],
    ["monitoring.coreos.com/v1 Prometheus", "{replicas: 2}", "prometheus-x*2 S:prometheus-operated"],
    ["monitoring.coreos.com/v1 Alertmanager", "{}", "alertmanager-x*1 S:alertmanager-operated"],
    [ROLLOUT, `{replicas: 4, ${POD_OWNER}, strategy: {canary: {steps: []}}}`, "x*4"],
    [
      "leaderworkerset.x-k8s.io/v1 LeaderWorkerSet",
      `{replicas: 2, leaderWorkerTemplate: {size: 3, workerTemplate: ${TEMPLATE}}}`,
      "x-0-leader*1 x-0*2 x-1-leader*1 x-1*2",
    ],
    [
      "jobset.x-k8s.io/v1alpha2 JobSet",
      `{replicatedJobs: [{name: w, replicas: 2, template: {spec: {parallelism: 4, template: ${TEMPLATE}}}}]}`,
      "x-w-0*4 x-w-1*4",
    ],
  ])("%s with %s becomes its operator's objects", (type, spec, objects) => {
    expect(messagesFor(resource(type, spec))).toEqual([]);
    expect(created(resource(type, spec))).toBe(objects);
  });

  it("is left alone if another API group has a kind of the same name", () => {
    expect(messagesFor(resource("cluster.example.com/v1 Cluster", "{instances: 3}"))).toEqual([
      expect.stringContaining("Cluster is not simulated"),
    ]);
  });

  it("does not take an unrelated workload of the same name for its own", () => {
    const text =
      resource(CNPG, "{instances: 3}") + resource("apps/v1 StatefulSet", `{serviceName: x, ${POD_OWNER}}`);
    expect(messagesFor(text)).toEqual([expect.stringContaining("another StatefulSet is already named x")]);
  });

  it("warns that its own application annotation has no effect", () => {
    const text = resource(
      CNPG,
      "{instances: 3}",
      "name: x, annotations: {seatrial.dev/application: patroni}",
    );
    expectProblems(problemsIn(text), [IGNORED_ANNOTATION]);
  });

  it("passes its application annotation on if it has the user's own pod template", () => {
    const text = resource(ROLLOUT, `{${POD_OWNER}}`, "name: x, annotations: {seatrial.dev/application: any}");
    expect(readValid(text)[0]?.metadata.annotations["seatrial.dev/application"]).toBe("any");
  });

  it("passes its application annotation on to its ReplicaSet in a snapshot", () => {
    const owner = "{apiVersion: argoproj.io/v1alpha1, kind: Rollout, name: x, uid: u, controller: true}";
    const text =
      resource(ROLLOUT, `{${POD_OWNER}}`, "name: x, annotations: {seatrial.dev/application: quorum}") +
      resource("apps/v1 ReplicaSet", `{${POD_OWNER}}`, `name: x-1, ownerReferences: [${owner}]`);
    expect(read(text).map(({ metadata }) => [metadata.name, metadata.annotations])).toEqual([
      ["x-1", { "seatrial.dev/application": "quorum" }],
    ]);
  });

  it("keeps the groups of a LeaderWorkerSet despite its application annotation, and warns", () => {
    const text = resource(
      "leaderworkerset.x-k8s.io/v1 LeaderWorkerSet",
      `{leaderWorkerTemplate: {size: 3, workerTemplate: ${TEMPLATE}}}`,
      "name: x, annotations: {seatrial.dev/application: quorum}",
    );
    expect(read(text)[0]?.metadata.annotations["seatrial.dev/application"]).toContain('"group":"x-0"');
    expectProblems(problemsIn(text), [IGNORED_ANNOTATION]);
  });

  it("warns that the application annotation has no effect on Jobs", () => {
    const text = resource(
      "jobset.x-k8s.io/v1alpha2 JobSet",
      `{replicatedJobs: [{name: j, template: {spec: {template: ${TEMPLATE}}}}]}`,
      "name: x, annotations: {seatrial.dev/application: any}",
    );
    expectProblems(problemsIn(text), [IGNORED_ANNOTATION]);
  });

  it("has its errors reported where the user wrote them", () => {
    const text = resource(CNPG, "\n  instances: three\n  resources:\n    requests: {memory: 2GB}");
    expect(messagesFor(text)).toEqual([
      expect.stringMatching(/^f.yaml:5:14: spec.instances: expected a whole number/),
      expect.stringMatching(/^f.yaml:7:24: spec.resources.requests.memory: .*did you mean "2G"/),
    ]);
  });

  it("passes CloudNativePG's affinity, delay and synchronous replicas on", () => {
    const text = resource(
      CNPG,
      "{instances: 3, failoverDelay: 10, postgresql: {synchronous: {number: 1}}, affinity: {topologyKey: rack, podAntiAffinityType: required}}",
    );
    expect(firstPod(text)?.affinity?.podAntiAffinity?.required).toMatchObject([{ topologyKey: "rack" }]);
    expect(ruleOf(text)).toMatchObject({
      configuration: { failoverDelay: "10s", leaseDuration: "15s" },
      replication: { mode: "sync", replicas: 1 },
    });
  });

  it("gets anti-affinity from Zalando's operator only if that is configured", () => {
    const database = resource("acid.zalan.do/v1 postgresql", "{numberOfInstances: 2}");
    const configuration =
      "apiVersion: acid.zalan.do/v1\nkind: OperatorConfiguration\nmetadata: {name: c, namespace: ops}\nconfiguration: {kubernetes: {enable_pod_antiaffinity: true}}";
    expect(firstPod(database)?.affinity?.podAntiAffinity).toBeUndefined();
    expect(firstPod(database + configuration)?.affinity?.podAntiAffinity?.required).toHaveLength(1);
  });

  it("merges a pod template into ECK's, and drops the default resources for the user's", () => {
    const template = "{spec: {containers: [{name: elasticsearch, resources: {requests: {cpu: 2}}}]}}";
    const pod = firstPod(resource(ECK, `{nodeSets: [{name: a, count: 1, podTemplate: ${template}}]}`));
    expect(pod?.containers.map(({ image }) => image)).toEqual([
      "docker.elastic.co/elasticsearch/elasticsearch",
    ]);
    expect(
      JSON.stringify(pod?.containers, (_, value) => (typeof value === "bigint" ? 0 : value)),
    ).not.toContain("memory");
  });

  it("joins Kafka's node pools, and warns if a pool has no cluster", () => {
    const pools = pool("c", "controller") + pool("b", "broker");
    const text = pools + resource("kafka.strimzi.io/v1 Kafka", "{kafka: {config: {min.insync.replicas: 1}}}");
    expect(created(text)).toMatch(/^x-c\*3 x-b\*3 /);
    expect(messagesFor(text)).toEqual([]);
    expect(messagesFor(pools)).toEqual([expect.stringContaining("KafkaNodePool without its Kafka")]);
  });

  it("takes a Rollout's template from its workloadRef, and its bounds from an autoscaler", () => {
    const text =
      resource(ROLLOUT, "{workloadRef: {kind: Deployment, name: x, scaleDown: onsuccess}}") +
      resource("apps/v1 Deployment", `{replicas: 2, ${POD_OWNER}}`) +
      resource(
        "autoscaling/v2 HorizontalPodAutoscaler",
        "{scaleTargetRef: {kind: Rollout, name: x}, minReplicas: 3, maxReplicas: 5}",
      );
    expect(created(text)).toBe("x*0 HPA:x x-rollout*3");
  });

  it("scales a ScaledObject's target to its minimum, or to its paused size", () => {
    const scaled = (metadata: string): string =>
      resource("apps/v1 Deployment", `{replicas: 0, ${POD_OWNER}}`) +
      resource(
        "keda.sh/v1alpha1 ScaledObject",
        '{scaleTargetRef: {name: x}, minReplicaCount: 3, triggers: [{type: cpu, metadata: {value: "60"}}]}',
        metadata,
      );
    expect(created(scaled("name: s"))).toBe("x*3 HPA:keda-hpa-s");
    expect(created(scaled('name: s, annotations: {autoscaling.keda.sh/paused-replicas: "1"}'))).toBe("x*1");
  });
});

describe("a chart's hooks", () => {
  const job = (metadata: string): string =>
    resource(
      "batch/v1 Job",
      "{template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}",
      metadata,
    );

  it.each([
    ["name: a, annotations: {helm.sh/hook: test}", ""],
    ['name: a, annotations: {helm.sh/hook: "post-install,post-upgrade"}', ""],
    ["name: a, annotations: {argocd.argoproj.io/hook: PreSync}", ""],
    ["name: a-schema-1, labels: {helm.sh/chart: a}", ""],
    ["name: a-train, labels: {helm.sh/chart: a}", "a-train*1"],
    ["name: a, annotations: {helm.sh/hook: post-install, seatrial.dev/duration: 1m}", "a*1"],
    ["name: a, uid: u, annotations: {helm.sh/hook: post-install}", "a*1"],
  ])("leave of a Job with {%s}: '%s'", (metadata, objects) => {
    expect(created(job(metadata))).toBe(objects);
  });

  it("keep a workload that an install hook creates", () => {
    const metadata = "name: a, annotations: {helm.sh/hook: pre-install}";
    expect(created(resource("apps/v1 Deployment", `{${POD_OWNER}}`, metadata))).toBe("a*1");
  });
});

describe("an operator's defaults", () => {
  it("give Zalando's budget no minimum if its configuration says so", () => {
    const cluster = resource("acid.zalan.do/v1 postgresql", "{numberOfInstances: 2, volume: {size: 1Gi}}");
    const off = `{apiVersion: acid.zalan.do/v1, kind: OperatorConfiguration, metadata: {name: c}, configuration: {kubernetes: {enable_pod_disruption_budget: false}}}`;
    const budgets = [cluster, cluster + off].map((text) =>
      read(text).find(({ kind }) => kind === "PodDisruptionBudget"),
    );
    expect(budgets).toMatchObject([{ minAvailable: { absolute: 1 } }, { minAvailable: { absolute: 0 } }]);
  });

  it("give Elasticsearch a preStop hook of 50s, unless it has its own", () => {
    const own =
      "podTemplate: {spec: {containers: [{name: elasticsearch, lifecycle: {preStop: {sleep: {seconds: 5}}}}]}}";
    const hooks = ["", own].map(
      (more) => firstPod(resource(ECK, `{nodeSets: [{name: a, count: 3, ${more}}]}`))?.containers[0]?.preStop,
    );
    expect(hooks.map(preStopSeconds)).toEqual([50, 5]);
  });

  it("spread a Kafka with ZooKeeper over its racks", () => {
    const spec = "{kafka: {replicas: 1, rack: {topologyKey: rack}}, zookeeper: {replicas: 3}}";
    const pod = firstPod(resource("kafka.strimzi.io/v1beta2 Kafka", spec));
    expect(pod && podAffinityTermsOf(pod)).toMatchObject([{ topologyKey: "rack" }]);
  });
});
