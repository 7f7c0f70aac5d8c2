/**
 * Lists the parts of the manifests that are not simulated, each with what it can reach. The readers report the objects and
 * fields that they leave out on purpose. This adds what no reader has looked at.
 */

import type { Omission } from "../../base/problem.ts";
import { textAt } from "../../base/units/plain-data.ts";
import { deployedChartOf } from "../../kube/read/deployed-chart.ts";
import type { Field } from "../../kube/read/field.ts";
import { harmlessPart, identityOf, omissionAt } from "../../kube/read/omissions.ts";
import { nearestField } from "../../kube/read/setting-lines.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import type { CompiledInput } from "../evidence/compiled-input.ts";
import { factsOfChart, factsOfKind, folderNameOf } from "./categories.ts";
import { type UnreadField, unreadFieldsOf } from "./fields.ts";
import type { Need } from "./path.ts";
import { type PlaceFinder, placeFinder } from "./places.ts";
import { type Reach, ReachFinder } from "./reach.ts";
import { type Reference, referenceInAnnotation, referencesOf, referencesOfJob } from "./references.ts";
import { storageClassGaps } from "./storage-classes.ts";
import { type StoreSetting, storeSettingsIn } from "./store-settings.ts";
import { CLUSTER, type UnreadPart } from "./unread-part.ts";

const REMEDIES = {
  field: "remove it, or state its effect in the scenario",
  store: "describe it in spec.external, or add the StatefulSet and the Services that its operator creates",
  workload: "add the workloads and Services that its operator creates",
  source: "add the manifests that it renders",
  feature: "remove it, or state its effect in the scenario",
  service: "add its workload",
} as const;

export class UnreadInput {
  /** They lead from the simulated objects to the resources that they were made from. */
  readonly origins: Need[] = [];
  readonly #input: CompiledInput;
  readonly #clusters: readonly WrittenObjects[];
  /** The manifests as they are written, by their subject. Each cluster can have its own. */
  readonly #manifests = new Map<string, Field[]>();
  /** The subjects of the objects that are simulated, and of the manifests that they were made from. */
  readonly #simulated: Set<string>;
  readonly #reaches = new Map<string, Reach>();
  #withStandIns: ReadonlySet<string> | undefined;
  #reachFinder: ReachFinder | undefined;
  #placeFinder: PlaceFinder | undefined;

  constructor(input: CompiledInput) {
    this.#input = input;
    this.#clusters = input.clusters ?? [input];
    this.#simulated = new Set(input.objects.map(subjectOf));
    for (const { manifests, objects, configuration } of this.#clusters) {
      for (const { field, subject } of manifests) this.#addManifest(field.manifest(), subject);
      for (const object of objects) {
        const isBarePod = object.kind === "Pod" && controllerOf(object.metadata) === undefined;
        const manifest = isBarePod ? configuration.manifestOf(object) : undefined;
        if (manifest !== undefined) this.#addManifest(manifest.manifest(), subjectOf(object));
      }
    }
  }

