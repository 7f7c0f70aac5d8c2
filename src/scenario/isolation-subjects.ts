/** Who a rule means: patterns over the workloads of the manifests and the pods that arrive. */

import { namePattern } from "../base/name-pattern.js";
import type { PodSelection } from "../cluster/isolation/rules/rules.js";
import type { Workload } from "../cluster/isolation/rules/workloads.js";
import type { RuntimeClass } from "../kube/api/objects.js";
import type { Problems } from "../kube/read/problems.js";
import { workloadKindOfSubject } from "../kube/rules/workload-kinds.js";
import type { SubjectsWritten } from "./schema/isolation.js";
import { addProblem, addUnknown, type Place, placeBelow } from "./shape.js";

const NAMESPACE = "namespace/";

export class Subjects {
  readonly runtimeClasses: readonly RuntimeClass[];
  readonly #workloads: readonly Workload[];
  readonly #namespaces: readonly string[];
  /** False where a file could not be read, so that what is missing may have stood there. */
  readonly #complete: boolean;
  readonly #problems: Problems;

  constructor(
    workloads: readonly Workload[],
    runtimeClasses: readonly RuntimeClass[],
    complete: boolean,
    problems: Problems,
  ) {
    this.runtimeClasses = runtimeClasses;
    this.#workloads = workloads;
    this.#namespaces = [...new Set(workloads.map(({ namespace }) => namespace))];
    this.#complete = complete;
    this.#problems = problems;
  }

  /** The workloads that are meant; agents, of which each node has one, only where they are named. */
  find(written: SubjectsWritten, place: Place): Workload[] {
    if (typeof written === "object" && !Array.isArray(written)) return this.#labelled(written, place);
    const patterns = typeof written === "string" ? [written] : written;
    const found = patterns.flatMap((pattern, index) =>
      this.#matching(pattern, typeof written === "string" ? place : placeBelow(place, index)),
    );
    return [...new Set(found)];
  }

  /** The same as pods that others are to keep away from. */
  others(written: SubjectsWritten, place: Place): PodSelection[] {
    const found = this.find(written, place);
    const patterns = typeof written === "string" ? [written] : Array.isArray(written) ? written : [];
    const whole = this.#namespaces.filter((namespace) =>
      patterns.some((pattern) => namePattern(pattern).test(`${NAMESPACE}${namespace}`)),
    );
    const everybody = whole.map((namespace): PodSelection => {
      return { namespaces: [namespace], selector: { matchLabels: {}, matchExpressions: [] } };
    });
    const single = found
      .filter(({ namespace }) => !whole.includes(namespace))
      .flatMap(({ key, namespace, selector }): PodSelection[] => {
        if (selector !== undefined) return [{ namespaces: [namespace], selector }];
        const message = `the pods of ${key} have no labels: nothing tells them from others`;
        addProblem(place, [], { message }, this.#problems);
        return [];
      });
    return [...everybody, ...single];
  }

  #labelled({ labels, namespace }: Extract<SubjectsWritten, { labels: unknown }>, place: Place): Workload[] {
    const found = this.#workloads.filter(
      (workload) =>
        workloadKindOfSubject(workload.key)?.size !== "nodes" &&
        (namespace ?? workload.namespace) === workload.namespace &&
        Object.entries(labels).every(([key, value]) => workload.labels[key] === value),
    );
    if (found.length === 0 && this.#complete) {
      addProblem(place, [], { message: "expected labels that the pods of a workload have" }, this.#problems);
    }
    return found;
  }

  #matching(pattern: string, place: Place): Workload[] {
    const shape = namePattern(pattern);
    const found = this.#workloads.filter(({ key, aliases, namespace }) => {
      if (workloadKindOfSubject(key)?.size === "nodes" && workloadKindOfSubject(pattern)?.size !== "nodes")
        return false;
      return [key, ...aliases, `${NAMESPACE}${namespace}`].some((name) => shape.test(name));
    });
    if (found.length === 0 && this.#complete) {
      const known = pattern.startsWith(NAMESPACE)
        ? this.#namespaces.map((name) => `${NAMESPACE}${name}`)
        : this.#workloads.map(({ key }) => key);
      addUnknown(place, [], { what: "a workload", value: pattern, known }, this.#problems);
    }
    return found;
  }
}
