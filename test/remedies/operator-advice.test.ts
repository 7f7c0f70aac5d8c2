import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { rankCauses } from "../../src/report/causes.ts";
import { company } from "../outages/company.ts";

it("names the field of the user's resource if the only pod of an operator is lost", () => {
  const cluster = {
    apiVersion: "postgresql.cnpg.io/v1",
    kind: "Cluster",
    metadata: { name: "pg" },
    spec: { instances: 1, storage: { size: "1Gi", storageClass: "disks" } },
  };
  const disks = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "disks" },
    provisioner: "ebs.csi.aws.com",
    volumeBindingMode: "WaitForFirstConsumer",
  };
  const failures = [{ kind: "power", scope: { nodeOf: "statefulset/default/pg" }, at: "2m" }];
  const { model, policies } = company(1, [cluster, disks], { failures });
  const run = simulate(model, present(policies[0], "a scenario has a policy"), 0);
  expect(rankCauses([run])[0]?.remedy).toContain("spec.instances of Cluster default/pg");
});
