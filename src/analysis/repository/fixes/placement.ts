/**
 * Chooses a route for each change, such that the edited files render exactly the simulated changes.
 *
 * A render is slow, so each round tries the next change of every workload at once. A mismatch is blamed on the trial
 * that edits that field, which then moves on to its next route. If the culprit is unclear, the suspects are tried again
 * one at a time.
 */
import { groupedBy } from "../../../base/units/lists.js";
import { formatPath } from "../../../kube/read/field.js";
import type { Change } from "../../check/fixes/remedies/candidates.js";
import type { Environment, Release } from "../types.js";
import { adoptBudget, outcomesOf } from "./added-budgets.js";
import { identityOf, startsWith } from "./data.js";
import type { Origin, Route, Write } from "./origins.js";
import type { SourceFiles } from "./source-files.js";
import { type ExpectedEdit, lineageOf, type Mismatch, type Verify } from "./verify.js";
import type { Variant } from "./wishes.js";

/** A change in one environment. */
export interface Wish extends Omit<Variant, "needs"> {
  readonly environment: Environment;
  readonly change: Change;
  readonly origin: Origin;
}

/** The same writes for one or more wishes, as when several environments share a base. */
export interface Trial {
  readonly route: Route;
  readonly wishes: readonly Wish[];
  /** The PodDisruptionBudgets that the writes turn out to add. */
  readonly budgets: Map<Wish, ExpectedEdit>;
}

export interface Placement {
  readonly accepted: readonly Trial[];
  /** For each wish without a route that works, the reason. */
  readonly obstacles: ReadonlyMap<Wish, string>;
}

export function writesOf(trials: readonly Trial[]): Write[] {
  return trials.flatMap(({ route }) => route.writes);
}

/** Places the wishes in their order, on top of an `earlier` placement. */
export async function place(
  wishes: readonly Wish[],
  earlier: Placement,
  files: SourceFiles,
  verify: Verify,
): Promise<Placement> {
  const accepted = [...earlier.accepted];
  const obstacles = new Map(earlier.obstacles);
  const open = new Map(wishes.map((wish) => [wish, wish.origin.routes]));
  const suspected = new Set<Wish>();
  const advance = (wish: Wish, obstacle: string, count = 1): void => {
    const routes = open.get(wish)?.slice(count) ?? [];
    if (routes.length > 0) open.set(wish, routes);
    else if (open.delete(wish)) obstacles.set(wish, obstacle);
  };
  for (const wish of wishes) advance(wish, wish.origin.obstacle ?? "Its source is unknown.", 0);
  while (open.size > 0) {
    let batch = nextBatch(open, suspected);
    while (batch.length > 0) {
      const rejected = await rejections(batch, accepted, files, verify);
      if (rejected.size === 0) break;
      for (const [trial, { obstacle, isCertain }] of rejected)
        for (const wish of trial.wishes) {
          if (isCertain || suspected.has(wish)) advance(wish, obstacle);
          else suspected.add(wish);
        }
      batch = batch.filter((trial) => !rejected.has(trial));
    }
    accepted.push(...batch);
    for (const wish of batch.flatMap((trial) => trial.wishes)) open.delete(wish);
  }
  return { accepted, obstacles };
}

function nextBatch(open: ReadonlyMap<Wish, readonly Route[]>, suspected: ReadonlySet<Wish>): Trial[] {
  const taken = new Set<string | Release>();
  const reserved = new Set<Release>();
  const groups = groupedBy(open.keys(), (wish) => identityOf(open.get(wish)?.[0]?.writes));
  return [...groups.values()].flatMap((wishes) => {
    const route = wishes[0] && open.get(wishes[0])?.[0];
    const workloads = wishes.map(({ environment, change }) => `${environment.name} ${change.workload}`);
    const releases = wishes.flatMap(({ expected }) => expected.map(({ release }) => release));
    const isAlone = wishes.some((wish) => suspected.has(wish));
    const mustWait =
      [...workloads, ...(isAlone ? releases : [])].some((one) => taken.has(one)) ||
      releases.some((release) => reserved.has(release));
    // A trial that waits also keeps the later changes of its workloads waiting, since they build on it.
    for (const one of [...workloads, ...releases]) taken.add(one);
    for (const release of isAlone ? releases : []) reserved.add(release);
    return mustWait || route === undefined ? [] : [{ route, wishes, budgets: new Map() }];
  });
}

interface Rejection {
  readonly obstacle: string;
  readonly isCertain: boolean;
}

async function rejections(
  batch: readonly Trial[],
  accepted: readonly Trial[],
  files: SourceFiles,
  verify: Verify,
): Promise<Map<Trial, Rejection>> {
  const rejected = new Map<Trial, Rejection>();
  const all = [...accepted, ...batch];
  const { texts, problems } = files.edit(writesOf(all));
  for (const [file, obstacle] of problems) {
    const writers = batch.filter(({ route }) => route.writes.some((write) => write.file === file));
    const culprits = writers.filter(({ route }) => files.edit(route.writes).problems.has(file));
    for (const trial of culprits.length > 0 ? culprits : writers)
      rejected.set(trial, { obstacle, isCertain: true });
  }
  if (rejected.size > 0) return rejected;
  const expected = outcomesOf(all).flatMap((one) => one.expected);
  for (const mismatch of await verify(texts, expected)) {
    if (adoptBudget(mismatch, batch)) continue;
    const { suspects, isCertain } = suspectsOf(mismatch, batch);
    for (const trial of suspects)
      if (rejected.get(trial)?.isCertain !== true)
        rejected.set(trial, {
          obstacle: mismatchText(mismatch, trial),
          isCertain: isCertain || suspects.length === 1,
        });
  }
  return rejected;
}

function suspectsOf({ release, difference }: Mismatch, batch: readonly Trial[]) {
  const editsOf = ({ wishes }: Trial): ExpectedEdit[] => wishes.flatMap(({ expected }) => expected);
  const isOwn = (trial: Trial): boolean => editsOf(trial).some((one) => one.release === release);
  const isRead = ({ file }: Write): boolean => lineageOf(release).some(({ files }) => files.has(file));
  const reaching = batch.filter((trial) => isOwn(trial) || trial.route.writes.some(isRead));
  const editing = reaching.filter((trial) =>
    editsOf(trial).some(({ edit }) => {
      const { kind, name, path = [] } = difference ?? {};
      if (!edit.object.startsWith(`${kind}.`) || !edit.object.endsWith(`/${name}`)) return false;
      return edit.op === "create" || startsWith(path, edit.path) || startsWith(edit.path, path);
    }),
  );
  const ranked = [editing.filter(isOwn), editing, reaching.filter(isOwn), reaching];
  return { suspects: ranked.find((trials) => trials.length > 0) ?? batch, isCertain: editing.length > 0 };
}

function mismatchText({ environment, release, difference }: Mismatch, { route, wishes }: Trial): string {
  const [{ file, value } = { file: "" }] = route.places;
  const subject = `Changing ${value === undefined ? file : `${value} in ${file}`}`;
  const isOwn = wishes.some((wish) => wish.environment === environment);
  const where = isOwn ? "" : ` in ${environment.name}`;
  if (difference === undefined)
    return `${subject} affects ${release.deployer?.name ?? "a release"}${where}, which then cannot be rendered.`;
  const { kind, name, path } = difference;
  if (difference.added) return `${subject} also adds ${kind} ${name}${where}, which was not simulated.`;
  const field = path.length === 0 ? "" : `${formatPath(path)} of `;
  return `${subject} does not give the simulated result: ${field}${kind} ${name} differs${where}.`;
}
