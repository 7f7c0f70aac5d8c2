/**
 * Takes fixes back by their record in `spec.assumptions`, which a downloaded study has too. Each value that is still as a fix
 * left it gets the one that it had before, and the latest fixes go first. What the user has changed since stays.
 *
 * For example, a fix has given `web` 2 replicas instead of 1, and centre a 3 nodes instead of 2. The user has then entered 5
 * nodes. Afterwards `web` has 1 replica, and the centre still has 5 nodes.
 */
import {
  isDeepEqual,
  isMapping,
  listAt,
  mappingAt,
  valueAt,
  withValue,
} from "../../../base/units/plain-data.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { withoutOldLoadComments } from "../../../remedies/patch/same-work.ts";
import { inventedPaths, matchingPaths } from "../../../scenario/assumptions.ts";
import { manifestsIn } from "../../../scenario/proposals.ts";
import type { ProposedValue, ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import { pathAsWritten } from "../../../scenario/spellings.ts";
import { scenariosFollowing } from "../values/consequences.ts";
import { ScenarioText } from "../values/scenario-text.ts";
import { withObject } from "./documents.ts";
import type { TakeBack } from "./messages.ts";

export function withoutFixes({ path, files, generated }: TakeBack): readonly TextFile[] {
  const bases = new ScenarioText({ id: "", path, files }).parsed().scenario?.document.baseFiles ?? [];
  return [path, ...bases].reduce(
    (current, file) => withoutFixesOf(new ScenarioText({ id: "", path: file, files: current }), generated),
    files,
  );
}

function withoutFixesOf(scenario: ScenarioText, generated: TakeBack["generated"]): readonly TextFile[] {
  const { folder } = scenario;
  const entries = scenario.written.assumptions ?? [];
  if (!entries.some(({ proposed }) => proposed) || scenario.parsed().scenario === undefined)
    return folder.files;
  let { files } = folder;
  // A record names the fields as the valid scenario has them, and the file may spell them otherwise.
  let [spec, written] = [scenario.spec(), scenario.written];
  const unknown = new Set<ProposedValue>();
  for (const record of entries.flatMap(({ proposed = [] }) => proposed).toReversed()) {
    const { object } = record;
    const data = object === undefined ? spec : manifestsIn(files).get(object);
    const path =
      data && matchingPaths(data, record.field).find((at) => isDeepEqual(valueAt(data, at), record.value));
    if (path === undefined) continue;
    const former = formerOf(record) ?? generatedValue(record, { generated, file: folder.path, spec, path });
    if (former === undefined) unknown.add(record);
    else if (object !== undefined)
      files = withObject(files, object, (manifest) => restoredObject(manifest, path, former));
    else {
      written = restored(written, pathAsWritten(written, path), former) as ScenarioSpec;
      spec = restored(spec, path, former) as ScenarioSpec;
    }
  }
  const assumptions = entries.flatMap((entry) => {
    const proposed = entry.proposed?.filter((record) => unknown.has(record));
    if (proposed === undefined) return entry;
    return proposed.length === 0 ? [] : { ...entry, proposed };
  });
  // In a file that extends another, an empty list would remove the inherited assumptions.
  const { assumptions: _, ...others } = written;
  const after = new ScenarioText({ ...folder, files }).withSpec(
    assumptions.length > 0 ? { ...others, assumptions } : others,
  ).folder;
  const following = scenariosFollowing(folder, after);
  return after.files.map((file) =>
    file.path === folder.path
      ? { ...file, text: withoutOldLoadComments(file.text) }
      : (following.find(({ path }) => path === file.path) ?? file),
  );
}

/** What a field had before a fix. `value` is undefined if the fix has added it. */
interface Former {
  readonly value: unknown;
}

function formerOf({ field, was, added }: ProposedValue): Former | undefined {
  return was !== undefined || added === true || field.endsWith("[]") ? { value: was } : undefined;
}

interface Origin extends Pick<TakeBack, "generated"> {
  /** The scenario. */
  readonly file: string;
  readonly spec: ScenarioSpec;
  /** Where the value is now. */
  readonly path: YamlPath;
}

/**
 * A record need not say what the field had. The table then does so for a manifest. A value of the scenario may have been the
 * user's, so only one that is still listed as a placeholder is known.
 */
function generatedValue(
  { object, field }: ProposedValue,
  { generated, file, spec, path }: Origin,
): Former | undefined {
  if (generated === undefined) return undefined;
  const data =
    object === undefined
      ? new ScenarioText({ id: "", path: file, files: generated }).written
      : manifestsIn(generated).get(object);
  const [place] = data === undefined ? [] : matchingPaths(data, field);
  const value = place && valueAt(data, place);
  if (object !== undefined || value === undefined) return { value };
  const before = withValue(spec, path, value) as ScenarioSpec;
  const placeholders = (spec.assumptions ?? []).flatMap((entry) => inventedPaths(before, entry));
  return placeholders.some((other) => isDeepEqual(other, path)) ? { value } : undefined;
}

/** An object of which only the name is left was added by the fix. */
function restoredObject(manifest: unknown, path: YamlPath, former: Former): unknown {
  const after = restored(manifest, path, former);
  return path[0] === "spec" && valueAt(after, ["spec"]) === undefined ? undefined : after;
}

/** The mappings and lists that only held an added value go with it. */
function restored(data: unknown, path: YamlPath, { value }: Former): unknown {
  if (value !== undefined) return withValue(data, path, value);
  const [parent, last] = [path.slice(0, -1), path.at(-1)];
  const rest = isMapping(valueAt(data, parent))
    ? Object.fromEntries(Object.entries(mappingAt(data, ...parent)).filter(([key]) => key !== last))
    : listAt(data, ...parent).filter((_, index) => index !== last);
  const isEmptied = Object.keys(rest).length === 0 && parent.length > 0;
  return isEmptied ? restored(data, parent, { value }) : withValue(data, parent, rest);
}
