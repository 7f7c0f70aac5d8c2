/**
 * Copies a kustomization and all that it includes into a stage. kustomize has no option that keeps it from
 * downloading, so it gets no path that the repository wrote: each kustomization is written again from its parsed
 * fields into a folder of its own, and each reference in it is replaced by the generated name of a copy.
 */

import { posix } from "node:path";
import type { Omission } from "../../base/problem.ts";
import { textAt } from "../../base/units/plain-data.ts";
import { encryptionOf } from "../../kube/read/encrypted-files.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { omittedPath } from "../../kube/read/omissions.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { SOPS_ADVICE } from "../../kube/read/sops.ts";
import { isRemoteReference } from "../../kube/read/unrendered-sources.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import { generatedDocument, type YamlDocument } from "../../kube/read/yaml-document.ts";
import { OF_HELM_CHARTS, unappliedFields } from "../deployers/fields.ts";
import { listOf, objectsOf, parseRequired, readPlainFile } from "./documents.ts";
import { missingPath, RenderFailure } from "./failure.ts";
import type { RenderContext } from "./helm.ts";
import {
  entriesOf,
  includedKustomization,
  type Kustomization,
  localResources,
  pathIn,
  remoteResource,
} from "./kustomization.ts";
import { renderHelmChart } from "./kustomize-charts.ts";
import {
  INCLUDING,
  OF_BUILTIN,
  OF_KUSTOMIZATION,
  type Reference,
  withKeysSpelt,
  withReferencesReplaced,
} from "./kustomize-references.ts";
import type { Stage } from "./programs.ts";

export const STAGED_NAME = /staged-\d+/g;
const FILES_MAX = 20_000;
/** `configurations` tells the transformers which further fields to change. */
const PATCH_FIELDS = ["patches", "patchesStrategicMerge", "patchesJson6902", "configurations"];

interface Origin {
  readonly file: string;
  readonly documents: () => readonly YamlDocument[];
  /** The kustomizations from the top one down to the one that names it. */
  readonly chain: readonly Kustomization[];
}

/** A kustomization, its folder in the stage, and the kustomizations from the top one down to it. */
interface Place {
  readonly own: Kustomization;
  readonly staged: string;
  readonly chain: readonly Kustomization[];
}

export class KustomizeStage {
  readonly stage: Stage = new Map();
  readonly gaps: Omission[] = [];
  /** By the names of the staged files and folders. */
  readonly origins = new Map<string, Origin>();
  /** The kustomizations that lack some of their resources, and those that include them. */
  readonly incomplete = new Set<Kustomization>();
  /** The kustomizations that lack a component or patch, which may change any of their objects. */
  readonly doubts = new Map<Kustomization, string>();
  readonly #context: RenderContext;
  /** The fields and names of the generators whose files are missing. */
  readonly #missingData = new Set<string>();

  constructor(context: RenderContext) {
    this.#context = context;
  }

