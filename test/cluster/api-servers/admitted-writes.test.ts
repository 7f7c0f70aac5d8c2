/** Tests the admission webhooks whose rules match the writes of the controllers. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { calledWebhooks } from "../../../src/kube/rules/pod-webhooks.ts";
import { diagnose } from "../../../src/outages/diagnosis/diagnose.ts";
import { app, company } from "../../outages/company.ts";
import { webhook } from "../../scenario/evidence/objects.ts";

const IN_A = { nodeSelector: { "topology.kubernetes.io/zone": "a" } };
const compiled = (rule: object, fields = {}) =>
  company(1, [...app("web", 3), ...app("policy", 1, { pod: IN_A }), webhook("policy", rule, fields)], {
    controlPlane: { managed: true },
    failures: [{ kind: "power", scope: { node: "a-w-0" }, at: "2m" }],
  });
const runOf = (rule: object, fields = {}) => {
  const { model, policies } = compiled(rule, fields);
  return simulate(model, present(policies[0], "a policy"), 0);
};
const lastingCause = (run: ReturnType<typeof runOf>) =>
  run.causes?.find(({ of, ongoing }) => of === "service/default/web" && ongoing);

describe("a webhook with wide rules", () => {
  it.each<[object, string[] | undefined]>([
    [{ resources: ["pods"] }, ["UPDATE pods", "DELETE pods"]],
    [{ resources: ["pods/*"], operations: ["CREATE"] }, ["CREATE pods/binding", "CREATE pods/eviction"]],
    [{ resources: ["*/status"], scope: "Cluster" }, ["UPDATE nodes/status"]],
    [{ apiGroups: ["discovery.k8s.io"] }, ["UPDATE endpointslices"]],
    [{ resources: ["nodes"], scope: "Namespaced" }, undefined],
    [{ apiGroups: ["cert-manager.io"], resources: ["*/*"] }, undefined],
  ])("%j matches %j", (rule, writes) => {
    expect(calledWebhooks(compiled(rule).model.objects)[0]?.webhook.otherWrites).toEqual(writes);
  });

  it.each([
    ["endpointslices", "UPDATE endpointslices"],
    ["pods/status", "UPDATE pods/status"],
    ["nodes/status", "UPDATE nodes/status"],
  ])("keeps a dead pod an endpoint while it is down, if it matches %s", (resource, write) => {
    const run = runOf({ resources: [resource] });
    const { chain } = diagnose(run, present(lastingCause(run), "requests still fail"));
    expect(chain).toContainEqual(expect.objectContaining({ kind: "webhook", write }));
  });

  it("is blamed for a step of a runbook that it rejects, instead of the access to the API", () => {
    const objects = [...app("policy", 1, { pod: IN_A }), webhook("policy", { resources: ["nodes"] })];
    const { model, policies } = company(1, objects, {
      horizon: "5m",
      controlPlane: { managed: true },
      failures: [{ kind: "power", scope: { node: "a-w-0" }, at: "2m" }],
      actors: [{ name: "operator", at: "3m30s", do: [{ cordon: { centre: "b" } }] }],
    });
    const names = simulate(model, present(policies[0], "a policy"), 0).conditions?.map(
      (row) => row.condition,
    );
    expect(names).toContain("writeRefused");
    expect(names).not.toContain("noAccess");
  });

  it.each([
    { failurePolicy: "Ignore" },
    { namespaceSelector: { matchLabels: { checked: "yes" } } },
    { objectSelector: { matchLabels: { "kubernetes.io/service-name": "policy" } } },
  ])("lets the endpoints follow with %j", (fields) => {
    expect(lastingCause(runOf({ resources: ["endpointslices"] }, fields))).toBeUndefined();
  });
});
