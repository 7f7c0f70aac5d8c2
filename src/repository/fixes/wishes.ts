/** Turns the findings and changes of an environment into the fields that must be traced. */
import { isMapping, mappingAt, textAt, valueAt } from "../../base/units/plain-data.ts";
import { type Edit, editedObject, keyOfManifest, type ObjectField } from "../../remedies/manifests/edits.ts";
import type { Change } from "../../remedies/workloads/candidates.ts";
import { objectsOf } from "../render/documents.ts";
import type { Environment, Release, Render } from "../types.ts";
import {
  asItIs,
  budgetForms,
  type Form,
  selectorForms,
  setsBudgetLimit,
  writesSelector,
} from "./chart-forms.ts";
import { differingPaths } from "./data.ts";
import { selects, subjectOfManifest } from "./differences.ts";
import type { Need } from "./origins.ts";
import { releaseLabelsOf } from "./other-release.ts";
import type { ExpectedEdit } from "./verify.ts";

/** One form in which a change can be made. */
export interface Variant {
  readonly simulated: Change;
  readonly expected: readonly ExpectedEdit[];
  readonly needs: readonly Need[];
}

export class RenderedObjects {
  readonly #environment: Environment;
  readonly #render: Render;
  readonly #isOfScenario: boolean;
  readonly #owners = new Map<string, Pick<Need, "document"> & { release: Release }>();

  constructor(environment: Environment, render: Render, isOfScenario = false) {
    this.#isOfScenario = isOfScenario;
    this.#render = render;
    this.#environment = environment;
    for (const release of environment.releases)
      for (const document of release.documents.flatMap(objectsOf))
        if (isMapping(document.data)) this.#owners.set(keyOfManifest(document.data), { release, document });
  }

  needOf({ object, path }: ObjectField, value?: unknown): Need[] {
    const owner = this.#owners.get(object);
    return owner === undefined ? [] : [{ ...owner, path, value, isOfScenario: this.#isOfScenario }];
  }

  /** Returns the change itself, or the forms that it can take in a chart. `planned` are the changes made with it. */
  async variantsOf(change: Change, planned: readonly Change[]): Promise<Variant[]> {
    return (await this.#formsOf(change, planned)).map(({ simulated, written }) => ({
      simulated,
      needs: written.flatMap((one) => this.#needsOf(one)),
      expected: simulated.edits.flatMap((one) => {
        const owner = this.#owners.get(editedObject(one));
        return owner ? [{ environment: this.#environment, release: owner.release, edit: one }] : [];
      }),
    }));
  }

  async #formsOf(change: Change, planned: readonly Change[]): Promise<Form[]> {
    const [edit] = change.edits;
    const owner = edit && this.#owners.get(editedObject(edit));
    if (owner?.release.source.kind !== "chart") return [asItIs(change)];
    const { document } = owner;
    if (writesSelector(change))
      return selectorForms(
        change,
        document.data,
        await releaseLabelsOf(document, owner.release.source, this.#render),
      );
    if (!setsBudgetLimit(change)) return [asItIs(change)];
    const objects = [...this.#owners.values()].map((one) => one.document.data);
    // The replicas of one workload say nothing about a budget that covers several.
    if (objects.filter((one) => selects(document.data, one)).length > 1) return [asItIs(change)];
    return budgetForms(change, document.data, replicasOf(change.workload, objects, planned));
  }

  /** A chart may have a value for each member of a mapping, and none for the whole. */
  #needsOf(edit: Edit): Need[] {
    if (edit.op === "create")
      return this.needOf({ object: edit.beside, path: [] }, edit.manifest).map((need) => ({
        ...need,
        isNewObject: true,
      }));
    const value = edit.op === "set" ? edit.value : undefined;
    const old = valueAt(this.#owners.get(edit.object)?.document.data, edit.path);
    const paths = Array.isArray(value) ? [] : differingPaths(old, value);
    return (paths.length === 0 ? [[]] : paths).flatMap((path) =>
      this.needOf({ object: edit.object, path: [...edit.path, ...path] }, valueAt(value, path)),
    );
  }
}

/** Returns the lowest number of replicas that the workload has after the `planned` changes. */
function replicasOf(workload: string, objects: readonly unknown[], planned: readonly Change[]): number {
  const scaled = planned
    .flatMap((change) => (change.workload === workload ? change.edits : []))
    .findLast((one) => one.op === "set" && /^(?:replicas|minReplicas)$/.test(String(one.path.at(-1))));
  if (scaled?.op === "set") return Number(scaled.value);
  const autoscaler = objects.find((one) => {
    const { kind, name } = mappingAt(one, "spec", "scaleTargetRef");
    const namespace = textAt(one, "metadata", "namespace");
    return subjectOfManifest({ kind, metadata: { name, namespace } }) === workload;
  });
  const own = objects.find((one) => subjectOfManifest(one) === workload);
  const replicas = autoscaler
    ? valueAt(autoscaler, ["spec", "minReplicas"])
    : valueAt(own, ["spec", "replicas"]);
  return typeof replicas === "number" ? replicas : 1;
}
