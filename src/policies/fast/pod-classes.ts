import { LabelIndex } from "../../kube/api/label-index.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { labelText } from "../../kube/api/selectors.ts";
import { hasAffinity } from "../framework/node-pods.ts";
import type { PodShape } from "../framework/pod-info.ts";
import { PodClass } from "./pod-class.ts";
import { ShapeMap } from "./shape-map.ts";

const ANY = "";

/**
 * Sorts pods into sets with the same namespace and labels ({@link PodClass}). It indexes the sets by label,
 * so that a selector is tested only against the sets that may match. Sets are never removed.
 */
export class PodClasses {
  readonly all: PodClass[] = [];
  /**
   * A second, finer division that covers only the pods with pod affinity or anti-affinity terms. The pods in
   * each entry have the same namespace, labels and terms.
   */
  readonly withTerms: PodClass[] = [];
  readonly #byLabel = new LabelIndex();
  /**
   * Indexes `withTerms` by one label that each term requires, or by {@link ANY} for a term that requires
   * none.
   */
  readonly #byRequiredLabel = new LabelIndex();
  /** Index 0 is for pods that are not terminating, and index 1 for those that are. */
  readonly #byShape = [new ShapeMap<PodClass>(), new ShapeMap<PodClass>()] as const;
  readonly #withTermsByShape = [new ShapeMap<PodClass>(), new ShapeMap<PodClass>()] as const;
  readonly #byKey = new Map<string, PodClass>();

  /**
   * Returns the set of pods with the same namespace, labels and termination state as this pod. Creates the
   * set if it is new.
   */
  of(shape: PodShape, terminating: boolean): PodClass {
    const byShape = this.#byShape[terminating ? 1 : 0];
    return byShape.get(shape) ?? this.#register(byShape, this.all, shape, terminating);
  }

  /**
   * Returns the set of pods with the same namespace, labels, termination state and affinity terms as this
   * pod, or undefined if the pod has no affinity terms.
   */
  withTermsOf(shape: PodShape, terminating: boolean): PodClass | undefined {
    if (shape.affinityKey === "") return undefined;
    const byShape = this.#withTermsByShape[terminating ? 1 : 0];
    return (
      byShape.get(shape) ??
      (hasAffinity(shape) ? this.#register(byShape, this.withTerms, shape, terminating) : undefined)
    );
  }

  /**
   * Returns the sets of pods that may have all of these labels, considering only the entries of {@link all}
   * from index `from` on. The result can include sets that lack the labels.
   */
  having(labels: readonly string[], from: number): readonly PodClass[] {
    const rarest = this.#byLabel.rarest(labels);
    if (rarest === undefined) return this.all.slice(from);
    return this.#byLabel.since(rarest, from).map((index) => this.all[index] as PodClass);
  }

  /**
   * Returns the sets of pods that may have an affinity term which selects a pod with these labels,
   * considering only the entries of {@link withTerms} from index `from` on. The result can include sets
   * without such a term.
   */
  withTermsAbout(labels: Labels, from: number): readonly PodClass[] {
    if (from === this.withTerms.length) return [];
    const found = new Set(this.#byRequiredLabel.since(ANY, from));
    for (const [key, value] of Object.entries(labels))
      for (const index of this.#byRequiredLabel.since(labelText(key, value), from)) found.add(index);
    return [...found].map((index) => this.withTerms[index] as PodClass);
  }

  #register(byShape: ShapeMap<PodClass>, among: PodClass[], shape: PodShape, terminating: boolean): PodClass {
    const labels = Object.entries(shape.labels).sort(([a], [b]) => (a < b ? -1 : 1));
    const key =
      JSON.stringify([terminating, shape.namespace, labels]) + (among === this.all ? "" : shape.affinityKey);
    let found = this.#byKey.get(key);
    if (found === undefined) {
      found = new PodClass(shape, terminating);
      this.#byKey.set(key, found);
      among.push(found);
      if (among === this.all) this.#indexLabels(shape, among.length - 1);
      else this.#indexTerms(shape, among.length - 1);
    }
    found.lowestPriority = Math.min(found.lowestPriority, shape.priority);
    byShape.set(shape, found);
    return found;
  }

  #indexLabels({ labels }: PodShape, index: number): void {
    for (const [key, value] of Object.entries(labels)) this.#byLabel.add(labelText(key, value), index);
  }

  #indexTerms(shape: PodShape, index: number): void {
    const { requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity } = shape;
    for (const terms of [requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity])
      for (const { neededLabels } of terms)
        this.#byRequiredLabel.add(this.#byRequiredLabel.rarest(neededLabels) ?? ANY, index);
  }
}

/**
 * The pods that satisfy a predicate, such as a label selector, as a list of sets with the same namespace and
 * labels. The list is extended as new sets appear, and no set is tested twice.
 */
export class ClassSelection {
  readonly classes: PodClass[] = [];
  readonly #test: (candidate: PodClass) => boolean;
  readonly #needed: readonly string[];
  #seen = 0;

  /**
   * `needed` are labels that pods must have in order to pass `test` (see {@link neededLabels}). They narrow
   * down the candidates to test.
   */
  constructor(needed: readonly string[], test: (candidate: PodClass) => boolean) {
    this.#needed = needed;
    this.#test = test;
  }

  among(pods: PodClasses): readonly PodClass[] {
    if (this.#seen === pods.all.length) return this.classes;
    for (const candidate of pods.having(this.#needed, this.#seen))
      if (this.#test(candidate)) this.classes.push(candidate);
    this.#seen = pods.all.length;
    return this.classes;
  }
}
