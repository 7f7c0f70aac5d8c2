/**
 * `busy` refers to the replicas that a file has. The search keeps the total work of the original, but a patched file
 * would make nine pods as busy as its six were. The patch therefore gives such a workload its CPU time per request.
 */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { decodeText, encodeLike } from "../../base/units/text.ts";
import { withFields } from "../../experiments/input/derived-scenario.ts";
import { readFullYaml, YamlLocator } from "../../kube/read/yaml.ts";
import { entriesFor, hasBusy, specificity } from "../../scenario/busy/calibration.ts";
import { compile, withExplicitLoad } from "../../scenario/compile/compile.ts";
import type { ScenarioFile } from "../../scenario/scenario.ts";
import type { RequestCostInput } from "../../scenario/schema/load.ts";
import type { EditedFiles } from "../fixes/files.ts";
import type { EditedFile } from "../manifests/in-place.ts";
import { itemsAt } from "../workloads/remedy.ts";
import { withEditedManifests } from "./fixed-scenario.ts";

const LOAD = ["spec", "workload", "load"];
const COMMENT = "# cpu replaces busy, so that the new replicas share the same total work";

/** Adds the edits of `workload.load` with which the files have the simulated work when they are read again. */
export function withSameWork(files: EditedFiles): EditedFiles {
  const { parsed, from } = files.edited();
  if (!hasBusy(parsed.scenario.spec)) return files;
  const simulated = { ...parsed, scenario: withEditedManifests(files, "editedAndLater") };
  const explicit = (one: ScenarioFile) => withExplicitLoad(one, from).spec.workload?.load ?? [];
  const reread = (load: RequestCostInput[]): ScenarioFile => ({
    ...simulated,
    scenario: withFields(simulated.scenario, { workload: { load } }),
    written: undefined,
  });
  const entries = parsed.scenario.spec.workload?.load ?? [];
  const [wanted, unadjusted] = [explicit(simulated), explicit(reread(entries))];
  const adjusted = wanted.filter((entry) => !unadjusted.some((other) => isDeepEqual(entry, other)));
  if (adjusted.length === 0) return files;
  // The order of the entries can decide which of them applies.
  const modelOf = (load: RequestCostInput[]) => {
    const { costs, memory, background } = compile(reread(load), from).compiled?.model.load ?? {};
    return [costs, memory, background].map((byWorkload) => Object.fromEntries<unknown>(byWorkload ?? []));
  };
  const isEnough = isDeepEqual(modelOf(withEntries(entries, entries, adjusted)), modelOf(wanted));
  // Validation completes the references, so the untouched entries are taken as they are written.
  const written = itemsAt(files.field(["workload", "load"]), []);
  return files.with(
    files.set(["workload"], { load: isEnough ? withEntries(written, entries, adjusted) : wanted }),
  );
}

/** Explains each entry that has got its CPU time. `file` is the scenario with the edits of {@link withSameWork}. */
export function withLoadComments(file: EditedFile): EditedFile {
  const text = decodeText(file.bytes);
  // JSON has no comments.
  if (/^\s*\{/.test(text)) return file;
  const { data } = readFullYaml(text);
  const earlier = itemsAt(readFullYaml(decodeText(file.original)).data, LOAD);
  const locator = new YamlLocator(text);
  const starts = itemsAt(data, LOAD).flatMap(({ of, cpu }, index) =>
    cpu === undefined || earlier.some((entry) => entry.cpu !== undefined && isDeepEqual(entry.of, of))
      ? []
      : text.lastIndexOf("\n", locator.offsetOf([...LOAD, index])) + 1,
  );
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  const commented = [...new Set(starts)].reduceRight((result, start) => {
    const indentation = " ".repeat(text.slice(start).search(/[^ ]/));
    return result.slice(0, start) + indentation + COMMENT + newline + result.slice(start);
  }, text);
  // A line of a flow collection can begin inside a quoted text.
  if (!isDeepEqual(readFullYaml(commented).data, data)) return file;
  return { ...file, bytes: encodeLike(file.original, commented) };
}

/** Removes those comments if no entry has its CPU time any more. */
export function withoutOldLoadComments(text: string): string {
  if (itemsAt(readFullYaml(text).data, LOAD).some(({ cpu }) => cpu !== undefined)) return text;
  return text
    .split("\n")
    .filter((line) => line.trim() !== COMMENT)
    .join("\n");
}

/** An adjusted entry replaces the one that names its workload. An entry for several workloads stays for the others. */
function withEntries(
  written: readonly RequestCostInput[],
  entries: readonly RequestCostInput[],
  adjusted: readonly RequestCostInput[],
): RequestCostInput[] {
  const load = [...written];
  for (const entry of adjusted) {
    const { busy } = entriesFor(String(entry.of), entries);
    if (busy === undefined || specificity(busy.entry) < specificity(entry)) load.push(entry);
    else load[busy.index] = { ...entry, of: written[busy.index]?.of };
  }
  return load;
}
