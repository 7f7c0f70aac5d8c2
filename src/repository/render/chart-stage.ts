/**
 * Copies a chart and its dependencies into a stage, as `helm dependency build` would leave them. A dependency that is
 * not available is replaced by an empty chart with one marker template. Helm then evaluates its conditions and tags,
 * and the marker is in the output only if the dependency is enabled.
 */

import { posix } from "node:path";
import type { Omission } from "../../base/problem.ts";
import { textAt } from "../../base/units/plain-data.ts";
import { decodeText } from "../../base/units/text.ts";
import { encryptionOf } from "../../kube/read/encrypted-files.ts";
import { omittedPath } from "../../kube/read/omissions.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { RemoteChart } from "../types.ts";
import { CHART_BYTES_MAX } from "./archive.ts";
import {
  type ChartFile,
  type ChartFiles,
  chartInFolder,
  selfContainedSchema,
  subchartsOf,
} from "./chart-files.ts";
import { listOf, parseMapping } from "./documents.ts";
import { RenderFailure } from "./failure.ts";
import type { Stage } from "./programs.ts";
import type { RepositoryFiles } from "./repository-files.ts";

export type Download = (chart: RemoteChart) => Promise<ChartFiles>;

const MARKER = "templates/seatrial-missing.yaml";
const CHARTS_MAX = 500;

export class ChartStage {
  readonly stage: Stage = new Map();
  readonly gaps: Omission[] = [];
  /** By the name that Helm gives them, such as `shop/charts/db/templates/service.yaml`. */
  readonly templates = new Map<string, ChartFile>();
  /** By the name of their marker. */
  readonly missing = new Map<string, Omission>();
  readonly #from: RepositoryFiles;
  readonly #download: Download;
  #charts = 0;
  #bytes = 0;

  constructor(from: RepositoryFiles, download: Download) {
    this.#from = from;
    this.#download = download;
  }

  /** `names` are the prefixes of the chart's templates. A dependency has one for each alias. */
  async add(files: ChartFiles, folder: string, names = [nameOf(files)]): Promise<void> {
    for (const [path, file] of files) {
      if (path.startsWith("charts/")) continue;
      this.#bytes += file.bytes.length;
      const content =
        path === "values.schema.json" ? selfContainedSchema(decodeText(file.bytes)) : file.bytes;
      if (content !== undefined) this.stage.set(`${folder}/${path}`, content);
      const encryption = encryptionOf(file.bytes);
      if (encryption !== undefined && path === "values.yaml")
        throw new RenderFailure(`${file.origin} is ${encryption}`);
      if (encryption !== undefined && path.startsWith("templates/")) {
        // Other templates may include it for a checksum, so it has to exist.
        this.stage.set(`${folder}/${path}`, "");
        this.gaps.push(omittedPath(file.origin, `it is ${encryption}`));
      }
      for (const name of names) this.templates.set(`${name}/${path}`, file);
    }
    this.#charts += names.length;
    if (this.#charts > CHARTS_MAX || this.#bytes > CHART_BYTES_MAX)
      throw new RenderFailure(
        "the chart is too large, or depends on itself; check its dependencies and .helmignore",
      );
    await this.#addDependencies(files, folder, names);
  }

  /** Empties the template with that name if it has only Secrets, which decide no finding. Returns whether it did. */
  removeSecrets(name: string): boolean {
    const file = this.templates.get(name);
    const [path] = [...this.stage].find(([, content]) => content === file?.bytes) ?? [];
    if (file === undefined || path === undefined || !hasOnlySecrets(decodeText(file.bytes))) return false;
    this.stage.set(path, "");
    const reason = "it has only Secrets, and cannot be rendered without values that are set elsewhere";
    this.gaps.push({ ...omittedPath(file.origin, reason), affectsVerdict: false });
    return true;
  }

  removeSchemas(): void {
    for (const path of this.stage.keys()) if (path.endsWith("/values.schema.json")) this.stage.delete(path);
  }

  async #addDependencies(files: ChartFiles, folder: string, parents: readonly string[]): Promise<void> {
    const declared = dependenciesIn(files, "Chart.yaml", "requirements.yaml");
    const namesOf = (name: string): string[] => {
      const entries = declared.filter((one) => textAt(one, "name") === name);
      const own = new Set([name, ...entries.map((one) => textAt(one, "alias") || name)]);
      return parents.flatMap((parent) => [...own].map((alias) => `${parent}/charts/${alias}`));
    };
    const present = new Map<string, ChartFiles>();
    let count = 0;
    for (const chart of subchartsOf(files)) {
      present.set(nameOf(chart), chart);
      await this.add(chart, `${folder}/charts/${count++}`, namesOf(nameOf(chart)));
    }
    const added = new Set<string>();
    for (const dependency of declared) {
      const name = textAt(dependency, "name");
      const id = `${name} ${versionOf(dependency)}`;
      if (added.has(id)) continue;
      added.add(id);
      const copy = present.get(name);
      if (copy !== undefined) {
        this.#compareWithFolder(copy, dependency, files);
        continue;
      }
      const chart = await this.#load(dependency, files).catch((error: unknown) => {
        if (!(error instanceof RenderFailure)) throw error;
        const file = files.get("Chart.yaml")?.origin ?? "";
        const folderOfCopy = posix.join(posix.dirname(file), "charts", name);
        const gap = { ...omittedPath(folderOfCopy, error.message), file, absentChart: name };
        for (const prefix of namesOf(name)) this.missing.set(`${prefix}/${MARKER}`, gap);
        return placeholder(name, versionOf(dependency));
      });
      await this.add(chart, `${folder}/charts/${count++}`, namesOf(name));
    }
  }

  /** Helm renders the copy that `helm dependency update` once left in charts/, however the folder has changed since. */
  #compareWithFolder(copy: ChartFiles, dependency: unknown, parent: ChartFiles): void {
    const folder = folderOf(dependency, parent);
    if (folder === undefined || this.#from.readBytes(posix.join(folder, "Chart.yaml")) === undefined) return;
    const original = chartInFolder(folder, this.#from, []);
    const textOf = (files: ChartFiles, path: string): string =>
      decodeText(files.get(path)?.bytes ?? new Uint8Array());
    // Packaging rewrites Chart.yaml, and leaves out hidden templates.
    const isChanged = (path: string): boolean =>
      /^(?:templates\/[^.]|values\.yaml$)/.test(path) && textOf(original, path) !== textOf(copy, path);
    if (![...original.keys(), ...copy.keys()].some(isChanged)) return;
    const reason = `it differs from its copy ${folderOfChart(copy)}, which was checked instead; run helm dependency update`;
    this.gaps.push(omittedPath(folder, reason));
  }

  async #load(dependency: unknown, parent: ChartFiles): Promise<ChartFiles> {
    const folder = folderOf(dependency, parent);
    if (folder !== undefined) return chartInFolder(folder, this.#from, this.gaps);
    const [name, repository] = [textAt(dependency, "name"), textAt(dependency, "repository")];
    const locked = dependenciesIn(parent, "Chart.lock", "requirements.lock").filter(
      (one) => textAt(one, "name") === name && textAt(one, "repository") === repository,
    );
    // An exact version wins over a lock file that was not updated with it.
    const isLocked = locked.length === 1 && !/^v?\d+\.\d+\.\d+\S*$/.test(versionOf(dependency));
    return this.#download({ repository, name, version: versionOf(isLocked ? locked[0] : dependency) });
  }
}