  #addManifest(manifest: Field, madeSubject: string | undefined): void {
    const { subject } = identityOf(manifest);
    const known = this.#manifests.getOrInsert(subject, []);
    if (known.every(({ value }) => value !== manifest.value)) known.push(manifest);
    if (madeSubject === undefined || madeSubject === subject) return;
    this.origins.push([madeSubject, subject]);
    this.#simulated.add(subject);
  }

  /** Adds the reach and a remedy to what a reader has left out. */
  completed(omission: Omission): UnreadPart {
    const { type, subject, key } = omission;
    if (type === "source") {
      const chart =
        omission.absentChart ?? deployedChartOf(this.manifestOf(subject)?.value) ?? folderNameOf(omission);
      return { remedy: REMEDIES.source, ...omission, ...factsOfChart(chart), reaches: [CLUSTER] };
    }
    const { reaches, holdsData } = this.#reachOf(subject);
    if (key !== undefined) return { remedy: REMEDIES.field, ...omission, reaches };
    const facts = factsOfKind(omission.kind ?? "", holdsData === true);
    return { remedy: REMEDIES[holdsData ? "store" : type], ...omission, ...facts, reaches };
  }

  /** Whether the challenge can try the pods that the object asks for. */
  hasStandIn(subject: string): boolean {
    this.#withStandIns ??= new Set(
      this.#clusters.flatMap((_, index) => this.#input.standInsOf(index)).map((standIn) => standIn.subject),
    );
    return this.#withStandIns.has(subject);
  }

  manifestOf(subject: string): Field | undefined {
    return this.#manifests.get(subject)?.[0];
  }

  /** Returns the fields that no reader has looked at, and the values that name something which can fail. */
  parts(): UnreadPart[] {
    const manifests = [...this.#manifests.values()].flat().filter(isWrittenByUser);
    const context = { input: this.#input, configuration: this.#input.configuration, placeIn: this.#placeIn };
    const jobs = manifests.filter(({ value }) => /^(?:Cron)?Job$/.test(textAt(value, "kind")));
    return [
      ...manifests.flatMap((manifest) =>
        unreadFieldsOf(manifest, identityOf(manifest).kind)
          .filter(({ key, isToPassOn }) => !(isToPassOn && this.#hasAnnotation(key, namespaceOf(manifest))))
          .map((field) => this.#partOf(field, manifest)),
      ),
      ...this.#clusters.flatMap(({ configuration }) =>
        this.#input.graph.running.flatMap((workload) =>
          referencesOf(workload, { ...context, configuration }).map((reference) =>
            gapAt({ reaches: [subjectOf(workload)], ...reference }),
          ),
        ),
      ),
      ...this.#clusters.flatMap(({ configuration }) =>
        storeSettingsIn(this.#input, configuration, [...jobs, ...configuration.setupJobs]).map(partOfSetting),
      ),
      ...storageClassGaps(this.#input, (subject) => this.manifestOf(subject)),
      ...jobs.flatMap((job) =>
        referencesOfJob(job, namespaceOf(job), context).map((reference) =>
          gapAt({ reaches: [], ...reference }),
        ),
      ),
    ];
  }

  #hasAnnotation(key: string, namespace: string): boolean {
    return this.#input.objects.some(
      (object) =>
        object.metadata.namespace === namespace &&
        (key in object.metadata.annotations || (isWorkload(object) && key in object.template.annotations)),
    );
  }

  #partOf({ key, is, reason, steps, privateText }: UnreadField, manifest: Field): UnreadPart {
    const context = { input: this.#input, configuration: this.#input.configuration, placeIn: this.#placeIn };
    const named =
      privateText &&
      referenceInAnnotation(
        key,
        privateText,
        { namespace: namespaceOf(manifest), subject: identityOf(manifest).subject },
        context,
      );
    if (is === "harmless" && !named) return { ...harmlessPart(manifest, reason, key), reaches: [] };
    const { reaches } = this.#reachOf(identityOf(manifest).subject);
    const field = nearestField(manifest, steps);
    return gapAt({ key, field, reason: named || reason, remedy: REMEDIES.field, reaches });
  }

  /** Nothing is known about an object that could not be read, so it may reach everything. */
  #reachOf(subject: string): Reach {
    return this.#reaches.getOrInsertComputed(subject, () => {
      if (this.#simulated.has(subject)) return { reaches: [subject] };
      const manifest = this.manifestOf(subject);
      if (manifest === undefined) return { reaches: [CLUSTER] };
      this.#reachFinder ??= new ReachFinder(
        this.#input,
        [...this.#manifests].flatMap(([name, manifests]) => (this.#simulated.has(name) ? manifests : [])),
        this.#placeIn,
      );
      return this.#reachFinder.reachOf(manifest);
    });
  }

  readonly #placeIn: PlaceFinder = (key, text) => {
    this.#placeFinder ??= placeFinder(this.#input.model.topology);
    return this.#placeFinder(key, text);
  };
}

function gapAt({ key, field, reason, remedy, reaches }: Required<Reference>): UnreadPart {
  return { ...omissionAt(field, reason), key, remedy, reaches };
}

function partOfSetting({ key, is, reason, field, store }: StoreSetting): UnreadPart {
  if (is === "harmless") return { ...harmlessPart(field.manifest(), reason, key), reaches: [] };
  return gapAt({ key, field, reason, remedy: REMEDIES.field, reaches: [store] });
}

function namespaceOf({ value }: Field): string {
  return textAt(value, "metadata", "namespace") || "default";
}

/** A ReplicaSet of a snapshot repeats the template of its Deployment. */
function isWrittenByUser(manifest: Field): boolean {
  return !(manifest.at("kind").value === "ReplicaSet" && manifest.in("metadata", "ownerReferences").present);
}
