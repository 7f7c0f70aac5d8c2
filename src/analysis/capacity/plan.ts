/** The whole static plan: the cheapest nodes of several pools, each pool by itself, and what binds at one node less. */
import type { Answer, Counts, PlanEstate } from "./estate.js";
import { grown } from "./growth.js";
import { cheapest, type SearchPool, type SearchResult } from "./search.js";

export interface PlanTask {
  readonly pools: readonly SearchPool[];
  readonly ratios: readonly Readonly<Record<string, number>>[];
  /** As the scenario has them. */
  readonly now: Counts;
  /** Combinations that are tried where not all can be. */
  readonly triesMax?: number;
}

/** One node less of one pool than the answer, and what is missing then. */
export interface OneLess {
  readonly pool: string;
  readonly counts: Counts;
  readonly answer: Answer;
}

export interface StaticPlan {
  readonly now: Answer;
  readonly search: SearchResult;
  readonly oneLess: readonly OneLess[];
  /** The fewest of each pool with all others as they are now; null: not even the most would do. */
  readonly alone: Readonly<Record<string, number | null>>;
}

/** Answers by counts, each asked once; what simulation has found otherwise takes the place of what placement says. */
export class Answers {
  readonly #whole: PlanEstate;
  #estate: PlanEstate;
  readonly #known = new Map<string, Answer>();
  readonly #corrected = new Map<string, Answer>();
  /** The last loss that was too much is the likeliest to be so again. */
  #first: string | undefined;

  constructor(estate: PlanEstate) {
    this.#whole = estate;
    this.#estate = estate;
  }

  /**
   * From now on with so much more work (0.02: 2 %) than there is: a run leaves its room in other pieces than placement
   * does, which puts all pods in their best order at once.
   */
  reserve(share: number): void {
    this.#estate = this.#whole.with({ objects: grown(this.#whole.objects, 1 + share) });
    this.#known.clear();
  }

  /** What is placed: with the reserve, where there is one. */
  get estate(): PlanEstate {
    return this.#estate;
  }

  of(counts: Counts): Answer {
    const key = keyOf(counts);
    let answer = this.#corrected.get(key) ?? this.#known.get(key);
    if (answer === undefined) {
      answer = this.#estate.answer(counts, this.#first);
      this.#first = answer.lost ?? this.#first;
      this.#known.set(key, answer);
    }
    return answer;
  }

  /** The same without what is missing: most counts that are too few are seen at a glance. */
  fits(counts: Counts): boolean {
    const key = keyOf(counts);
    const known = this.#corrected.get(key) ?? this.#known.get(key);
    if (known !== undefined) return known.fits;
    return !this.#estate.isTooLittle(counts) && this.of(counts).fits;
  }

  correct(counts: Counts, answer: Answer): void {
    this.#corrected.set(keyOf(counts), answer);
  }
}

function keyOf(counts: Counts): string {
  return JSON.stringify(Object.entries(counts).sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function planStatic({ pools, ratios, now, triesMax }: PlanTask, answers: Answers): StaticPlan {
  const keeps = (counts: Counts): boolean => answers.fits({ ...now, ...counts });
  const search = cheapest({ pools, ratios, keeps, ...(triesMax === undefined ? {} : { triesMax }) });
  return {
    now: answers.of(now),
    search,
    oneLess: oneLessOf(search.counts, pools, now, answers),
    alone: aloneOf(pools, now, answers),
  };
}

/** What is missing with one node less of each pool that may have less. */
export function oneLessOf(
  counts: Counts | null,
  pools: readonly SearchPool[],
  now: Counts,
  answers: Answers,
): OneLess[] {
  if (counts === null) return [];
  return pools.flatMap(({ name, min }) => {
    const count = counts[name] ?? 0;
    if (count <= min) return [];
    const fewer = { ...now, ...counts, [name]: count - 1 };
    return [{ pool: name, counts: fewer, answer: answers.of(fewer) }];
  });
}

/** By bisection: right where more is never worse. */
function aloneOf(pools: readonly SearchPool[], now: Counts, answers: Answers): Record<string, number | null> {
  return Object.fromEntries(
    pools.map(({ name, min, max }) => {
      const fits = (count: number): boolean => answers.fits({ ...now, [name]: count });
      let high = fits(now[name] ?? max) ? (now[name] ?? max) : max;
      if (!fits(high)) return [name, null];
      if (high <= min || fits(min)) return [name, Math.min(min, high)];
      let low = min;
      while (high - low > 1) {
        const middle = (low + high) >> 1;
        if (fits(middle)) high = middle;
        else low = middle;
      }
      return [name, high];
    }),
  );
}