/** The actions that print nothing: comments, conditions, loops and assignments. */
const SILENT_ACTION = /\{\{-?\s*(?:\/\*|(?:if|else|end|range|with|fail)\b|\$\w*\s*:?=)[^}]*\}\}/g;
/** An action that starts a line can print any object, unless it prints a key or indents its output. */
const OPEN_ACTION = /^(?:---)?[ \t]*\{\{(?!.*indent +[1-9]|[^}]*\}\}\S*:)/m;
/** A key with a value of several lines, in which an action only prints that value. */
const BLOCK_SCALAR = /^( *)\S.*: *[|>][-+]?\r?\n(?:\1 +.*(?:\r?\n|$))+/gm;
/** The other templates see a change to the values. */
const CHANGES_VALUES = /\b(?:set|unset|(?:mustM|m)erge\w*)\s+\$?\.Values\b/;
/** Without the template, nothing would show that a fix with more replicas makes it fail. */
const READS_REPLICAS = /\.(?:min|max)?replica(?:s|Count)\b/i;

function hasOnlySecrets(template: string): boolean {
  if (CHANGES_VALUES.test(template) || READS_REPLICAS.test(template)) return false;
  const text = template.replace(SILENT_ACTION, "");
  const kinds = text.match(/^kind:.*/gm) ?? [];
  const documents = text.split(/^---.*/m).filter((part) => /^\s*[^\s#]/m.test(part));
  return (
    kinds.length > 0 &&
    kinds.length === documents.length &&
    kinds.every((line) => /^kind: *["']?Secret["']?\s*$/.test(line)) &&
    !OPEN_ACTION.test(text.replace(BLOCK_SCALAR, ""))
  );
}

const parsed = new WeakMap<Uint8Array, Mapping>();

function dataOf(file: ChartFile | undefined): Mapping {
  if (file === undefined) return {};
  const data = parsed.get(file.bytes) ?? parseMapping(decodeText(file.bytes), file.origin);
  parsed.set(file.bytes, data);
  return data;
}

function nameOf(files: ChartFiles): string {
  return textAt(dataOf(files.get("Chart.yaml")), "name");
}

function folderOfChart(files: ChartFiles): string {
  return posix.dirname(files.get("Chart.yaml")?.origin ?? "");
}

/** Returns undefined for a remote dependency. */
function folderOf(dependency: unknown, parent: ChartFiles): string | undefined {
  const repository = textAt(dependency, "repository");
  if (repository !== "" && !repository.startsWith("file://")) return undefined;
  const path = repository.slice("file://".length) || `charts/${textAt(dependency, "name")}`;
  return posix.isAbsolute(path) ? path : posix.join(folderOfChart(parent), path, ".");
}

function dependenciesIn(files: ChartFiles, ...names: string[]): unknown[] {
  return names.flatMap((name) => listOf(dataOf(files.get(name)).dependencies));
}

function versionOf(dependency: unknown): string {
  return String((dependency as Mapping | null)?.version ?? "");
}

/** Helm applies an alias only if the version is in the range, so this takes the range's lower end. */
function placeholder(name: string, range: string): ChartFiles {
  const [, major = 0, minor = 0, patch = 0] = /(\d+)(?:\.(\d+))?(?:\.(\d+(?:-[\w.-]+)?))?/.exec(range) ?? [];
  const file = (data: Mapping): ChartFile => ({ bytes: Buffer.from(JSON.stringify(data)), origin: name });
  return new Map([
    ["Chart.yaml", file({ apiVersion: "v2", name, version: `${major}.${minor}.${patch}` })],
    [MARKER, file({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "missing" } })],
  ]);
}
