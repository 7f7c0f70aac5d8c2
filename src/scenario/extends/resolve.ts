/**
 * Resolves `spec.extends`. The result is one document that reads like a flat scenario in the extending file's folder,
 * so no later step has to know about the bases. Only its positions name the other files.
 */
import { z } from "zod";
import { NAME_PATTERN } from "../../base/name-pattern.ts";
import { mappingAt, valueAt } from "../../base/units/plain-data.ts";
import { type FileSource, withSlashes } from "../../kube/read/files.ts";
import { Problems } from "../../kube/read/problems.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { readOnlyDocument } from "../only-document.ts";
import { mapPaths, pathBeside } from "../paths.ts";
import { scenarioSchema } from "../schema/scenario.ts";
import { addProblem, checkShape } from "../shape.ts";
import { withCurrentAssumptions } from "./inherited-assumptions.ts";
import { withInheritedTimes } from "./inherited-times.ts";
import { merged } from "./merge.ts";
import { dataOf, positionIn, type Tree, treeOf, withMember } from "./tree.ts";

const EXTENDS = ["spec", "extends"];
/** A cycle through a linked folder has a new path each time, so only a limit ends it. */
const FILES_MAX = 32;

/** Returns undefined if a base cannot be read. Only the result has to be a complete scenario. */
export function withBases(
  document: YamlDocument,
  from: FileSource,
  problems: Problems,
): YamlDocument | undefined {
  if (!extendsAnother(document)) return document;
  const chain = [document];
  const found = new Problems();
  const spec = mergedSpec(document, "", { chain, from, problems: found });
  for (const problem of found.list()) if (problem.severity === "error") problems.add(problem);
  if (spec === undefined) return undefined;
  const tree = withMember(treeOf(document.data, { document, at: [] }), "spec", spec);
  return {
    ...document,
    data: dataOf(tree),
    baseFiles: chain.slice(1).map(({ file }) => file),
    warnings: found.list().filter(({ severity }) => severity === "warning"),
    positionOf: (path) => positionIn(tree, path),
  };
}

/** Returns the `spec` that a scenario inherits. It is undefined without a base that can be read. */
export function inheritedSpec(document: YamlDocument, from: FileSource): unknown {
  const data = { spec: { extends: valueAt(document.data, EXTENDS) } };
  if (!extendsAnother(document)) return undefined;
  return valueAt(withBases({ ...document, data }, from, new Problems())?.data, ["spec"]);
}

interface Reading {
  /** The files that have been read. Each extends the next. */
  readonly chain: YamlDocument[];
  readonly from: FileSource;
  readonly problems: Problems;
}

/** `route` is the path of `document` as the first file of the chain would write it. */
function mergedSpec(document: YamlDocument, route: string, reading: Reading): Tree | undefined {
  const schema = scenarioSchema.shape.spec;
  const { extends: name, ...fields } = mappingAt(document.data, "spec");
  const rebased = route.includes("/")
    ? mapPaths<unknown>(schema, fields, (path) => path && pathBeside(route, withSlashes(path)))
    : fields;
  const own = treeOf(rebased, { document, at: ["spec"] });
  if (!extendsAnother(document)) return own;
  const path = typeof name === "string" ? basePath(document, withSlashes(name), reading.from) : name;
  const next = readBase(document, path, reading);
  const base = next && mergedSpec(next, pathBeside(route, String(path)), reading);
  if (base === undefined) return undefined;
  const patch = withInheritedTimes(base, own, reading.problems);
  return withCurrentAssumptions(base, merged(base, patch, [schema], reading.problems));
}

/** Like `seatrial run`, it takes a file, a folder with scenario.yaml, or the name of a shipped scenario. */
function basePath({ file }: YamlDocument, written: string, from: FileSource): string {
  if (written === "" || from.readFile(pathBeside(file, written)) !== undefined) return written;
  const shipped =
    from.shippedFolder && NAME_PATTERN.test(written) ? [`${from.shippedFolder}/${written}`] : [];
  const inFolders = [written.replace(/\/+$/, ""), ...shipped].map((folder) => `${folder}/scenario.yaml`);
  return inFolders.find((path) => from.readFile(pathBeside(file, path)) !== undefined) ?? written;
}

function readBase(
  document: YamlDocument,
  value: unknown,
  { chain, from, problems }: Reading,
): YamlDocument | undefined {
  const refuse = (message: string): undefined => {
    addProblem({ document, at: [] }, EXTENDS, { message, value }, problems);
  };
  if (typeof value !== "string" || value === "" || value === "-")
    return refuse("expected the path of one scenario file, relative to this file");
  const file = pathBeside(document.file, value);
  const files = chain.map((one) => pathBeside("", one.file));
  if (files.includes(file))
    return refuse(`expected a file that does not form a cycle (${[...files, file].join(" extends ")})`);
  if (chain.length === FILES_MAX)
    return refuse(`expected a chain of at most ${FILES_MAX} files, without a cycle`);
  if (from.readFile(file) === undefined) return refuse("expected a scenario file that can be read");
  const base = readOnlyDocument(file, "scenario", from, problems);
  if (base === undefined) return undefined;
  if (valueAt(base.data, ["kind"]) !== "Scenario") return refuse("expected a file of kind Scenario");
  chain.push(base);
  return checkShape(baseHeader, base.data, { document: base, at: [] }, problems) && base;
}

/** The `spec` of a base is validated after the merge. */
const baseHeader = scenarioSchema.extend({ spec: z.looseObject({}) });

/** An empty `extends` is an error only if the scenario is incomplete without a base. */
function extendsAnother({ data }: YamlDocument): boolean {
  const { extends: base, horizon } = mappingAt(data, "spec");
  return base !== undefined && (base !== null || horizon === undefined);
}
