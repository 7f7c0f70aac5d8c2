/**
 * Decides which fix is tried next for a flaw. The first that leads to a solution enters the patch, so this order is the
 * order of preference.
 *
 * The diagnosis of a flaw lists its *needs*: each is a fix with the object that needs it (needs.ts). A *change* meets a need
 * with one alternative of that fix. The changes are tried by these rules, of which an earlier one outranks a later one:
 * 1. Changes that the manifests speak against come last, and only once the search allows them.
 * 2. The fixes have ranks (`RANK`). `lateBinding` of a volume comes first, then settings and replicas, then shorter
 *    timers, and last more nodes and `sharedDomain`. Once the diagnoses of the whole search have asked for nodes for three
 *    subjects, however, nodes share the first rank.
 * 3. The needs keep the order of the diagnosis: those of the main cause first, as in its list of remedies (remedies/list). If
 *    the worst run is on a placement that the challenge chose, the needs that prevent it precede these (scenario-flaws.ts).
 * 4. A fix has alternatives, from the mildest to the strongest (remedies/fixes/fix.ts).
 *
 * Three things outrank all these rules:
 * - Work by hand, which no patch can make, is tried only if no other changes remove the flaw (removal.ts). That includes a
 *   change for which a chart has no value. The passes that allow it know that it is needed, so they begin with it. Once the candidate has some, further work by hand comes after the others.
 * - The strict pass goes through this order before the lenient pass does (removal.ts). A later change therefore wins over an
 *   earlier one whose side effects only the lenient pass tolerates or repairs.
 * - The caller may restrict the choice to one fix (`onlyFix`). If a change blocks a rollout in the strict pass, the next must
 *   be `unblockRollout` (backtracking.ts). A search for gains starts with each fix in turn (gains.ts).
 *
 * A change is also made to the other objects that need the same fix, so that fifty workloads take no more trials than one.
 * These are the objects of the flaw's other needs, and of the first need of each related flaw. An amount, such as more nodes,
 * is not repeated. If the repeated change blocks an operation, it is tried again on the one object alone.
 *
 * For example, the diagnosis for `web` lists more nodes, shorter tolerations and more replicas, and the first need of a related
 * flaw is replicas for `api`. The candidates add, in this order: replicas for `web` and `api`; tolerations for `web`; nodes.
 */

