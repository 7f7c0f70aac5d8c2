import { expect, it } from "vitest";
import { Problems } from "../../src/kube/read/problems.ts";
import { readManifestYaml } from "../../src/kube/read/yaml-reader.ts";

it.each([
  [["CustomResourceDefinition", "Deployment"], true],
  [["ClusterRole", "StatefulSet", "ValidatingWebhookConfiguration"], true],
  [["ClusterRole", "Deployment", "APIService"], true],
  [["ClusterRole\nrules: [{ resources: [plans, plans/status] }]", "Deployment"], true],
  [["ClusterRole\nrules: [{ resources: [pods, pods/status] }]", "Deployment"], false],
  [["Deployment", "Service", "MutatingWebhookConfiguration"], false],
  [["CustomResourceDefinition", "ClusterRole"], false],
])("takes a file with %j for the release of an operator: %s", (kinds, isVendored) => {
  const text = kinds.map((kind) => `kind: ${kind}\r\n`).join("---\r\n");
  const marks = readManifestYaml(text, "k8s/all.yaml", new Problems()).map(({ generated }) => generated);
  expect(marks).toEqual(kinds.map(() => (isVendored ? { isVendored } : undefined)));
});
