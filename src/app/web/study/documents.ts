/** Reads the YAML documents of a study's files, each with its own text. */

import { type DisplayNames, displayNameOf } from "../../../base/display-names.ts";
import { isDeepEqual, listAt, mappingAt, textAt, withValue } from "../../../base/units/plain-data.ts";
import { BadInput } from "../../../experiments/input/bad-input.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { readFullYaml } from "../../../kube/read/yaml.ts";
import { spliceYaml } from "../../../kube/read/yaml-splice.ts";
import { subjectOf } from "../../../kube/rules/workload-kinds.ts";
import { ROW_IMAGE, TABLE_FILES } from "../../../scenario/init/table/manifests.ts";
import { manifestsIn } from "../../../scenario/proposals.ts";
import type { Folder } from "../messages.ts";
import { ScenarioText } from "../values/scenario-text.ts";

export interface StudyDocument {
  /** It ends with a line feed. */
  readonly text: string;
  readonly data: unknown;
}

export const SEPARATOR = "---\n";

/** Throws {@link BadInput} if the file is not well-formed. */
export function documentsOf({ path, text: whole }: TextFile): StudyDocument[] {
  return whole
    .replaceAll("\r\n", "\n")
    .split(/^--- *\n/m)
    .filter((text) => text.trim() !== "")
    .map((text) => {
      const { data, errors } = readFullYaml(text);
      if (errors.length > 0) throw new BadInput(errors.map(({ message }) => `${path}: ${message}`));
      return { text: text.endsWith("\n") ? text : `${text}\n`, data };
    });
}

export function isScenario(data: unknown): boolean {
  return textAt(data, "kind") === "Scenario";
}

/** Identifies a document within its file. A scenario is alone in its file, and the user can rename it. */
export function documentKey(data: unknown): string {
  return isScenario(data) ? "Scenario" : `${textAt(data, "kind")} ${objectName(data)}`;
}

/** In the form `namespace/name`. */
export function objectName(data: unknown): string {
  return `${textAt(data, "metadata", "namespace")}/${textAt(data, "metadata", "name")}`;
}

/** For example `deployment/shop/web`. */
export function objectSubject(data: unknown): string {
  const namespace = textAt(data, "metadata", "namespace") || "default";
  return subjectOf({
    kind: textAt(data, "kind"),
    metadata: { namespace, name: textAt(data, "metadata", "name") },
  });
}

/** Changes one Kubernetes object, or removes it if `change` returns undefined. All other lines stay as they are. */
export function withObject(
  files: readonly TextFile[],
  subject: string,
  change: (manifest: unknown) => unknown,
): TextFile[] {
  const changed = (data: unknown): unknown => {
    if (!textAt(data, "kind").endsWith("List")) return objectSubject(data) === subject ? change(data) : data;
    return withValue(
      data,
      ["items"],
      listAt(data, "items").flatMap((item) => changed(item) ?? []),
    );
  };
  return files.map((file) => {
    if (!manifestsIn([file]).has(subject)) return file;
    const texts = documentsOf(file).flatMap(({ text, data }) => {
      const after = changed(data);
      if (isDeepEqual(after, data)) return text;
      return after === undefined ? [] : spliceYaml(text, data, after, "\n", { expandsAliases: true }).text;
    });
    return {
      path: file.path,
      text: texts.join(SEPARATOR).replaceAll("\n", file.text.includes("\r\n") ? "\r\n" : "\n"),
    };
  });
}

/** Whether the file has the manifests that were written for the rows of a table. The user's own can have its name, but not its image. */
export function isFromTable(file: TextFile): boolean {
  const hasRowImage = (manifest: object): boolean =>
    textAt(manifest, "spec", "template", "spec", "containers", 0, "image") === ROW_IMAGE;
  const name = file.path.split("/").at(-1);
  return (
    Object.values(TABLE_FILES).some((other) => other === name) &&
    [...manifestsIn([file]).values()].some(hasRowImage)
  );
}

/** Returns the Deployment or StatefulSet of each row of the table. */
export function rowWorkloads(files: readonly TextFile[]): unknown[] {
  return files
    .filter(isFromTable)
    .flatMap(documentsOf)
    .map(({ data }) => data)
    .filter(isWorkload);
}

export function isWorkload(data: unknown): boolean {
  return ["Deployment", "StatefulSet"].includes(textAt(data, "kind"));
}

/** Returns the name of a workload as the user has typed it. */
export function rowName(workload: unknown, names: DisplayNames): string {
  return displayNameOf(objectSubject(workload), names) || textAt(workload, "metadata", "name");
}

/** The scenario need not be valid. */
export function displayNamesOf(study: Folder): DisplayNames {
  const names = mappingAt(new ScenarioText(study).data, "spec", "displayNames");
  return Object.fromEntries(Object.keys(names).map((key) => [key, textAt(names, key)]));
}
