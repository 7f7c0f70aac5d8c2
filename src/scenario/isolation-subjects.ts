/**
 * Finds the workloads that an isolation rule applies to, among those in the manifests and the arrival
 * streams.
 */

import { namePattern } from "../base/name-pattern.ts";
import type { PodSelection } from "../cluster/isolation/rules/rules.ts";
import type { Workload } from "../cluster/isolation/rules/workloads.ts";
import type { RuntimeClass } from "../kube/api/runtime-classes.ts";
import type { Problems } from "../kube/read/problems.ts";
import { workloadKindOfSubject } from "../kube/rules/workload-kinds.ts";
import type { SubjectsInput } from "./schema/isolation.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "./shape.ts";

const NAMESPACE = "namespace/";

export class Subjects {
  readonly runtimeClasses: readonly RuntimeClass[];
  readonly #workloads: readonly Workload[];
  readonly #namespaces: readonly string[];
  /**
   * False if a file could not be read. A workload that seems to be missing may then be defined in that file.
   */
  readonly #complete: boolean;
  readonly #problems: Problems;
  /** Receives the errors about patterns and labels that match no workload. */
  readonly #unmatched: Problems;

  constructor(
    workloads: readonly Workload[],
    runtimeClasses: readonly RuntimeClass[],
    complete: boolean,
    problems: Problems,
    unmatched: Problems,
  ) {
    this.runtimeClasses = runtimeClasses;
    this.#workloads = workloads;
    this.#namespaces = [...new Set(workloads.map(({ namespace }) => namespace))];
    this.#complete = complete;
    this.#problems = problems;
    this.#unmatched = unmatched;
  }

  /**
   * Returns the workloads that match a rule's name patterns or labels. A DaemonSet is included only if a
   * pattern explicitly starts with `daemonset/`.
   */
  find(input: SubjectsInput, place: Place): Workload[] {
    if (typeof input === "object" && !Array.isArray(input)) return this.#labelled(input, place);
    const patterns = typeof input === "string" ? [input] : input;
    const found = patterns.flatMap((pattern, index) =>
      this.#matching(pattern, typeof input === "string" ? place : placeBelow(place, index)),
    );
    return [...new Set(found)];
  }

  /** Returns the matching workloads as selectors, for use in pod anti-affinity. */
  others(input: SubjectsInput, place: Place): PodSelection[] {
    const found = this.find(input, place);
    const patterns = typeof input === "string" ? [input] : Array.isArray(input) ? input : [];
    const wholeNamespaces = this.#namespaces.filter((namespace) =>
      patterns.some((pattern) => namePattern(pattern).test(`${NAMESPACE}${namespace}`)),
    );
    const namespaceSelectors = wholeNamespaces.map((namespace): PodSelection => {
      return { namespaces: [namespace], selector: { matchLabels: {}, matchExpressions: [] } };
    });
    const workloadSelectors = found
      .filter(({ namespace }) => !wholeNamespaces.includes(namespace))
      .flatMap(({ key, namespace, selector }): PodSelection[] => {
        if (selector !== undefined) return [{ namespaces: [namespace], selector }];
        const message = `the pods of ${key} have no labels, so no selector can match them`;
        addProblem(place, [], { message }, this.#problems);
        return [];
      });
    return [...namespaceSelectors, ...workloadSelectors];
  }

  #labelled({ labels, namespace }: Extract<SubjectsInput, { labels: unknown }>, place: Place): Workload[] {
    const found = this.#workloads.filter(
      (workload) =>
        workloadKindOfSubject(workload.key)?.size !== "nodes" &&
        (namespace ?? workload.namespace) === workload.namespace &&
        Object.entries(labels).every(([key, value]) => workload.labels[key] === value),
    );
    if (found.length === 0 && this.#complete) {
      addProblem(
        place,
        [],
        { message: "expected labels that match the pods of a workload" },
        this.#unmatched,
      );
    }
    return found;
  }

  #matching(pattern: string, place: Place): Workload[] {
    const regExp = namePattern(pattern);
    const found = this.#workloads.filter(({ key, aliases, namespace }) => {
      if (workloadKindOfSubject(key)?.size === "nodes" && workloadKindOfSubject(pattern)?.size !== "nodes")
        return false;
      return [key, ...aliases, `${NAMESPACE}${namespace}`].some((name) => regExp.test(name));
    });
    if (found.length === 0 && this.#complete) {
      const known = pattern.startsWith(NAMESPACE)
        ? this.#namespaces.map((name) => `${NAMESPACE}${name}`)
        : this.#workloads.map(({ key }) => key);
      addUnknown(place, [], { what: "a workload", value: pattern, known }, this.#unmatched);
    }
    return found;
  }
}
