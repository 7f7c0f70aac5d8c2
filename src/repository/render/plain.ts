/** Renders the sources that need no program: manifests, and kustomizations that only list them. */
import type { Omission } from "../../base/problem.ts";
import { textAt, valueAt } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { omittedPath } from "../../kube/read/omissions.ts";
import { recorded, withTexts } from "../../kube/read/texts.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import type { Render, Source } from "../types.ts";
import { inNamespace, objectsOf, readPlainFile } from "./documents.ts";
import { missingPath, missingProgram, type Output, renderedBy } from "./failure.ts";
import {
  includedKustomization,
  type Kustomization,
  localResources,
  pathIn,
  topKustomization,
} from "./kustomization.ts";

/** `missing` words why a program cannot be used. */
export function plainRenderer(from: FileSource, missing = missingProgram): Render {
  return (source, edited = new Map()) => {
    const texts = [...edited].map(([path, text]) => ({ path, text }));
    const files = recorded(texts.length === 0 ? from : withTexts(from, "", texts));
    return renderedBy(() => renderPlain(source, files.from, missing), files.read);
  };
}

export function renderPlain(source: Source, from: FileSource, missing = missingProgram): Output {
  const gaps: Omission[] = [];
  switch (source.kind) {
    case "chart":
      throw missing("helm", "a chart");
    case "manifests":
      return { documents: source.files.flatMap((file) => readPlainFile(file, from, gaps)), gaps };
    case "kustomization": {
      let isPartial = false;
      const noted: typeof missing = (program, what) => {
        isPartial = true;
        return missing(program, what);
      };
      const documents = resourcesOf(topKustomization(source, from, gaps), [], from, gaps, noted);
      return { documents, gaps, ...(isPartial ? { missingProgram: "kustomize" } : {}) };
    }
  }
}

const FOLLOWED = /^(?:apiVersion|kind|metadata|resources|bases|namespace|sortOptions|buildMetadata)$/;
/** These fields change neither the pods nor their placement. */
const HARMLESS = /^(?:images|commonAnnotations|configMapGenerator|secretGenerator|generatorOptions)$/;
/** If these fields apply to all objects alike, the findings differ only in their names. */
const RENAMING = /^(?:namePrefix|nameSuffix|commonLabels|labels)$/;

function resourcesOf(
  kustomization: Kustomization,
  parents: readonly Kustomization[],
  from: FileSource,
  gaps: Omission[],
  missing: typeof missingProgram,
): YamlDocument[] {
  const { file, fields } = kustomization;
  const skipped = Object.keys(fields).filter(
    (key) => !FOLLOWED.test(key) && [fields[key] ?? []].flat().length,
  );
  const hasAllObjects = parents.every((parent) => localResources(parent, []).length === 1);
  const needed = skipped.filter((key) => !HARMLESS.test(key) && !(hasAllObjects && RENAMING.test(key)));
  if (needed.length > 0) throw missing("kustomize", `${file} has ${listText(needed)}, so it`);
  const chain = [...parents, kustomization];
  const documents = localResources(kustomization, gaps).flatMap((entry) => {
    const path = pathIn(kustomization, entry);
    if (from.list(path) !== undefined)
      return resourcesOf(includedKustomization(path, chain, from), chain, from, gaps, missing);
    if (from.readFile(path) === undefined) throw missingPath(path, file);
    return readPlainFile(path, from, gaps).flatMap(objectsOf).filter(isInOutput);
  });
  if (skipped.length > 0) {
    const { message } = missing("kustomize", `it is read without ${listText(skipped)}: that`);
    const affectsVerdict = skipped.some((key) => /labels$/i.test(key)) && documents.some(lacksSelector);
    gaps.push({ ...omittedPath(file, message), affectsVerdict });
  }
  const namespace = textAt(fields, "namespace");
  return namespace === "" ? documents : documents.map((document) => inNamespace(document, namespace));
}

/** kustomize drops the objects that are only input for its transformers. */
function isInOutput({ data }: YamlDocument): boolean {
  const value = valueAt(data, ["metadata", "annotations", "config.kubernetes.io/local-config"]);
  return String(value ?? false) === "false";
}

/** Such an object gets its selector from the labels of the kustomization. */
function lacksSelector({ data }: YamlDocument): boolean {
  const isService = textAt(data, "kind") === "Service" && textAt(data, "spec", "type") !== "ExternalName";
  return isService && Object.keys(valueAt(data, ["spec", "selector"]) ?? {}).length === 0;
}
