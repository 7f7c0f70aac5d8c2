/**
 * Decides what a patch may show of a values file, a kustomization or a deployer. Any of their values may be a credential, and no
 * schema says which. A value is shown only if it is too short to be one, or if each of its words is simulated, and so is in every
 * reduced copy anyway. Its name must not be that of a credential either.
 *
 * For example, `pullPolicy: IfNotPresent` and `replicaCount: 2` are shown. `dsn: postgres://app:s3cret@db` is not, and neither is
 * `password: web`, although a Deployment has that name.
 */

import { textAt } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { Problems } from "../../kube/read/problems.ts";
import { reducedManifest } from "../../kube/read/reduce/reduce.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { lineAndColumn, splitDocuments } from "../../kube/read/yaml-parts.ts";
import { readManifestYaml } from "../../kube/read/yaml-reader.ts";
import { scalarSpans } from "../../kube/read/yaml-spans.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { type PrivateLines, privateComments, privateLines, wordsOf } from "./credentials.ts";

/** It does not match the `key` of a toleration or a selector, `topologyKey` or `matchLabelKeys`. */
const CREDENTIAL_NAME = /auth|credential|pass|pwd|secret|token|(?<!^|topology|matchLabel)key/i;
const SWITCH = /^(?:true|false|null|~)$/;
/** A switch, a small number, a quantity, or the syntax of YAML and of a kustomize patch. */
const HARMLESS_WORD =
  /^(?:true|false|null|~|\d{1,3}(?:%|[smh]|[KMG]i)?|[|>][-+]?|-|add|remove|replace|test)$/;
/** These fields of a kustomization name its parts. */
const STRUCTURE =
  /^(?:apiVersion|kind|namespace|name(?:Prefix|Suffix)|resources|bases|components|transformers|replicas)$/;
/** A comment of an inline patch is judged like any other, and the path of a JSON patch only names fields. */
const PATCH_SYNTAX = /^\s*(?:#|path: \/[\w/~.-]+\s*$)/;
/** The start of a line of YAML inside a string, as in an inline patch. */
const INNER_KEY = /^[\s-]*([\w$./-]+):(?:\s|$)/;

/** Returns the words of the objects that are simulated, or that only name an item of a list, such as a variable. */
export function publicWordsOf(objects: readonly Mapping[]): string[] {
  const namesIn = (value: unknown): unknown[] => {
    if (typeof value !== "object" || value === null) return [];
    const names = Array.isArray(value) ? value.map((item) => textAt(item, "name")) : [];
    return [...names, ...Object.values(value).flatMap(namesIn)];
  };
  return objects.flatMap((object) => wordsOf([reducedManifest(object, KNOWN_PRODUCTS), namesIn(object)]));
}

/** Returns a function of a file's text. */
export function privateSourceLines(publicWords: ReadonlySet<string>): (text: string) => PrivateLines {
  const isPublic = (word: string): boolean => HARMLESS_WORD.test(word) || publicWords.has(word);
  return (file) => {
    const text = file.replace(/^\uFEFF/, "");
    const { asContext, ifChanged } = privateComments(text);
    const inManifest = privateLines(text, new Set());
    for (const part of splitDocuments(text)) {
      const data = readManifestYaml(part.text, "", new Problems())[0]?.data;
      const kind = textAt(data, "kind");
      const isManifest = textAt(data, "metadata", "name") !== "" && kind !== "";
      for (const { path, start, end } of scalarSpans(part.text)) {
        const first = part.firstLine + lineAndColumn(part.text, start).line;
        const lines = part.text.slice(start, end).trimEnd().split("\n");
        for (const [index, line] of lines.entries()) {
          const key = lines.length > 1 ? INNER_KEY.exec(line) : null;
          const words = wordsOf(line.slice(key?.[0].length));
          const isShown =
            (isManifest && !inManifest.asContext.has(first + index)) ||
            (kind === "Scenario" && !path.includes("set") && !path.includes("objects")) ||
            words.every((word) => SWITCH.test(word)) ||
            (path.at(-1) === "patch" && PATCH_SYNTAX.test(line)) ||
            (isStructure(path, words) && !isManifest) ||
            (kind !== "Secret" && !hasCredentialName([...path, key?.[1] ?? ""]) && words.every(isPublic));
          if (isShown) continue;
          asContext.add(first + index);
          ifChanged.add(first + index);
        }
      }
    }
    return { asContext, ifChanged };
  };
}

/** The URL of a remote base can have a token, and has several words. */
function isStructure([field]: YamlPath, words: readonly string[]): boolean {
  return STRUCTURE.test(String(field)) && words.length === 1 && !/[@?=]/.test(words.join());
}

/** A chart can have a workload such as `auth`, so only the value's own name and that of its parent count. */
function hasCredentialName(path: YamlPath): boolean {
  const [name = "", parent = ""] = path.filter((step) => typeof step === "string" && step !== "").reverse();
  return CREDENTIAL_NAME.test(String(name)) || /credential|password|secret/i.test(String(parent));
}
