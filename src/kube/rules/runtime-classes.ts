/**
 * The RuntimeClass admission plugin (plugin/pkg/admission/runtimeclass), which adds a class's overhead and
 * scheduling constraints to its pods.
 */
import { severityFor } from "../../base/problem.ts";
import type { WarningKind } from "../../base/warnings.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { PodSpec } from "../api/pods.ts";
import { type RuntimeClass, withRuntimeClass } from "../api/runtime-classes.ts";
import type { Problems } from "../read/problems.ts";

export class RuntimeClasses {
  readonly #classes: ReadonlyMap<string, RuntimeClass>;
  readonly #file: string;
  readonly #problems: Problems;

  constructor(objects: readonly KubernetesObject[], file: string, problems: Problems) {
    this.#classes = new Map(
      objects.flatMap((object) =>
        object.kind === "RuntimeClass" ? [[object.metadata.name, object] as const] : [],
      ),
    );
    this.#file = file;
    this.#problems = problems;
  }

  /**
   * Adds the overhead, node selector and tolerations of the pod's RuntimeClass. A missing class causes a
   * warning.
   */
  admit(spec: PodSpec, path: string): PodSpec {
    const { runtimeClassName: name, nodeSelector } = spec;
    if (name === undefined) return spec;
    const report = (message: string, warning?: WarningKind): void => {
      this.#problems.add({
        file: this.#file,
        path: `${path}.runtimeClassName`,
        value: name,
        message,
        ...severityFor(warning),
      });
    };
    const found = this.#classes.get(name);
    if (found === undefined) {
      // Do not warn if the pod already has an overhead, because a real cluster has then applied its
      // RuntimeClass.
      if (Object.keys(spec.overhead).length === 0) {
        report(
          "this RuntimeClass is not in the manifests, so its overhead and scheduling constraints are not applied",
          "providedByCluster",
        );
      }
      return spec;
    }
    for (const [key, value] of Object.entries(found.nodeSelector)) {
      if (nodeSelector[key] === undefined || nodeSelector[key] === value) continue;
      report(
        `expected a nodeSelector that is compatible with the RuntimeClass, which requires ${key}: ${value}`,
      );
    }
    return withRuntimeClass(spec, found);
  }
}
