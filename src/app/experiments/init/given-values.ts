/**
 * Turns the values that a chart got from `--set` or from seatrial.yaml into the field `set` of a scenario.
 *
 * A scenario is committed and shared, so a value that looks like a credential is replaced. No rule recognises every credential,
 * so the user is also told which other texts were written. For example, `--set replicaCount=3,db.password=x,db.host=pg` writes
 * the first value, replaces the second, and names the third.
 */
import { isMapping, mappingAt, withValue } from "../../../base/units/plain-data.ts";
import { listText } from "../../../base/words.ts";
import { BadInput, type Warn } from "../../../experiments/input/bad-input.ts";
import { formatPath } from "../../../kube/read/field.ts";
import type { FileSource } from "../../../kube/read/file-source.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { mergePatch, parseValues, textAt } from "../../../repository/deployers/context.ts";
import { valuesFilesIn } from "../../../repository/discovery/chart-roots.ts";
import { entriesBelow, isScalar } from "../../../repository/fixes/data.ts";
import { mayDecideFindings, PLACEHOLDER } from "../../../repository/render/placeholders.ts";
import { assignmentsIn, withSetValues } from "../../../repository/set-values.ts";
import type { ChartSource } from "../../../repository/types.ts";

const REPLACEMENT = "credential-left-out-by-seatrial";
const CREDENTIAL_NAME = /(?:password|passwd|passphrase|pass|pwd|secret|token|credentials?|key)$/i;
const CREDENTIAL_SECTION = /^(?:secrets?|credentials|passwords|tokens)$/i;
/** Values with these names refer to a Secret, and hold no credential themselves. */
const REFERENCE = /^existing|(?:name|ref)$/i;
const USER_OF_URL = /(?<=:\/\/[^\s/:@]*:)\S+(?=@)/g;
/** Helm reads the numbers of a values file as floating point, and prints those of this size or more with an exponent. */
const EXPONENT_MIN = 1e6;

/** `placeholders` stand in for the values that the chart requires and the user has not given. Throws {@link BadInput}. */
export function valuesToWrite(
  source: ChartSource,
  placeholders: Mapping,
  from: FileSource,
  warn: Warn,
): Mapping {
  const files = valuesFilesIn(source)
    .map((file) => parseValues(from.readFile(file) ?? "") ?? {})
    .reduce(mergePatch, {});
  let values: unknown = {};
  const assignedPaths = new Set<string>();
  for (const layer of source.values) {
    if (layer.type === "file") continue;
    if (layer.type === "inline" && layer.writtenIn === undefined)
      throw new BadInput(["--values: expected a file to which the scenario can refer, got a pipe"]);
    values = layer.type === "inline" ? layer.data : withSetValues(values, layer.assignment, files);
    if (layer.type !== "inline")
      for (const { path } of entriesBelow(values)) assignedPaths.add(formatPath(path));
  }
  const replaced: string[] = [];
  const texts: string[] = [];
  for (const { path, value } of entriesBelow(values)) {
    if (!isScalar(value) || value === PLACEHOLDER) continue;
    const name = formatPath(path);
    const safe = withoutCredential(value, path, values);
    const isAssigned = assignedPaths.has(name);
    if (safe !== value) replaced.push(name);
    else if (isAssigned && typeof value === "string" && value !== "") texts.push(name);
    const isLarge = isAssigned && typeof safe === "number" && Math.abs(safe) >= EXPONENT_MIN;
    values = withValue(values, path, isLarge ? String(safe) : safe);
  }
  if (replaced.length > 0)
    warn(
      `warning: the scenario has other text in place of what looks like a credential: ${listText(replaced, replaced.length)}`,
    );
  if (texts.length > 0)
    warn(
      `warning: the scenario has the text of --set ${listText(texts, texts.length)}; keep credentials in a values file`,
    );
  const required = entriesBelow(placeholders).filter(({ value }) => !isMapping(value));
  return mappingAt(required.reduce((all, { path, value }) => withValue(all, path, value), values));
}

/** Returns the arguments of `--set` for a command that is printed. It gives the same scenario, which has no credentials either. */
export function withoutCredentials(set: readonly string[]): string[] {
  const values = set.reduce<unknown>((data, argument) => withSetValues(data, argument), {});
  const safeAssignment = ({ text, key }: { text: string; key: string }): string => {
    const leaves = entriesBelow(withSetValues({}, text)).filter(
      ({ value }) => isScalar(value) && value !== null,
    );
    const safe = leaves.map(({ path, value }) => withoutCredential(value, path, values));
    if (leaves.every(({ value }, index) => value === safe[index])) return text;
    const items = safe.map((value) => String(value).replace(/[\\,{}]/g, "\\$&")).join(",");
    return text.startsWith(`${key}={`) ? `${key}={${items}}` : `${key}=${items}`;
  };
  return set.map((argument) => assignmentsIn(argument).map(safeAssignment).join(","));
}

function withoutCredential(value: unknown, path: YamlPath, values: unknown): unknown {
  if (typeof value === "boolean" || value === "") return value;
  const keys = path.filter((step) => typeof step === "string");
  const key = keys.at(-1) ?? "";
  // A variable of a container has its name beside its value.
  const name = (key === "value" && textAt(values, ...path.slice(0, -1), "name")) || key;
  const isCredential =
    (CREDENTIAL_NAME.test(name) || keys.some((step) => CREDENTIAL_SECTION.test(step))) &&
    !REFERENCE.test(name) &&
    !mayDecideFindings(keys);
  if (isCredential) return REPLACEMENT;
  // The rest of a URL shows which Service the pods call.
  return typeof value === "string" ? value.replace(USER_OF_URL, REPLACEMENT) : value;
}
