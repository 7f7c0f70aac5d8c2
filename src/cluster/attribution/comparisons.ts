/** Compares what the users of one Service saw in a run with its paired runs, which are simulated as they are needed. */

import { present } from "../../base/assert.ts";
import { type CauseRow, failedIn, rowsWithin } from "../../base/metrics/causes.ts";
import { shortLived } from "../../base/units/short-lived.ts";
import type { Micros } from "../../base/units/time.ts";
import type { UserRecord } from "../paired-runs.ts";
import {
  type AddedOutage,
  addedOutages,
  around,
  beginsAt,
  CHANCE_US,
  LOOKAHEAD_US,
  mechanismOf,
} from "./added-outages.ts";
import type { Counterfactuals, Suspect } from "./counterfactuals.ts";
import {
  causesIn,
  levelBefore,
  type OutageRules,
  outagesIn,
  overlap,
  type Stretch,
  type UserView,
} from "./outage-periods.ts";

/** Blame without a link must hold on these further seeds. */
const CONFIRMING_SEEDS = [1, 2];

export class Comparisons {
  readonly own: UserView;
  readonly outages: readonly Stretch[];
  /** Selects the Service in the record of a run. */
  readonly viewOf: (record: UserRecord) => UserView;
  readonly #suspects: readonly Suspect[];
  readonly #rules: OutageRules;
  readonly #added = new Map<UserRecord, readonly AddedOutage[]>();

  constructor(
    record: UserRecord,
    viewOf: (record: UserRecord) => UserView,
    suspects: readonly Suspect[],
    rules: OutageRules,
  ) {
    const views = new Map<UserRecord, UserView>();
    this.viewOf = shortLived(
      (users) =>
        views.get(users) ?? present(views.set(users, viewOf(users)).get(users), "the view was stored"),
    );
    this.own = viewOf(record);
    this.outages = outagesIn(this.own.history, rules);
    this.#suspects = suspects;
    this.#rules = rules;
  }

  /** Returns the outages that the failures added, as far as they overlap `within`. */
  addedByAll(runs: Counterfactuals, within: Stretch): AddedOutage[] {
    const isChance = (worse: Stretch): boolean =>
      this.isUnconfirmed(runs, worse) &&
      (worse.untilUs - worse.fromUs <= CHANCE_US ||
        CONFIRMING_SEEDS.some(
          (seed) => this.#addedTo(runs.without(this.#suspects, seed), this.#suspects, worse).length === 0,
        ));
    return this.#addedTo(runs.without(this.#suspects), this.#suspects, within, isChance);
  }

  addedBy(removed: readonly Suspect[], runs: Counterfactuals, within: Stretch): AddedOutage[] {
    return this.#addedTo(runs.without(removed), removed, within);
  }

  /** Compares the rest of an outage with a run that keeps the level which it had at `fromUs`. */
  belowLevelAt(fromUs: Micros, { untilUs }: Stretch): AddedOutage[] {
    const { own } = this;
    const history = { ...own.history, atUs: [0], successRates: [levelBefore(own.history, fromUs)] };
    return addedOutages(
      { own, paired: { history, causes: [] }, removed: [], rules: this.#rules },
      { fromUs, untilUs },
    );
  }

  /**
   * Whether chance may have made the run worse: nothing links the harm to a failure, its kind also occurs without them,
   * and they do not add it on other seeds.
   */
  isUnconfirmed(runs: Counterfactuals, worse: Stretch): boolean {
    if (this.atStartOf(worse).length + this.tracedIn(worse).size > 0) return false;
    const mechanisms = new Set(causesIn(this.own, worse, this.#rules).map(mechanismOf));
    const occursAnyway = [0, 1].some((seed) =>
      this.viewOf(runs.without(this.#suspects, seed)).causes.some(
        (row) => row.fromUs < worse.untilUs + LOOKAHEAD_US && mechanisms.has(mechanismOf(row)),
      ),
    );
    return occursAnyway && !this.isRepeatable(this.#suspects, runs, worse);
  }

  /** Whether the failures make this stretch worse on other seeds too. */
  isRepeatable(removed: readonly Suspect[], runs: Counterfactuals, within: Stretch): boolean {
    const compared = { fromUs: startOf(removed), untilUs: comparedUntilUs([within], this.#rules) };
    return CONFIRMING_SEEDS.every((seed) => {
      const [own, paired] = [this.viewOf(runs.without([], seed)), this.viewOf(runs.without(removed, seed))];
      return addedOutages({ own, paired, removed, rules: this.#rules }, compared).some((one) =>
        overlap(one, around(within)),
      );
    });
  }

  /** Whether a paired run fails at least half as many requests in the same way, at about the same time. */
  occursIn(record: UserRecord, row: CauseRow): boolean {
    const alike = rowsWithin(this.viewOf(record).causes, around(row)).filter(
      (one) => mechanismOf(one) === mechanismOf(row),
    );
    return 2 * failedIn(alike) > row.failedRequests;
  }

  /** Returns the failures at whose very instant the stretch begins. */
  atStartOf(stretch: Stretch): Suspect[] {
    return this.#suspects.filter(({ atUs }) => beginsAt(this.own, stretch, atUs, this.#rules));
  }

  /** Returns the names of the failures that took a pod which the requests of the stretch needed. */
  tracedIn(stretch: Stretch): Set<string> {
    return new Set(causesIn(this.own, stretch, this.#rules).flatMap(({ failure }) => failure ?? []));
  }

  #addedTo(
    record: UserRecord,
    removed: readonly Suspect[],
    within: Stretch,
    isChance?: (worse: Stretch) => boolean,
  ): AddedOutage[] {
    const added = this.#added.getOrInsertComputed(record, () =>
      addedOutages(
        { own: this.own, paired: this.viewOf(record), removed, rules: this.#rules },
        { fromUs: startOf(removed), untilUs: comparedUntilUs(this.outages, this.#rules) },
        isChance,
      ),
    );
    return added.filter((one) => overlap(one, within));
  }
}

/** Returns until when the paired runs are needed to assign these outages. */
export function comparedUntilUs(outages: readonly Stretch[], { horizonUs }: OutageRules): Micros {
  return Math.min(
    horizonUs,
    outages.reduce((last, { untilUs }) => Math.max(last, untilUs), 0) + LOOKAHEAD_US,
  );
}

function startOf(removed: readonly Suspect[]): Micros {
  return present(removed[0], "a paired run lacks a failure").atUs;
}