  /** Returns the folder in the stage. `rendered` are further resources. */
  async add(
    written: Kustomization,
    parents: readonly Kustomization[] = [],
    rendered: readonly YamlDocument[] = [],
  ): Promise<string> {
    const own = { ...written, fields: withKeysSpelt(written.fields, INCLUDING) };
    const { file, fields } = own;
    const chain = [...parents, own];
    const place = { own, staged: this.#name(file, chain), chain };
    const gapCount = this.gaps.length;
    if (fields.helmChartInflationGenerator)
      throw new RenderFailure(`${file} has helmChartInflationGenerator; replace it with helmCharts`);
    const resources: string[] = [];
    for (const entry of localResources(own, this.gaps))
      resources.push(...(await this.#include(entry, place)));
    for (const document of [...rendered, ...(await this.#charts(place))])
      resources.push(this.#write(place, writeYaml(document.data), document.file, () => [document]));
    // A component may merge into these.
    const configMapGenerator = this.#dataGenerators("configMapGenerator", place);
    const secretGenerator = this.#dataGenerators("secretGenerator", place);
    const components: string[] = [];
    for (const entry of entriesOf(fields, "components", file))
      if (isRemoteReference(entry)) this.#doubt("component", remoteResource(entry, own), place);
      else components.push(...(await this.#include(entry, place)));
    const others = Object.fromEntries(Object.entries(fields).filter(([key]) => !INCLUDING.includes(key)));
    const staged = {
      ...(this.#withCopies(this.#withReadablePatches(others, place), OF_KUSTOMIZATION, place) as Mapping),
      resources,
      components,
      configMapGenerator,
      secretGenerator,
      generators: this.#plugins("generators", place),
      transformers: this.#plugins("transformers", place),
      ...(parents.length === 0 && { buildMetadata: ["originAnnotations"] }),
    };
    if (this.gaps.slice(gapCount).some(({ affectsVerdict }) => affectsVerdict))
      for (const one of chain) this.incomplete.add(one);
    this.stage.set(`${place.staged}/kustomization.yaml`, writeYaml(staged));
    return place.staged;
  }

  async #include(entry: string, place: Place): Promise<string[]> {
    const { from } = this.#context;
    const path = from.canonical(pathIn(place.own, entry));
    if (from.list(path) !== undefined)
      return [`../${await this.add(includedKustomization(path, place.chain, from), place.chain)}`];
    const gap = encryptedManifest(path, from);
    if (gap === undefined) return [this.#copy(entry, "file", place)];
    this.gaps.push(gap);
    return [];
  }

  /** Leaves out the patches that are remote or encrypted. */
  #withReadablePatches(fields: Mapping, place: Place): Mapping {
    const isReadable = (patch: unknown, key: string): boolean => {
      const entry = typeof patch === "string" ? patch : textAt(patch, "path");
      if (entry === "" || isInline(entry)) return true;
      const gap = isRemoteReference(entry)
        ? remoteResource(entry, place.own)
        : encryptedManifest(pathIn(place.own, entry), this.#context.from);
      if (gap === undefined) return true;
      const isOfData = /^(?:Secret|ConfigMap)$/.test(textAt(patch, "target", "kind")) || !gap.affectsVerdict;
      if (isOfData) this.gaps.push(gap);
      else this.#doubt(key === "configurations" ? "configuration" : "patch", gap, place);
      return false;
    };
    const lists = PATCH_FIELDS.filter((key) => Array.isArray(fields[key]));
    return {
      ...fields,
      ...Object.fromEntries(
        lists.map((key) => [key, listOf(fields[key]).filter((one) => isReadable(one, key))]),
      ),
    };
  }

  #doubt(what: "component" | "configuration" | "patch", gap: Omission, { own, chain }: Place): void {
    this.gaps.push(gap);
    this.doubts.set(scopeOf(chain) ?? own, `the ${what} ${gap.subject}`);
  }

  async #charts({ own, chain }: Place): Promise<YamlDocument[]> {
    const namespace = chain.map(({ fields }) => textAt(fields, "namespace")).findLast(Boolean) ?? "default";
    const documents: YamlDocument[] = [];
    for (const entry of listOf(own.fields.helmCharts)) {
      try {
        const output = await renderHelmChart(entry, own, namespace, this.#context);
        documents.push(...output.documents.filter(({ data }) => textAt(data, "kind") !== ""));
        this.gaps.push(...output.gaps);
        const unapplied = unappliedFields(entry, OF_HELM_CHARTS, "helmCharts");
        if (unapplied !== undefined) this.gaps.push(omittedPath(own.file, unapplied));
      } catch (error) {
        const absentChart = textAt(entry, "name");
        this.#leaveOut(`the chart ${absentChart}`, error, own, { key: `chart ${absentChart}`, absentChart });
      }
    }
    return documents;
  }

  /** The files of a Secret are often not committed, and the workloads can be checked without them. */
  #dataGenerators(key: string, place: Place): unknown[] {
    return listOf(place.own.fields[key]).flatMap((entry) => {
      const subject = `the ${key} ${textAt(entry, "name")}`;
      const changesEarlier = /^(?:merge|replace)$/.test(textAt(entry, "behavior"));
      // kustomize fails if the object to change does not exist.
      if (changesEarlier && this.#missingData.has(subject)) return [];
      try {
        return [this.#withCopies(entry, OF_KUSTOMIZATION[key], place)];
      } catch (error) {
        if (!changesEarlier) this.#missingData.add(subject);
        return this.#leaveOut(subject, error, place.own, { key: `${key} ${textAt(entry, "name")}` });
      }
    });
  }

  /** Without a generator, objects are only missing. Without a transformer, they would be wrong. */
  #plugins(key: "generators" | "transformers", place: Place): string[] {
    return entriesOf(place.own.fields, key, place.own.file)
      .flatMap((entry) => this.#configurations(entry, place.own, place.chain))
      .flatMap(({ file, data }) => {
        const kind = textAt(data, "kind");
        const references = textAt(data, "apiVersion") === "builtin" ? OF_BUILTIN.get(kind) : undefined;
        if (references !== undefined)
          return this.#write(place, writeYaml(this.#withCopies(data, references, place)), file);
        const failure = new RenderFailure(
          `${file} has the plugin ${kind}, and plugins are never run; run kustomize yourself, and check its output`,
        );
        if (key === "transformers") throw failure;
        return this.#leaveOut("a generator", failure, place.own);
      });
  }

  /** An entry is the configuration of a plugin, a file of them, or a kustomization that lists such files. */
  #configurations(entry: string, own: Kustomization, chain: readonly Kustomization[]): YamlDocument[] {
    const { from } = this.#context;
    if (isInline(entry)) return parseRequired(entry, own.file).flatMap(objectsOf);
    const path = from.canonical(pathIn(own, entry));
    if (from.list(path) === undefined) {
      const text = from.readFile(path);
      if (text === undefined) throw missingPath(path, own.file);
      return parseRequired(text, path).flatMap(objectsOf);
    }
    const inner = includedKustomization(path, chain, from);
    if (Object.keys(inner.fields).some((key) => !/^(?:apiVersion|kind|metadata|resources)$/.test(key)))
      throw new RenderFailure(
        `${inner.file} changes the configuration of plugins; run kustomize yourself, and check its output`,
      );
    this.#name(inner.file, chain);
    return entriesOf(inner.fields, "resources", inner.file).flatMap((one) =>
      this.#configurations(one, inner, [...chain, inner]),
    );
  }

  #withCopies(
    data: unknown,
    references: (typeof OF_KUSTOMIZATION)[string] | undefined,
    place: Place,
  ): unknown {
    return withReferencesReplaced(data, references, (entry, type) => this.#copy(entry, type, place));
  }

  #copy(entry: string, type: Reference, place: Place): string {
    const { from } = this.#context;
    if (type === "patch" && isInline(entry)) return this.#write(place, entry, place.own.file);
    if (type === "source") {
      const [, key = posix.basename(entry), path = entry] = /^([^=]*)=(.*)$/s.exec(entry) ?? [];
      return `${key}=${this.#copy(path, "file", place)}`;
    }
    const path = pathIn(place.own, entry);
    const bytes = from.readBytes(path);
    if (bytes === undefined) throw missingPath(path, place.own.file);
    const encryption = encryptionOf(bytes);
    if (encryption !== undefined) throw new RenderFailure(`${path} is ${encryption}`);
    const file = from.canonical(path);
    return this.#write(place, bytes, file, () => readPlainFile(file, from, []).flatMap(objectsOf));
  }

  #write(place: Place, content: Uint8Array | string, file: string, documents?: Origin["documents"]): string {
    const name = this.#name(file, place.chain, documents);
    this.stage.set(`${place.staged}/${name}`, content);
    return name;
  }

  #name(
    file: string,
    chain: Origin["chain"],
    documents: Origin["documents"] = () => [generatedDocument(file)],
  ): string {
    if (this.origins.size === FILES_MAX)
      throw new RenderFailure(`it includes more than ${FILES_MAX} files; check its parts one by one`);
    const name = `staged-${this.origins.size}`;
    this.origins.set(name, { file, documents, chain });
    return name;
  }

  /** The rest of the kustomization is rendered, so `part` says what is missing of it. */
  #leaveOut(
    what: string,
    error: unknown,
    { file }: Kustomization,
    part: Pick<Omission, "key" | "absentChart"> = {},
  ): [] {
    if (!(error instanceof RenderFailure)) throw error;
    this.gaps.push({ ...omittedPath(file, `${what} is left out: ${error.message}`), ...part });
    return [];
  }
}

/** A component changes the objects of the kustomization that includes it. */
export function scopeOf(chain: readonly Kustomization[]): Kustomization | undefined {
  return chain.findLast(({ fields }) => fields.kind !== "Component");
}

/** Describes a file that kustomize cannot use. SOPS leaves the keys readable, and a Secret or ConfigMap has no spec. */
function encryptedManifest(path: string, from: FileSource): Omission | undefined {
  const text = from.readFile(path) ?? "";
  if (/^kind: ENC\[/m.test(text))
    return {
      ...omittedPath(path, `it is encrypted with SOPS; ${SOPS_ADVICE}`),
      affectsVerdict: /^spec:/m.test(text),
    };
  const encryption = encryptionOf(text);
  return encryption === undefined ? undefined : omittedPath(path, `it is ${encryption}`);
}

function isInline(entry: string): boolean {
  return /\n|: |^\s*\{/.test(entry);
}
