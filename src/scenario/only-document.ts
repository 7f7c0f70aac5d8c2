/** Reads one of Seatrial's own files, which have a single YAML document. */
import type { FileSource } from "../kube/read/files.ts";
import type { Problems } from "../kube/read/problems.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { readYaml } from "../kube/read/yaml-reader.ts";

/** Reads a file that must hold exactly one YAML document. `kind` names the file in errors. */
export function readOnlyDocument(
  file: string,
  kind: string,
  from: FileSource,
  problems: Problems,
): YamlDocument | undefined {
  const text = from.readFile(file);
  if (text === undefined) {
    problems.addFileError(file, `expected a ${kind} file, but it does not exist or cannot be read`);
    return undefined;
  }
  const errorsBefore = problems.errorCount;
  const [document, second] = readYaml(text, file, problems);
  if (document === undefined && problems.errorCount === errorsBefore)
    problems.addFileError(file, `expected a ${kind}, but the file is empty`);
  if (second !== undefined) {
    const message = `expected only one YAML document in a ${kind} file`;
    problems.add({ file, ...second.positionOf([]), path: "", message, severity: "error" });
  }
  return document;
}
