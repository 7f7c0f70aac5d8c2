/**
 * Writes the fixes of a scenario into its charts and overlays, with the writer of `seatrial check --fix`.
 *
 * A search edits rendered objects, but its patch must edit values and overlays, and these can render something else:
 * another form, a further object, or nothing. A result that was simulated on other objects would be a false promise.
 *
 * Before a candidate is simulated, its changes are traced to the sources (trace.ts), written in memory and rendered
 * again (placement.ts). Where the result differs, the change is revised (remedies/fixes/revisions.ts), and the candidate is written
 * again, until it is exactly what its sources render. A change that cannot be written becomes work by hand, which the search
 * tries last.
 *
 * For example, a candidate has a second replica and a preferred spread, and the chart is that of `helm create`. The first round
 * finds `replicaCount`, and no value for the spread, but `affinity`. The spread is revised to a podAntiAffinity. The second round
 * renders exactly that, so the candidate is simulated with it.
 */
import { present } from "../../base/assert.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import type { EditedFiles } from "../../remedies/fixes/files.ts";
import type { Change } from "../../remedies/fixes/fix.ts";
import type { Revision } from "../../remedies/fixes/revisions.ts";
import type { Edit } from "../../remedies/manifests/edits.ts";
import type { SourcePatch } from "../../remedies/patch/patch.ts";
import { outcomesOf } from "./added-budgets.ts";
import { type Wish, type WriteAttempt, writesOf } from "./placement.ts";
import { type EditableSource, editableSources } from "./scenario-files.ts";
import { editsOverlap, type Share, sharesOf } from "./scenario-shares.ts";

/** A revision can change what the later fixes propose. After this many rounds, a change that is still revised is work by hand. */
const ROUNDS_MAX = 4;

interface Written {
  readonly revisions: ReadonlyMap<Change, Revision>;
  /** It is set if the sources render exactly the changes as they are. */
  readonly patch?: SourcePatch;
}

/** Returns the candidate as its sources render it. It is the candidate itself if that edits no chart or overlay. */
export async function asRendered(proposed: ChangeSet): Promise<ChangeSet> {
  if (proposed.files.opened.from.renderings === undefined) return proposed;
  let candidate = proposed;
  for (let round = 1; ; round++) {
    const { revisions, patch } = await write(candidate.withoutWorkByHand(), round >= ROUNDS_MAX);
    candidate = candidate.revised(revisions);
    if (patch !== undefined) return candidate;
  }
}

/** Returns the edits of the sources for a result of {@link asRendered} without work by hand. They are rendered once more. */
export async function sourcePatchOf(patched: ChangeSet): Promise<SourcePatch | undefined> {
  if (patched.files.opened.from.renderings === undefined) return undefined;
  return present((await write(patched, false)).patch, "the sources render the changes that were simulated");
}

async function write(changes: ChangeSet, isLastRound: boolean): Promise<Written> {
  const sources = editableSources(changes.files);
  const shares = sources.all.flatMap((source) => sharesOf(changes, source));
  const { accepted, obstacles, shareOf } = await sources.place(shares);
  const outcomes = outcomesOf(accepted);
  const revisions = new Map<Change, Revision>();
  for (const [change, parts] of Map.groupBy(shares, (share) => share.change)) {
    const isPart = (wish: Wish): boolean => shareOf(wish).change === change;
    const [, obstacle] = [...obstacles].find(([wish]) => isPart(wish)) ?? [];
    const rendered = outcomes.filter(({ wish }) => isPart(wish));
    revisions.set(
      change,
      obstacle === undefined ? revisionOf(change, parts, rendered, accepted, shareOf) : { obstacle },
    );
  }
  if (obstacles.size > 0) return { revisions };
  const inexact = sources.all.filter((source) => {
    const edits = outcomes.flatMap(({ wish, simulated }) =>
      shareOf(wish).source === source ? simulated.edits : [],
    );
    return !hasSameObjects(changes.files, source, edits);
  });
  if (inexact.length === 0)
    return { revisions, patch: sources.patchOf(writesOf(accepted), changes.files.edits) };
  if (!isLastRound) return { revisions };
  const latest = present(
    shares.findLast(({ source }) => inexact.includes(source)),
    "an edited source has a change",
  );
  const obstacle = `No values give this together with the other changes. Change ${latest.document.file}.`;
  return { revisions: new Map([[latest.change, { obstacle }]]) };
}

function revisionOf(
  change: Change,
  parts: readonly Share[],
  outcomes: ReturnType<typeof outcomesOf>,
  accepted: readonly WriteAttempt[],
  shareOf: (wish: Wish) => Share,
): Revision {
  const budgets = outcomes.flatMap(({ wish, simulated }) =>
    simulated.edits.slice(wish.simulated.edits.length),
  );
  const routes = accepted.flatMap(({ route, wishes }) =>
    wishes.some((wish) => parts.includes(shareOf(wish))) ? route : [],
  );
  const files = routes.flatMap(({ writes }) => writes.map(({ file }) => file));
  const common = {
    budgets: [...new Map(budgets.map((edit) => [edit.object, edit])).values()],
    place: routes[0]?.places[0],
    sourceFiles: routes.flatMap(({ places }) => places.map(({ file }) => file)),
    isInSet: parts.some(({ source }) => files.includes(source.setFile)),
  };
  const reformed = outcomes.flatMap(({ wish }) =>
    isDeepEqual(wish.simulated.edits, wish.change.edits) ? [] : wish,
  );
  // Several clusters can have the same object, and one edit serves them all.
  const wishes = [...new Map(reformed.map((wish) => [shareOf(wish).object, wish])).values()];
  const [first] = wishes;
  if (first === undefined) return common;
  const isKept = (edit: Edit): boolean =>
    !change.revised?.sideEffects.includes(edit) &&
    !wishes.some((wish) => wish.change.edits.some((replaced) => editsOverlap(edit, replaced)));
  const { summary, caveat } = first.simulated;
  const form = {
    summary,
    edits: [...change.edits.filter(isKept), ...wishes.flatMap(({ simulated }) => simulated.edits)],
    caveats: caveat === undefined ? change.caveats : [...change.caveats, caveat],
  };
  return { ...common, form };
}

/** Whether `rendered` gives the objects of the source the same content as the edits that are simulated. */
function hasSameObjects(files: EditedFiles, source: EditableSource, rendered: readonly Edit[]): boolean {
  const contentAfter = (edits: readonly Edit[]) => {
    const byObject = [...Map.groupBy(edits, (edit) => edit.object)].flatMap(([key, ofObject]) =>
      source.objects
        .changes(ofObject)
        .flatMap(({ before, after }) => (isDeepEqual(before, after) ? [] : [[key, after] as const])),
    );
    return Object.fromEntries(byObject);
  };
  return isDeepEqual(contentAfter(source.editsIn(files)), contentAfter(rendered));
}
