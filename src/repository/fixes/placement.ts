/**
 * Chooses a route for each change, such that the edited files render exactly the simulated changes.
 *
 * A render is slow, so each round tries all open changes at once. A mismatch is blamed on the trial that edits that
 * field, which then moves on to its next form or route. If the culprit is unclear, the workloads concerned try one
 * change in each round. If it is still unclear, the suspects are tried again one at a time.
 */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { formatPath } from "../../kube/read/field.ts";
import type { Change } from "../../remedies/workloads/candidates.ts";
import type { Environment, Release } from "../types.ts";
import { adoptBudget, outcomesOf } from "./added-budgets.ts";
import { identityOf, startsWith } from "./data.ts";
import type { Origin, Route, Write } from "./origins.ts";
import type { SourceFiles } from "./source-files.ts";
import { type ExpectedEdit, lineageOf, type Mismatch, type Verify } from "./verify.ts";
import type { Variant } from "./wishes.ts";

/** One form of a change in one environment. */
export interface Wish extends Omit<Variant, "needs"> {
  readonly environment: Environment;
  readonly change: Change;
  readonly origin: Origin;
}

/** The same writes for one or more wishes, as when several environments share a base. */
export interface WriteAttempt {
  readonly route: Route;
  readonly wishes: readonly Wish[];
  /** The PodDisruptionBudgets that the writes turn out to add. */
  readonly budgets: Map<Wish, ExpectedEdit>;
}

export interface PlacedWrites {
  readonly accepted: readonly WriteAttempt[];
  /** For each change that cannot be written, one of its forms and the reason. */
  readonly obstacles: ReadonlyMap<Wish, string>;
}

export function writesOf(trials: readonly WriteAttempt[]): Write[] {
  return trials.flatMap(({ route }) => route.writes);
}

/** The forms of one change, best first. */
type Choice = readonly Wish[];

interface Attempt {
  readonly wish: Wish;
  readonly route: Route;
}

/** Places one form of each change, in the order of the changes and on top of an `earlier` placement. */
export async function place(
  choices: readonly Choice[],
  earlier: PlacedWrites,
  files: Pick<SourceFiles, "edit">,
  verify: Verify,
): Promise<PlacedWrites> {
  const accepted = [...earlier.accepted];
  const obstacles = new Map(earlier.obstacles);
  const open = new Map<Choice, readonly Attempt[]>();
  for (const choice of choices) {
    const attempts = choice.flatMap((wish) => wish.origin.routes.map((route) => ({ wish, route })));
    if (attempts.length > 0) open.set(choice, attempts);
    else if (choice[0]) obstacles.set(choice[0], choice[0].origin.obstacle ?? "Its source is unknown.");
  }
  const choiceOf = new Map(choices.flatMap((choice) => choice.map((wish) => [wish, choice])));
  const suspected = new Set<Wish>();
  const stepwise = new Set<string>();
  const reasons = new Map<Wish, string>();
  const advance = (wish: Wish, rejection: Rejection): void => {
    const choice = choiceOf.get(wish) ?? [];
    const attempts = remaining(open.get(choice) ?? [], rejection);
    reasons.set(wish, rejection.obstacle);
    if (attempts.length > 0) open.set(choice, attempts);
    // The later forms are guesses, so their failures would mislead.
    else if (open.delete(choice))
      obstacles.set(wish, choice.flatMap((one) => reasons.get(one) ?? [])[0] ?? "");
  };
  const blame = (wish: Wish, rejection: Rejection): void => {
    if (rejection.isCertain || suspected.has(wish)) advance(wish, rejection);
    else suspected.add(wish);
  };
  while (open.size > 0) {
    let batch = nextBatch(
      [...open.values()].flatMap((attempts) => attempts.slice(0, 1)),
      suspected,
      stepwise,
    );
    while (batch.length > 0) {
      const rejected = await rejections(batch, accepted, files, verify);
      if (rejected.size === 0) break;
      const isStacked = hasSeveralOfOneWorkload([...rejected.keys()]);
      const { kept, blamed } = sortOut(batch, rejected);
      for (const [{ wishes }, rejection] of blamed) {
        if (isStacked && !rejection.isCertain) for (const one of workloadsOf(wishes)) stepwise.add(one);
        else for (const wish of wishes) blame(wish, rejection);
      }
      batch = kept;
    }
    accepted.push(...batch);
    for (const wish of batch.flatMap((trial) => trial.wishes)) open.delete(choiceOf.get(wish) ?? []);
  }
  return { accepted, obstacles };
}

/** Returns the attempts that are left after the first one has failed, in the order in which they are worth trying. */
function remaining([failed, ...others]: readonly Attempt[], { isOfForm }: Rejection): Attempt[] {
  if (!isOfForm) return others.filter(({ route }) => !isDeepEqual(route.places, failed?.route.places));
  const isSameForm = ({ wish }: Attempt): boolean => wish === failed?.wish;
  return [...others.filter((one) => !isSameForm(one)), ...others.filter(isSameForm)];
}

/**
 * The changes of a workload build on each other. Those after a rejected one therefore leave the batch with it, and are
 * not blamed for what they render. They are blamed for changing another release, which no earlier change explains.
 */
function sortOut(batch: readonly WriteAttempt[], rejected: ReadonlyMap<WriteAttempt, Rejection>) {
  const kept: WriteAttempt[] = [];
  const blamed = new Map<WriteAttempt, Rejection>();
  const failed = new Set<string>();
  for (const trial of batch) {
    const rejection = rejected.get(trial);
    const workloads = workloadsOf(trial.wishes);
    const followsFailure = workloads.some((one) => failed.has(one));
    if (rejection === undefined && !followsFailure) kept.push(trial);
    else for (const one of workloads) failed.add(one);
    if (rejection !== undefined && !(followsFailure && rejection.isCertain && rejection.isOfForm))
      blamed.set(trial, rejection);
  }
  return { kept, blamed };
}

