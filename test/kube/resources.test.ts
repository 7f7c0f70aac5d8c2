import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { type Kubectl, takeSnapshot } from "../../src/experiments/import/take-snapshot.ts";
import { modelledResources } from "../../src/kube/read/resources.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";

/** The names that API servers give these resources. A new reader's name has to be looked up and added. */
const OPTIONAL_RESOURCES: Readonly<Record<string, string>> = {
  "acid.zalan.do": "operatorconfigurations postgresqls",
  "argoproj.io": "rollouts",
  "autoscaling.k8s.io": "verticalpodautoscalers",
  "batch.volcano.sh": "jobs",
  "crdb.cockroachlabs.com": "crdbclusters",
  "databases.spotahome.com": "redisfailovers",
  "elasticsearch.k8s.elastic.co": "elasticsearches",
  "eks.amazonaws.com": "targetgroupbindings",
  "elbv2.k8s.aws": "targetgroupbindings",
  "gateway.networking.k8s.io": "gatewayclasses gateways httproutes referencegrants",
  "jobset.x-k8s.io": "jobsets",
  "k8s.mariadb.com": "connections mariadbs maxscales",
  "kafka.strimzi.io": "kafkanodepools kafkas kafkatopics",
  "karpenter.sh": "nodeclaims nodepools",
  "keda.sh": "scaledjobs scaledobjects",
  "kibana.k8s.elastic.co": "kibanas",
  "kueue.x-k8s.io": "clusterqueues cohorts localqueues resourceflavors workloadpriorityclasses workloads",
  "networking.istio.io": "destinationrules virtualservices",
  "leaderworkerset.x-k8s.io": "leaderworkersets",
  "minio.min.io": "tenants",
  "mongodbcommunity.mongodb.com": "mongodbcommunity",
  "monitoring.coreos.com": "alertmanagers prometheuses",
  "opensearch.opster.io": "opensearchclusters",
  "opensearch.org": "opensearchclusters",
  "postgres-operator.crunchydata.com": "postgresclusters",
  "postgresql.cnpg.io": "clusters poolers",
  "psmdb.percona.com": "perconaservermongodbs",
  "rabbitmq.com": "rabbitmqclusters",
  "resource.k8s.io": "deviceclasses resourceclaims resourceclaimtemplates resourceslices",
  "scheduling.k8s.io": "podgroups workloads",
  "scheduling.volcano.sh": "podgroups queues",
  "scheduling.x-k8s.io": "podgroups",
  "topology.volcano.sh": "hypernodes",
  "zookeeper.pravega.io": "zookeeperclusters",
};

/** Takes a snapshot of a cluster that serves the given resources. A resource without a list is forbidden. */
async function snapshotOf(cluster: Readonly<Record<string, readonly object[] | undefined>>) {
  const kubectl: Kubectl = async ([command, name = ""], onLine) => {
    const items = cluster[name];
    if (command === "api-resources") for (const served of Object.keys(cluster)) onLine(served);
    else if (items === undefined) return { ok: false, stderr: "Error from server (Forbidden)" };
    else for (const line of JSON.stringify({ items }, null, 4).split("\n")) onLine(line);
    return { ok: true, stderr: "" };
  };
  const folder = mkdtempSync(join(tmpdir(), "seatrial-snapshot-"));
  try {
    const out = join(folder, "cluster.json");
    return { ...(await takeSnapshot(kubectl, { out })), text: readFileSync(out, "utf8") };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe("a snapshot", () => {
  it("asks for every optional resource that has a reader, by its real name", () => {
    const expected = Object.entries(OPTIONAL_RESOURCES).flatMap(([group, plurals]) =>
      plurals.split(" ").map((plural) => `${plural}.${group}`),
    );
    const asked = modelledResources(KNOWN_PRODUCTS)
      .filter(({ isStandard }) => !isStandard)
      .map(({ plural, group }) => `${plural}.${group}`);
    expect(asked.sort()).toEqual(expected.sort());
  });

  it("names a forbidden custom resource, but none whose definition is not installed", async () => {
    const { skipped, counts } = await snapshotOf({
      "jobs.batch": [{ kind: "Job" }],
      "jobs.batch.volcano.sh": [{ kind: "Job" }],
      "clusters.postgresql.cnpg.io": undefined,
    });
    expect(skipped.filter(({ name }) => /\.|kafkas|httproutes/.test(name))).toEqual([
      { name: "clusters.postgresql.cnpg.io", reason: "forbidden" },
    ]);
    expect(counts.get("Job")).toBe(2);
  });

  it("holds a custom resource's settings, but no credential from any part of it", async () => {
    const container = {
      name: "main",
      env: [{ name: "A", value: "hunter2" }],
      args: ["hunter2"],
      command: ["hunter2"],
      livenessProbe: { exec: { command: ["check", "hunter2"] } },
    };
    const spec = {
      replicas: 3,
      rabbitmq: { additionalConfig: "default_pass = hunter2" },
      customConfig: ["requirepass hunter2"],
      config: { password: 20_202_020, storage: "s3://user:hunter2@host", unheardOf: "hunter2" },
      triggers: [{ type: "redis", metadata: { address: "hunter2", value: "hunter2" } }],
      template: { spec: { containers: [container] } },
    };
    const metadata = { name: "mq", annotations: { note: "hunter2" } };
    const { text } = await snapshotOf({
      "rabbitmqclusters.rabbitmq.com": [{ metadata, spec, status: { name: "hunter2" } }],
    });
    expect(text).not.toMatch(/hunter2|20202020/);
    expect(JSON.parse(text).items).toMatchObject([{ metadata: { name: "mq" }, spec: { replicas: 3 } }]);
  });
});
