/** Tests the findings about applications that need more than a majority of their pods. */
import { describe, expect, it } from "vitest";
import { application, ZONE } from "./fixes/applications.js";
import { assessed } from "./harness.js";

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

  it("does not report the time that Elasticsearch needs to remove a lost node", async () => {
    const { findings } = await assessed(spread("opensearch:3", "-Ecluster.publish.timeout=2m", 3));
    expect(findings.filter(({ severity }) => severity === "critical")).toEqual([]);
  });
});
