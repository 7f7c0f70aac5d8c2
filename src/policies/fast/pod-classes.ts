import { LabelIndex } from "../../kube/api/label-index.js";
import type { Labels } from "../../kube/api/objects.js";
import { labelText } from "../../kube/api/selectors.js";
import { hasAffinity } from "../framework/node-pods.js";
import { ShapeMemory } from "../framework/shape-memory.js";
import type { PodShape } from "../framework/types.js";
import type { NodeGroups } from "./node-groups.js";
import { type ClassContext, PodClass } from "./pod-class.js";
import { Slabs } from "./slabs.js";

const ANY = "";

/** All classes that have been seen. */
export class PodClasses {
  readonly all: PodClass[] = [];
  /** By affinity terms, too: classes of pods that have some. */
  readonly withTerms: PodClass[] = [];
  readonly #byLabel = new LabelIndex();
  /** By a label that one of their terms asks for; {@link ANY}: where one asks for none. */
  readonly #byNeed = new LabelIndex();
  /** Of pods that do not terminate, and of those that do. */
  readonly #byShape = [new ShapeMemory<PodClass>(), new ShapeMemory<PodClass>()] as const;
  readonly #withTermsByShape = [new ShapeMemory<PodClass>(), new ShapeMemory<PodClass>()] as const;
  readonly #byKey = new Map<string, PodClass>();
  readonly #one: PodClass[] = [];
  readonly #context: ClassContext;

  constructor(groups: NodeGroups) {
    this.#context = { groups, forNodes: new Slabs(), forGroups: new Slabs(), forSieves: new Slabs() };
  }

  /** Where such a pod is counted. */
  of(shape: PodShape, terminating: boolean): PodClass {
    const known = this.#byShape[terminating ? 1 : 0];
    return known.get(shape) ?? this.#meet(known, this.all, shape, terminating);
  }

  /** Where it is counted besides, with the pods that have equal affinity terms; undefined where it has none. */
  withTermsOf(shape: PodShape, terminating: boolean): PodClass | undefined {
    if (shape.affinityKey === "") return undefined;
    const known = this.#withTermsByShape[terminating ? 1 : 0];
    return (
      known.get(shape) ??
      (hasAffinity(shape) ? this.#meet(known, this.withTerms, shape, terminating) : undefined)
    );
  }

  /** A list of this one alone, valid until the next call: one of its own would be two more waits for memory. */
  asList(only: PodClass): readonly PodClass[] {
    this.#one[0] = only;
    return this.#one;
  }

  /** Classes seen at this place of {@link all} or later: at least those that have all these labels. */
  having(labels: readonly string[], from: number): readonly PodClass[] {
    const rarest = this.#byLabel.rarest(labels);
    if (rarest === undefined) return this.all.slice(from);
    return this.#byLabel.since(rarest, from).map((place) => this.all[place] as PodClass);
  }

  /** Of {@link withTerms}, from this place on: at least those with a term that selects pods with such labels. */
  withTermsAbout(labels: Labels, from: number): readonly PodClass[] {
    if (from === this.withTerms.length) return [];
    const found = new Set(this.#byNeed.since(ANY, from));
    for (const [key, value] of Object.entries(labels))
      for (const place of this.#byNeed.since(labelText(key, value), from)) found.add(place);
    return [...found].map((place) => this.withTerms[place] as PodClass);
  }

  #meet(known: ShapeMemory<PodClass>, among: PodClass[], shape: PodShape, terminating: boolean): PodClass {
    const labels = Object.entries(shape.labels).sort(([a], [b]) => (a < b ? -1 : 1));
    const key =
      JSON.stringify([terminating, shape.namespace, labels]) + (among === this.all ? "" : shape.affinityKey);
    let found = this.#byKey.get(key);
    if (found === undefined) {
      found = new PodClass(shape, terminating, this.#context);
      this.#byKey.set(key, found);
      among.push(found);
      if (among === this.all) this.#indexLabels(shape, among.length - 1);
      else this.#indexTerms(shape, among.length - 1);
    }
    found.lowestPriority = Math.min(found.lowestPriority, shape.priority);
    known.set(shape, found);
    return found;
  }

  #indexLabels({ labels }: PodShape, place: number): void {
    for (const [key, value] of Object.entries(labels)) this.#byLabel.add(labelText(key, value), place);
  }

  #indexTerms(shape: PodShape, place: number): void {
    const { requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity } = shape;
    for (const terms of [requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity])
      for (const { neededLabels } of terms) this.#byNeed.add(this.#byNeed.rarest(neededLabels) ?? ANY, place);
  }
}

/** The classes that a test lets through; each class that may pass is tested once, when it is new. */
export class ClassSelection {
  readonly classes: PodClass[] = [];
  readonly #test: (candidate: PodClass) => boolean;
  readonly #needed: readonly string[];
  #seen = 0;

  /** `needed`: labels that all have who pass, see {@link neededLabels}. */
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
