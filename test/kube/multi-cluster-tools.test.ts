/** Tests the warnings about the tools that connect or back up clusters. */
import { describe, expect, it } from "vitest";
import { failsStrict } from "../../src/kube/read/problems.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { serviceOf, twoClusters, WORKLOAD } from "../cluster/cluster-set/support.ts";

function warningsOf(object: object) {
  const text = JSON.stringify(twoClusters({ workload: { objects: [...WORKLOAD.objects, object] } }));
  return loadScenario("scenario.yaml", { readFile: () => text, list: () => undefined }).problems.list();
}

function annotated(annotations: object): object {
  return { ...serviceOf("other"), metadata: { name: "other", annotations } };
}

describe("a tool for several clusters", () => {
  it.each([
    ["policy.karmada.io/v1alpha1", "PropagationPolicy", /Karmada.*spec\.clusters/],
    [
      "multicluster.x-k8s.io/v1alpha1",
      "ServiceExport",
      /Multi-Cluster Services API.*network\.globalServices/,
    ],
    ["velero.io/v1", "Schedule", /Velero.*data\[\]\.backup/],
  ])("is named for an object of %s", (apiVersion, kind, message) => {
    const warnings = warningsOf({ apiVersion, kind, metadata: { name: "one" } });
    expect(warnings.map((one) => one.message)).toEqual([expect.stringMatching(message)]);
  });

  it.each([
    [{ "service.cilium.io/global": "true" }, /^Cilium ClusterMesh.*network\.globalServices/],
    [{ "propagationpolicy.karmada.io/name": "all" }, /^Karmada/],
    [{ "backup.velero.io/backup-volumes": "data" }, /^Velero/],
  ])("is named for the annotation %j, which --strict accepts", (annotations, message) => {
    const warnings = warningsOf(annotated(annotations));
    expect(warnings.map((one) => one.message)).toEqual([expect.stringMatching(message)]);
    expect(warnings.some(failsStrict)).toBe(false);
  });

  it("is not named for a Service that is not global", () => {
    expect(warningsOf(annotated({ "service.cilium.io/global": "false" }))).toEqual([]);
  });
});
