/** What may be quoted from an error of kustomize. The phrases are from runs of kustomize v5.8. */
import { anyOf, errorIn, quoteError } from "./messages.ts";

const STAGED_PATH = "(?:\\.\\./)*staged-\\d+(?:/staged-\\d+)*";
/** Such as `Deployment.v1.apps/web.[noNs]`. */
const OBJECT_ID =
  "(?:[A-Z]\\w+|\\[noKind\\])\\.(?:v\\d\\w*|\\[noVer\\])\\.[\\w.[\\]-]+/[\\w.[\\]-]+(?:\\]|\\w)";
const FIELD_PATH = "[\"'`]?[\\w./~*-]+[\"'`]?";

const WORDING = [
  anyOf(`['"]?(?:${STAGED_PATH}|${OBJECT_ID})['"]?`, `\\[${STAGED_PATH}\\]`),
  anyOf(
    "accumulating resources from|in File",
    "missing (?:metadata\\.name|kind|Resource metadata)",
    "may not add resource with an already registered id",
    "namespace transformation produces ID conflict|cycle detected",
    "invalid Kustomization|kustomization\\.yaml is empty|Failed to read kustomization file under",
    "apiVersion for \\w+ should be kustomize\\.config\\.k8s\\.io/\\w+|kind should be Kustomization or Component",
    "expected kind (?:!= )?'Component' for path|but got 'Kustomization'",
    "must build at directory|file is not directory",
  ),
  anyOf(
    "merging from generator(?:: (?:ConfigMap|Secret) [a-z0-9.-]+)?",
    "does not exist; cannot merge or replace|exists;|behavior must be merge or replace",
    "loading KV pairs|invalid literal source|expected key=value|(?:(?:configmap|secret) [a-z0-9.-]+ )?illegally repeats the key",
    "env source files|invalid utf8 bytes|is not a valid key name",
  ),
  anyOf(
    "trouble configuring builtin \\w+|unable to parse SM or JSON patch|must specify a target for JSON patch",
    "no resource matches strategic merge patch|(?:no|multiple) matches for Id|failed to find unique target for patch",
    "(?:add|remove|replace|move|copy) operation does not apply",
    `doc is missing (?:from |destination )?(?:path|key): ${FIELD_PATH}`,
    `error in (?:add|remove|replace|move|copy) for path: ${FIELD_PATH}`,
    `testing value ${FIELD_PATH} failed`,
    "Unable to (?:remove nonexistent key|access invalid index)|missing value|Unexpected kind",
    "unknown patch strategy|unable to find patch target|unable to parse requirement",
    `considering field ${FIELD_PATH} of object`,
    "wrong node kind: expected \\w+Node but got \\w+Node",
    "resource with name [a-z0-9.-]+ does not match a config with the following GVK",
  ),
  anyOf(
    "nothing selected by|multiple matches for selector",
    `fieldPath ${FIELD_PATH} is missing for replacement source`,
    `unable to find (?:or create )?field ${FIELD_PATH} in replacement target`,
    "options\\.index \\d+ is out of bounds for value|delimiter option can only be used with scalar nodes",
    "replacements must specify a source and at least one target",
    "cannot be mapped to a field in the set of known resources",
  ),
];

export function kustomizeMessage(printed: string): string {
  const error = errorIn(printed)
    .replace(/\\+"/g, '"')
    // These repeat whole documents, in which a phrase could occur by chance.
    .replace(/ with config: `.*?\n`/s, "")
    .replace(/(?:\[patch: |node contents:|in object \{).*/s, "…")
    // Go prints a pointer and the ID of an object as structs.
    .replace(/ &\{0x[^}]*\}/g, "")
    .replace(/id resid\.ResId\{.*?Kind:"(\w*)".*?Name:"([^"]*)".*?\}/g, "$1 $2")
    // Each level of kustomizations adds to the front, and the cause comes last.
    .replace(/^.*(?:recursed accumulation of path '[^']*'|accumulating (?:resources|components)): /s, "")
    .replace(/^accumulation err='|^accumulateDirectory: "|MalformedYAMLError: |json: /g, "")
    .replace(/(?<=^[^"]*)"+\s*$/, "");
  return quoteError(error, WORDING);
}
