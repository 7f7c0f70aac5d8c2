/** Tests the findings about applications that need more than a majority of their pods. */
import { describe, expect, it } from "vitest";
import { application, ZONE } from "./fixes/applications.ts";
import { assessed } from "./harness.ts";

function spread(image: string, argument: string, replicas: number): string {
  const labelSelector = { matchLabels: { app: "db" } };
  const constraint = { maxSkew: 1, topologyKey: ZONE, whenUnsatisfiable: "DoNotSchedule", labelSelector };
  return application("db", {
    kind: "StatefulSet",
    spec: { replicas },
    pod: { topologySpreadConstraints: [constraint] },
    container: { image, args: [argument] },
  });
}

describe("The check", () => {
  it("reports a Redis Cluster without replicas, however well its pods are spread", async () => {
    const { findings } = await assessed(spread("redis:7", "--cluster-enabled yes", 3));
    const critical = findings.filter(({ severity }) => severity === "critical");
    expect(critical).toMatchObject([{ rule: "shard-lost", figures: { untilRepair: true } }]);
  });

  it.each([
    [2, ["partitions-unavailable"]],
    [3, []],
  ])("evaluates a Kafka that needs 2 of %i replicas", async (factor, rules) => {
    const settings = `process.roles=broker,controller default.replication.factor=${factor} min.insync.replicas=2`;
    const { findings } = await assessed(spread("apache/kafka:4.0.0", settings, 3));
    expect(findings.flatMap(({ severity, rule }) => (severity === "critical" ? rule : []))).toEqual(rules);
  });

  it("does not report the time that Elasticsearch needs to remove a lost node", async () => {
    const { findings } = await assessed(spread("opensearch:3", "-Ecluster.publish.timeout=2m", 3));
    expect(findings.filter(({ severity }) => severity === "critical")).toEqual([]);
  });
});
