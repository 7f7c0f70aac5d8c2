/** The scenario and its manifests with some edits applied. The edits are those of `seatrial check`, and stay in memory. */

import { present } from "../../base/assert.ts";
import { isDeepEqual, valueAt } from "../../base/units/plain-data.ts";
import { stopOnErrors } from "../../experiments/input/bad-input.ts";
import {
  compileOpened,
  type OpenedScenario,
  type ValidatedScenario,
} from "../../experiments/input/open-scenario.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import { readManifests } from "../../kube/read/manifests.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { Problems } from "../../kube/read/problems.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import { compileWithFailures } from "../../outages/compile-failures.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { pathInData } from "../../scenario/aliases.ts";
import { hasOwnObjects } from "../../scenario/compile/cluster-specs.ts";
import { inlineDocuments, manifestDocuments } from "../../scenario/compile/objects.ts";
import { clusterFacts } from "../../scenario/init/facts.ts";
import { relativePath, shownPath } from "../../scenario/paths.ts";
import { validateScenario } from "../../scenario/scenario.ts";
import { scenarioSchema } from "../../scenario/schema/scenario.ts";
import type { FieldEdit } from "../improvements/types.ts";
import { editsForCopies, weakestCopies } from "../manifests/cluster-copies.ts";
import { shownValue } from "../manifests/credentials.ts";
import {
  applyEdits,
  type Edit,
  type ObjectChange,
  type WrittenObject,
  WrittenObjects,
} from "../manifests/edits.ts";
import { Manifests } from "../manifests/targets.ts";
import { setMembers } from "../workloads/remedy.ts";
import { type Rename, renamesIn } from "./renames.ts";

type Opened = OpenedScenario<ExperimentInputOptions>;
type CompiledFiles = Pick<ValidatedScenario, "compiled" | "objectives">;

export class EditedFiles {
  readonly opened: Opened;
  readonly #edits: readonly Edit[];
  readonly #documents: readonly YamlDocument[];
  #manifests: Manifests | undefined;
  #edited: WrittenObject | undefined;
  #original: EditedFiles | undefined;
  #compiled: { readonly valid: CompiledFiles | undefined } | undefined;

  constructor(
    opened: Opened,
    documents: readonly YamlDocument[] = documentsOf(opened),
    edits: readonly Edit[] = [],
  ) {
    this.opened = opened;
    this.#documents = documents;
    this.#edits = edits;
  }