import { ChangeSet, type OnObstacle } from "../../remedies/fixes/change-set.ts";
import type { Alternative, DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { inapplicableAdvice } from "../../remedies/fixes/inapplicable-advice.ts";
import { FIXES } from "../../remedies/fixes/table.ts";
import type { FixName } from "../../remedies/list/remedy.ts";
import { asRendered } from "../../repository/fixes/scenario-writer.ts";
import type { Flaw } from "./flaws.ts";
import type { FixSearchState } from "./search-state.ts";

/** If this many workloads lack nodes, the cluster is too small, and one change to it is better than a change to each of them. */
const WORKLOADS_LACKING_NODES_MIN = 3;

export interface NextCandidate {
  /** What its last change is for. */
  readonly need: DiagnosedNeed;
  readonly candidate: ChangeSet;
}

/** One alternative of one need, added to a candidate. */
interface PossibleChange {
  readonly need: DiagnosedNeed;
  /** It identifies the change, whichever candidate it is added to. */
  readonly name: string;
  readonly isUnsafe: boolean;
  readonly isWorkByHand: boolean;
  /** The candidate in which every object that needs this fix has it. */
  readonly toAllObjects: ChangeSet;
  /** The candidate in which only the object of `need` has it. */
  readonly toOneObject: ChangeSet;
}

/** Chooses the candidates of one backtracking search, and offers none of them twice. */
export class FixChooser {
  readonly #search: FixSearchState;
  readonly #target: Flaw;
  readonly #needsWorkByHand: ChangeSet | undefined;
  readonly #offeredKeys = new Set<string>();
  /** The names of the changes that have blocked an operation. To save trials, this pass adds them to no other candidate. */
  readonly #blockingChanges = { toAllObjects: new Set<string>(), toOneObject: new Set<string>() };

  /** Work by hand is offered only with `needsWorkByHand`, which is the candidate that other changes could not complete. */
  constructor(search: FixSearchState, target: Flaw, needsWorkByHand?: ChangeSet) {
    this.#search = search;
    this.#needsWorkByHand = needsWorkByHand;
    this.#target = target;
  }

  /**
   * Yields `base` with one further change for `flaw`, the most preferred first. The caller must test each candidate before
   * it takes the next, because the choice depends on whether that has blocked an operation.
   */
  async *candidatesFor(
    base: ChangeSet,
    flaw: Flaw,
    related: readonly Flaw[],
    onlyFix?: FixName,
  ): AsyncGenerator<NextCandidate> {
    const search = this.#search;
    for await (const change of this.#inOrder(base, this.#changesFor(base, flaw, related, onlyFix))) {
      if (change.isUnsafe && !search.allowsUnsafe) {
        search.keysWithUnsafeFix.add(this.#target.key);
        return;
      }
      // The change is tried on all objects. Only if that blocks an operation, it is tried on the one object too.
      for (const extent of ["toAllObjects", "toOneObject"] as const) {
        if (search.candidatesLeft === 0) return;
        if (this.#blockingChanges[extent].has(change.name)) continue;
        const candidate = change[extent];
        if (!this.#offeredKeys.has(candidate.key)) {
          this.#offeredKeys.add(candidate.key);
          if (search.log.trialsOf(candidate).length === 0) search.candidatesLeft--;
          yield { need: change.need, candidate };
        }
        // If the flaw is a blocked operation, `base` is to blame for that, and not this change.
        const isBlocking = flaw.blocked === undefined && this.#hasBlockedOperation(candidate);
        if (!isBlocking) break;
        this.#blockingChanges[extent].add(change.name);
      }
    }
  }

  /** Applies rule 1, and decides whether work by hand comes before or after the other changes. */
  async *#inOrder(base: ChangeSet, changes: AsyncIterable<PossibleChange>): AsyncGenerator<PossibleChange> {
    const start = this.#needsWorkByHand;
    const beginsByHand = start !== undefined && !base.hasWorkByHand(start);
    const later: PossibleChange[] = [];
    for await (const change of changes) {
      if (change.isWorkByHand && start === undefined) this.#search.keysWithWorkByHand.add(this.#target.key);
      else if (!change.isUnsafe && change.isWorkByHand === beginsByHand) yield change;
      else later.push(change);
    }
    yield* later.filter(({ isUnsafe }) => !isUnsafe);
    yield* later.filter(({ isUnsafe }) => isUnsafe);
  }

  async *#changesFor(
    base: ChangeSet,
    flaw: Flaw,
    related: readonly Flaw[],
    onlyFix: FixName | undefined,
  ): AsyncGenerator<PossibleChange> {
    const { workloadsLackingNodes, untried } = this.#search;
    for (const { fix, subject } of [flaw, ...related].flatMap(({ needs }) => needs())) {
      if (fix === "nodes") workloadsLackingNodes.add(subject);
    }
    const allowedNeedsOf = (diagnosed: Flaw): DiagnosedNeed[] =>
      rankedNeeds(diagnosed, workloadsLackingNodes.size).filter(
        ({ fix }) => onlyFix === undefined || fix === onlyFix,
      );
    const relatedNeeds = related.map(allowedNeedsOf);
    const onObstacle: OnObstacle = (obstacle) => untried.push({ flawKey: this.#target.key, obstacle });
    yield* possibleChanges(base, allowedNeedsOf(flaw), relatedNeeds, onObstacle);
    for (const need of silentAdvice(base, flaw.needs(), onlyFix)) onObstacle(inapplicableAdvice(need));
  }

  #hasBlockedOperation(candidate: ChangeSet): boolean {
    const flaws = this.#search.log.trialsOf(candidate).flatMap(({ evidence }) => evidence.flaws);
    return flaws.some(({ blocked }) => blocked !== undefined);
  }
}

/** Rules 2 and 3. The sort is stable, so needs of equal rank keep the order of the diagnosis. */
export function rankedNeeds(flaw: Flaw, workloadsLackingNodesCount = 0): DiagnosedNeed[] {
  const isClusterTooSmall = workloadsLackingNodesCount >= WORKLOADS_LACKING_NODES_MIN;
  const rankOf = ({ fix }: DiagnosedNeed): number =>
    fix === "nodes" && isClusterTooSmall ? -1 : FIXES[fix].rank;
  return distinctNeeds(flaw.needs()).sort((a, b) => rankOf(a) - rankOf(b));
}

/** Rule 4. It leaves out an alternative that does not apply, or that `base` has already. */
async function* possibleChanges(
  base: ChangeSet,
  needs: readonly DiagnosedNeed[],
  relatedNeeds: readonly (readonly DiagnosedNeed[])[],
  onObstacle: OnObstacle,
): AsyncGenerator<PossibleChange> {
  for (const need of needs) {
    for (const [index, alternative] of FIXES[need.fix].alternatives.entries()) {
      const toOneObject = base.with(need, alternative, onObstacle);
      if (toOneObject === undefined) continue;
      const isUnsafe = !toOneObject.isPatchable(base);
      const isWorkByHand = toOneObject.hasWorkByHand(base);
      // A safe change must not become unsafe through another object, nor a patch become work by hand.
      const mayKeep = (candidate: ChangeSet): boolean =>
        (isUnsafe || candidate.isPatchable(base)) && (isWorkByHand || !candidate.hasWorkByHand(base));
      // The object of a related flaw gets only the fix that would be tried first for it, which work by hand never is.
      const related = relatedNeeds.flatMap((ranked) => (isWorkByHand ? ranked : ranked.slice(0, 1)));
      const otherObjects = needsOfOtherObjects(need, [...needs, ...related]);
      const toAllObjects = withEach(toOneObject, otherObjects, alternative, mayKeep);
      const name = `${need.fix} ${index} ${need.subject}`;
      const rendered = await renderedExtents(base, { toAllObjects, toOneObject });
      yield { need, name, isUnsafe, isWorkByHand: rendered.toOneObject.hasWorkByHand(base), ...rendered };
    }
  }
}

type Extents = Pick<PossibleChange, "toAllObjects" | "toOneObject">;

/** Returns both candidates as their charts and overlays render them. Either both are work by hand, or neither. */
async function renderedExtents(base: ChangeSet, proposed: Extents): Promise<Extents> {
  const toOneObject = await asRendered(proposed.toOneObject);
  const toAllObjects =
    proposed.toAllObjects === proposed.toOneObject ? toOneObject : await asRendered(proposed.toAllObjects);
  if (toOneObject.hasWorkByHand(base) === toAllObjects.hasWorkByHand(base))
    return { toAllObjects, toOneObject };
  // A value that several workloads share can change only all of them.
  if (toOneObject.hasWorkByHand(base)) return { toAllObjects, toOneObject: toAllObjects };
  const byHand = toAllObjects.moves.filter(
    (move) =>
      !base.moves.includes(move) && toAllObjects.changesOf(move).some(({ isWorkByHand }) => isWorkByHand),
  );
  const rest = await asRendered(byHand.reduce((changes, move) => changes.without(move), toAllObjects));
  return { toAllObjects: rest.hasWorkByHand(base) ? toOneObject : rest, toOneObject };
}

/** Returns a need for each advice whose fixes give neither a change nor an obstacle, with or without the earlier changes. */
function silentAdvice(
  base: ChangeSet,
  needs: readonly DiagnosedNeed[],
  onlyFix: FixName | undefined,
): DiagnosedNeed[] {
  const versions = [base, new ChangeSet(base.files.original)];
  const hasAnswer = (need: DiagnosedNeed): boolean =>
    base.moves.some(({ wanted }) => wanted.fix === need.fix) ||
    FIXES[need.fix].alternatives.some((alternative) =>
      versions.some((version) => {
        const obstacles: string[] = [];
        return version.with(need, alternative, (text) => obstacles.push(text)) || obstacles.length > 0;
      }),
    );
  return [...Map.groupBy(needs, ({ advice }) => advice)].flatMap(([advice, alternatives]) => {
    const [first] = alternatives;
    const isWanted = advice !== undefined && first !== undefined && first.fix === (onlyFix ?? first.fix);
    return isWanted && !alternatives.some(hasAnswer) ? first : [];
  });
}

/** An amount, such as more nodes, is not repeated for other objects, because the first one may be enough for all. */
function needsOfOtherObjects(
  { fix, subject }: DiagnosedNeed,
  needs: readonly DiagnosedNeed[],
): DiagnosedNeed[] {
  if (FIXES[fix].units !== undefined) return [];
  return distinctNeeds(needs).filter((need) => need.fix === fix && need.subject !== subject);
}

function withEach(
  start: ChangeSet,
  needs: readonly DiagnosedNeed[],
  alternative: Alternative,
  mayKeep: (candidate: ChangeSet) => boolean,
): ChangeSet {
  let candidate = start;
  for (const need of needs) {
    const extended = candidate.with(need, alternative);
    if (extended !== undefined && mayKeep(extended)) candidate = extended;
  }
  return candidate;
}

function distinctNeeds(needs: readonly DiagnosedNeed[]): DiagnosedNeed[] {
  return needs.filter((need, index) => needs.findIndex((earlier) => isSameNeed(earlier, need)) === index);
}

/** Whether both ask for the same fix to the same object, whatever their causes. */
export function isSameNeed(a: DiagnosedNeed, b: DiagnosedNeed): boolean {
  return a.fix === b.fix && a.subject === b.subject && a.notSimulatedBecause === b.notSimulatedBecause;
}