function workloadsOf(wishes: readonly Wish[]): string[] {
  return [...new Set(wishes.map(({ environment, change }) => `${environment.name} ${change.workload}`))];
}

function hasSeveralOfOneWorkload(trials: readonly WriteAttempt[]): boolean {
  const workloads = trials.flatMap(({ wishes }) => workloadsOf(wishes));
  return new Set(workloads).size < workloads.length;
}

function nextBatch(
  attempts: readonly Attempt[],
  suspected: ReadonlySet<Wish>,
  stepwise: ReadonlySet<string>,
): WriteAttempt[] {
  const waiting = new Set<string>();
  const taken = new Set<Release>();
  const reserved = new Set<Release>();
  const groups = Map.groupBy(attempts, ({ route }) => identityOf(route.writes));
  return [...groups.values()].flatMap((group) => {
    const route = group[0]?.route;
    const wishes = group.map(({ wish }) => wish);
    const workloads = workloadsOf(wishes);
    const releases = wishes.flatMap(({ expected }) => expected.map(({ release }) => release));
    const isAlone = wishes.some((wish) => suspected.has(wish));
    const mustWait =
      workloads.some((one) => waiting.has(one)) ||
      (isAlone && releases.some((one) => taken.has(one))) ||
      releases.some((release) => reserved.has(release));
    // A trial that waits also keeps the later changes of its workloads waiting, since they build on it.
    for (const one of workloads) if (mustWait || isAlone || stepwise.has(one)) waiting.add(one);
    for (const release of releases) taken.add(release);
    for (const release of isAlone ? releases : []) reserved.add(release);
    return mustWait || route === undefined ? [] : [{ route, wishes, budgets: new Map() }];
  });
}

interface Rejection {
  readonly obstacle: string;
  readonly isCertain: boolean;
  /** Whether the release itself renders wrongly. Otherwise the file is the wrong place for any form of the change. */
  readonly isOfForm: boolean;
}

async function rejections(
  batch: readonly WriteAttempt[],
  accepted: readonly WriteAttempt[],
  files: Pick<SourceFiles, "edit">,
  verify: Verify,
): Promise<Map<WriteAttempt, Rejection>> {
  const rejected = new Map<WriteAttempt, Rejection>();
  const all = [...accepted, ...batch];
  const { texts, problems } = files.edit(writesOf(all));
  for (const [file, obstacle] of problems) {
    const writers = batch.filter(({ route }) => route.writes.some((write) => write.file === file));
    const culprits = writers.filter(({ route }) => files.edit(route.writes).problems.has(file));
    const isCertain = culprits.length > 0 || writers.length === 1;
    for (const trial of culprits.length > 0 ? culprits : writers)
      rejected.set(trial, { obstacle, isCertain, isOfForm: false });
  }
  if (rejected.size > 0) return rejected;
  const expected = outcomesOf(all).flatMap((one) => one.expected);
  for (const mismatch of await verify(texts, expected)) {
    if (adoptBudget(mismatch, batch)) continue;
    const { suspects, isCertain } = suspectsOf(mismatch, batch);
    for (const trial of suspects) {
      const known = rejected.get(trial);
      const { obstacle } = known?.isCertain === true ? known : { obstacle: mismatchText(mismatch, trial) };
      const isOwn = trial.wishes.some((wish) =>
        wish.expected.some((one) => one.release === mismatch.release),
      );
      rejected.set(trial, {
        obstacle,
        isCertain: known?.isCertain === true || isCertain || suspects.length === 1,
        isOfForm: known?.isOfForm === true || isOwn,
      });
    }
  }
  return rejected;
}

function suspectsOf({ release, difference }: Mismatch, batch: readonly WriteAttempt[]) {
  const editsOf = ({ wishes }: WriteAttempt): ExpectedEdit[] => wishes.flatMap(({ expected }) => expected);
  const isOwn = (trial: WriteAttempt): boolean => editsOf(trial).some((one) => one.release === release);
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

function mismatchText(mismatch: Mismatch, { route, wishes }: WriteAttempt): string {
  const { environment, release, difference, isUnderOtherName } = mismatch;
  const [{ file, value } = { file: "" }] = route.places;
  const subject = `Changing ${value === undefined ? file : `${value} in ${file}`}`;
  const isOwn = wishes.some((wish) => wish.environment === environment);
  const where = isOwn ? "" : ` in ${environment.name}`;
  if (difference === undefined && isUnderOtherName)
    return `${subject} makes the chart fail under another release name${where}.`;
  if (difference === undefined)
    return `${subject} affects ${release.deployer?.name ?? "a release"}${where}, which then cannot be rendered.`;
  const { kind, name, path } = difference;
  if (difference.added) return `${subject} also adds ${kind} ${name}${where}, which was not simulated.`;
  if (difference.duplicateKey !== undefined)
    return `${subject} makes the template write ${difference.duplicateKey} of ${kind} ${name} twice${where}, which is not valid YAML.`;
  const field = path.length === 0 ? "" : `${formatPath(path)} of `;
  if (isUnderOtherName)
    return `${subject} has another effect on ${field}${kind} ${name}${where} if the release has another name.`;
  return `${subject} does not give the simulated result: ${field}${kind} ${name} differs${where}.`;
}
