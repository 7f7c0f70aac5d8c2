/** Turns the edits that a search has simulated into a scenario, and into a patch for the user's own files. */
import type { EditedFiles } from "../fixes/files.ts";
import type { DescribedEdit, Solution } from "../improvements/types.ts";
import { type Change, changesOf } from "./changes.ts";
import { type FixedScenario, fixedScenario } from "./fixed-scenario.ts";
import { patchOf, type Refusal, type SourcePatch } from "./patch.ts";
import { withLoadComments, withSameWork } from "./same-work.ts";
import type { Patch } from "./unified-diff.ts";

export interface FixFiles extends FixedScenario, FixPatch {}

export interface FixPatch extends Omit<Patch, "text"> {
  /** A unified diff for `git apply`. It is "" if no edit could be traced to a line. */
  readonly patch: string;
  /** Set if `busy` had to become `cpu`. */
  readonly restatesLoad: boolean;
  /** What the patch leaves out. Unless this is empty, the patch alone is not the whole fix. */
  readonly described: readonly DescribedEdit[];
}

/** Writes nothing. `patched` lacks the work by hand. Throws `BadInput` if the edited scenario is invalid. */
export function fixFiles(files: EditedFiles, patched = files, sources?: SourcePatch): FixFiles {
  return { ...fixedScenario(files), ...fixPatch(patched, sources) };
}

export function fixPatch(files: EditedFiles, sources?: SourcePatch): FixPatch {
  const { original } = files;
  const adjusted = withSameWork(files);
  const changes = changesOf(adjusted.with(sources?.scenarioEdits ?? []));
  const restatesLoad = adjusted !== files;
  const write: WritePatch = (some) =>
    patchOf(original, some, sources, restatesLoad ? withLoadComments : undefined);
  const whole = write(changes);
  const { patch, described } =
    "reason" in whole ? partialPatch(original, changes, write) : { patch: whole, described: [] };
  const { text, ...form } = patch;
  return { patch: text, ...form, restatesLoad, described };
}

/** Returns what a result says about its patch. */
export function patchFields({
  patch,
  lacksContext,
  directory,
  described,
}: FixPatch): Pick<Solution, "patch" | "byHand"> {
  return {
    ...(patch !== "" && { patch: { lacksContext, ...(directory && { directory }) } }),
    byHand: described,
  };
}

type WritePatch = (changes: readonly Change[]) => Patch | Refusal;

function partialPatch(original: EditedFiles, changes: readonly Change[], write: WritePatch) {
  const ofSources = write([]);
  let patch: Patch = "reason" in ofSources ? { text: "", lacksContext: false } : ofSources;
  const traced: Change[] = [];
  const described: DescribedEdit[] = [];
  for (const change of changes) {
    const attempt = write([...traced, change]);
    if ("reason" in attempt)
      described.push(
        ...original
          .with([change.edit])
          .fieldEdits()
          .map((edit) => ({ ...edit, ...attempt })),
      );
    else {
      patch = attempt;
      traced.push(change);
    }
  }
  return { patch, described };
}
