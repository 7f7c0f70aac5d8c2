import { writeYaml } from "./yaml.ts";

/** Returns the kustomization.yaml of a kustomize component that adds the files `resources` and applies `patches`. */
export function componentYaml(resources: readonly string[], patches: readonly object[]): string {
  return writeYaml({
    apiVersion: "kustomize.config.k8s.io/v1alpha1",
    kind: "Component",
    ...(resources.length > 0 && { resources }),
    // kustomize rejects a component without any field, so the list is written even if it is empty.
    patches,
  });
}