  with(edits: readonly Edit[]): EditedFiles {
    return new EditedFiles(this.opened, this.#documents, [...this.#edits, ...this.#ofWrittenObjects(edits)]);
  }

  /** The workloads to which the edits give another kind. */
  get renames(): Rename[] {
    return renamesIn(this.#edits);
  }

  /** The same files without any edit. */
  get original(): EditedFiles {
    this.#original ??= this.#edits.length === 0 ? this : new EditedFiles(this.opened, this.#documents);
    return this.#original;
  }

  get edits(): readonly Edit[] {
    return this.#edits;
  }

  /** Returns the edits for the objects of one cluster or source, which can differ from their copies in `documents`. */
  editsOf(documents: readonly YamlDocument[]): readonly Edit[] {
    return hasSourcesByCluster(this.opened)
      ? editsForCopies(this.#edits, this.#documents, documents)
      : this.#edits;
  }

  /** The documents of the manifest files and the inline objects, without the edits. */
  get documents(): readonly YamlDocument[] {
    return this.#documents;
  }

  /** Returns a field below the scenario's `spec` as it is written. */
  field(path: YamlPath): unknown {
    const { manifest } = this.#scenario();
    return valueAt(manifest, pathInData(scenarioSchema, manifest, ["spec", ...path]));
  }

  /** Returns the edits that give a mapping below the scenario's `spec` these members, under the spellings of the file. */
  set(path: YamlPath, members: Readonly<Record<string, unknown>>): Edit[] {
    const source = this.#scenario();
    const asWritten = (...keys: string[]) =>
      pathInData(scenarioSchema, source.manifest, ["spec", ...path, ...keys]);
    const written = Object.entries(members).map(([key, value]) => [asWritten(key).at(-1), value]);
    return setMembers(source, asWritten(), Object.fromEntries(written));
  }

  /** Returns the path of a cluster's control plane settings. Those of `spec.controlPlane` would apply to all. */
  controlPlaneOf(cluster: number): YamlPath {
    return this.opened.parsed.scenario.spec.clusters
      ? ["clusters", cluster, "controlPlane"]
      : ["controlPlane"];
  }

  /** An edit names its object, but not its file. It would therefore also change a cluster's own plain manifests. */
  get canEditManifests(): boolean {
    const { clusters = [] } = this.opened.parsed.scenario.spec;
    return this.#documents.length > 0 && (!clusters.some(hasOwnObjects) || hasSourcesByCluster(this.opened));
  }

  /** Whether a chart or an overlay of the scenario has rendered the object. */
  isRendered(key: string): boolean {
    const document = new WrittenObjects(this.#documents).get(key)?.document;
    const renderings = [...(this.opened.from.renderings?.byKey.values() ?? [])];
    return document !== undefined && renderings.some(({ documents }) => documents.includes(document));
  }

  manifests(): Manifests {
    if (this.#manifests !== undefined) return this.#manifests;
    const { parsed, from } = this.opened;
    const documents = applyEdits(this.#documents, this.#edits);
    const configuration = new PodConfiguration(KNOWN_PRODUCTS);
    const objects = readManifests(documents, new Problems(), { products: KNOWN_PRODUCTS, configuration });
    const { applications = {}, data, assumptions, workload: { nativeSidecars } = {} } = parsed.scenario.spec;
    const cluster = {
      applications,
      data,
      assumptions,
      ...(nativeSidecars !== undefined && { workload: { nativeSidecars } }),
    };
    const facts = clusterFacts({ objects, configuration }, { cluster, document: parsed.document, from });
    this.#manifests = new Manifests(documents, facts);
    return this.#manifests;
  }

  /** Compiles the edited files with the command's options. Throws `BadInput` if they are invalid. */
  async compile(): Promise<ValidatedScenario> {
    return compileWithFailures(this.edited(), this.opened.options.nodes);
  }

  /** For a fix that needs values which the scenario and the manifests give together. It is undefined if they are invalid. */
  get compiled(): CompiledFiles | undefined {
    this.#compiled ??= {
      valid: compileOpened(this.edited(), this.opened.options.nodes ?? [], new Problems()),
    };
    return this.#compiled.valid;
  }

  /** Returns the files with the edits. Throws `BadInput` if the scenario is invalid. */
  edited(): Opened {
    const { opened } = this;
    const document = this.scenarioDocument();
    const { scenario, problems } = validateScenario(document.data, document, new Problems());
    stopOnErrors(problems);
    const parsed = {
      ...present(scenario, "a scenario without errors is valid"),
      written: opened.parsed.written,
    };
    const editManifests = (documents: readonly YamlDocument[]) =>
      applyEdits(documents, this.editsOf(documents));
    return { ...opened, parsed, editManifests };
  }

  /** Returns the scenario with its edits and those of its inline objects. It is not validated. */
  scenarioDocument(): YamlDocument {
    const inline = applyEdits(inlineOf(this.opened), this.#edits).map(({ data }) => data);
    const inlineEdits = inline.length > 0 ? this.set(["workload"], { objects: inline }) : [];
    return this.with(inlineEdits).#scenario().document;
  }

  /** Returns each edited object, with all its edits. */
  editedObjects(): ObjectChange[] {
    return new WrittenObjects([...this.#documents, this.opened.parsed.document]).changes(this.#edits);
  }

  /** Lists each edited field once, with its value in the user's file and its value after all edits. A new object is one field. */
  fieldEdits(edits = this.#edits): FieldEdit[] {
    const documents = [this.opened.parsed.document, ...this.#documents];
    const [before, after] = [
      new WrittenObjects(documents),
      new WrittenObjects(applyEdits(documents, this.#edits)),
    ];
    const { renames } = this;
    const fields = this.#ofWrittenObjects(edits).map((edit): FieldEdit => {
      const old = before.get(edit.object)?.manifest;
      const key = renames.find(({ writtenKey }) => writtenKey === edit.object)?.key ?? edit.object;
      const { manifest } = present(after.get(key), "an edited object is written");
      const path = edit.op === "create" || old === undefined ? [] : edit.path;
      const isScenario = old === documents[0]?.data;
      // A new field holds only what a fix has written.
      const isPublic = isScenario || valueAt(old, path) === undefined;
      const shown = (one: Mapping | undefined): unknown =>
        (isPublic ? valueAt(one, path) : one && shownValue(one, path)) ?? null;
      const object = isScenario
        ? null
        : `${(old ?? manifest).kind} ${valueAt(manifest, ["metadata", "name"])}`;
      return { ...this.#locate(edit), object, path, from: shown(old), to: shown(manifest) };
    });
    return fields.filter((one, index) => fields.findIndex((other) => isDeepEqual(one, other)) === index);
  }

  /** A values file or a kustomization keeps its folder, because those of other environments have the same name. */
  sourcePath(file: string): string {
    return relativePath(this.opened.parsed.document.file, file);
  }

  /** An edit applies to the object as the user wrote it, also after an earlier one has changed its kind. */
  #ofWrittenObjects(edits: readonly Edit[]): Edit[] {
    const { renames } = this;
    const written = (key: string): string => renames.find((rename) => rename.key === key)?.writtenKey ?? key;
    return edits.map((edit) =>
      edit.op === "create"
        ? { ...edit, beside: written(edit.beside) }
        : { ...edit, object: written(edit.object) },
    );
  }

  /** Returns the place of an edit in the user's files. That of a new object is the object that it follows. */
  #locate(edit: Edit): Pick<FieldEdit, "file" | "line"> {
    const { document } = this.opened.parsed;
    const creation = this.#edits.find(({ op, object }) => op === "create" && object === edit.object);
    if (edit.place !== undefined) return { file: this.sourcePath(edit.place.file), line: edit.place.line };
    const place = new WrittenObjects([document, ...this.#documents]).locate(creation ?? edit);
    const { file, line } = present(place, "an edited object has a position");
    return { file: shownPath(document, file), line };
  }

  #scenario(): WrittenObject {
    this.#edited ??= new WrittenObjects(applyEdits([this.opened.parsed.document], this.#edits)).all()[0];
    return present(this.#edited, "a scenario is an object");
  }
}

function documentsOf(opened: Opened): YamlDocument[] {
  const { file, document, scenario } = opened.parsed;
  const context = { file, from: opened.from, place: { document, at: ["spec"] }, problems: new Problems() };
  if (hasSourcesByCluster(opened))
    return weakestCopies(
      workloadsOf(opened).flatMap(({ manifests = [] }) => manifestDocuments(manifests, context)),
    );
  return [...manifestDocuments(scenario.spec.workload?.manifests ?? [], context), ...inlineOf(opened)];
}

/** Whether a cluster has charts or overlays of its own, and no cluster has other manifests. */
function hasSourcesByCluster(opened: Opened): boolean {
  return (
    opened.parsed.scenario.spec.clusters?.some(hasOwnObjects) === true &&
    workloadsOf(opened).every(
      ({ manifests = [], objects = [] }) =>
        objects.length === 0 && manifests.every((entry) => typeof entry !== "string"),
    )
  );
}

function workloadsOf({ parsed: { scenario } }: Opened) {
  const { clusters = [], workload } = scenario.spec;
  return clusters.flatMap((cluster) => (hasOwnObjects(cluster) ? cluster.workload : workload) ?? []);
}

function inlineOf({ parsed: { document, scenario } }: Opened): YamlDocument[] {
  return inlineDocuments(scenario.spec.workload?.objects ?? [], { document, at: ["spec"] });
}
