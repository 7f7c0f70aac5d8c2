import { expect, it } from "vitest";
import { scaleTo } from "../../../src/remedies/workloads/scaling.ts";
import { stepOf } from "../../check/fixes/applications.ts";

it("a fix that adds nodes to a RabbitmqCluster says that its queues must be grown", () => {
  const cluster = JSON.stringify({
    apiVersion: "rabbitmq.com/v1beta1",
    kind: "RabbitmqCluster",
    metadata: { name: "bus" },
    spec: { replicas: 1 },
  });
  const { question } = stepOf((target) => scaleTo(target, 3), cluster, { name: "bus-server" });
  expect(question?.detail).toMatch(/again\. Existing quorum queues .* grown\.$/);
});
