/** The RuntimeClass admission plugin (plugin/pkg/admission/runtimeclass): what a pod's class costs, and where it can run. */
import type { KubernetesObject, PodSpec, RuntimeClass } from "../api/objects.js";
import { withRuntimeClass } from "../api/runtime-classes.js";
import type { Problems } from "../read/problems.js";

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

  /** The spec with its class's overhead, node labels and tolerations; a class that is not there is worth a word. */
  admit(spec: PodSpec, path: string): PodSpec {
    const { runtimeClassName: name, nodeSelector } = spec;
    if (name === undefined) return spec;
    const tell = (message: string, severity: "error" | "warning"): void => {
      this.#problems.add({
        file: this.#file,
        path: `${path}.runtimeClassName`,
        value: name,
        message,
        severity,
      });
    };
    const found = this.#classes.get(name);
    if (found === undefined) {
      // An admitted pod has its class's overhead already.
      if (Object.keys(spec.overhead).length === 0) {
        tell("this RuntimeClass is not among the manifests: its overhead and nodes are not added", "warning");
      }
      return spec;
    }
    for (const [key, value] of Object.entries(found.nodeSelector)) {
      if (nodeSelector[key] === undefined || nodeSelector[key] === value) continue;
      tell(`expected a nodeSelector that goes with its class, which wants ${key}: ${value}`, "error");
    }
    return withRuntimeClass(spec, found);
  }
}
