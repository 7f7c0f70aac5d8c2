/** Assigns the outages of all Services of a run to its failures and to the steps of its runbooks, and returns the answers as rows. */
import { present } from "../../base/assert.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import type { OutageRow } from "../../base/metrics/outages.ts";
import type { RunbookRun } from "../../base/metrics/runbooks.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import type { PairedRuns, UserRecord } from "../paired-runs.ts";
import { mergeHistories } from "../requests/success-history.ts";
import { comparedUntilUs } from "./comparisons.ts";
import { counterfactualsOf, type Suspect } from "./counterfactuals.ts";
import { isOngoing, lowestRate, type OutageRules, outagesIn, type UserView } from "./outage-periods.ts";
import { withOwnControl } from "./own-control.ts";
import { type BlameContext, ServiceBlame } from "./service-blame.ts";
import { type SuspectedStep, stepTrialsOf } from "./step-trials.ts";
import { triedAmong, triedOutages } from "./tried-failures.ts";

export class RunBlame {
  readonly context: BlameContext;
  readonly #record: UserRecord;
  readonly #blames = new Map<string, ServiceBlame>();

  constructor(
    model: Model,
    record: UserRecord,
    suspects: readonly Suspect[],
    detectionUs: Micros,
    paired: PairedRuns | undefined,
    runbooks: readonly RunbookRun[] = [],
  ) {
    const rules: OutageRules = {
      ...model.metrics,
      horizonUs: model.horizonUs,
      lagUs: 2 * (model.load?.stepUs ?? 0),
    };
    const outages = [...record.histories.values()].flatMap((one) => outagesIn(one, rules));
    const tried = triedAmong(suspects);
    const untilUs = comparedUntilUs(outages, rules);
    const singlyUntilUs = comparedUntilUs(triedOutages(outages, tried, rules), rules);
    const runs =
      paired &&
      counterfactualsOf(model, suspects, withOwnControl(paired, record, rules), { untilUs, singlyUntilUs });
    const stepTrials = paired ? stepTrialsOf(model, runbooks, paired, untilUs) : [];
    const [{ warmUpUs }, isReference] = [model, paired?.isReference === true];
    this.context = { suspects, tried, stepTrials, rules, detectionUs, warmUpUs, runs, isReference };
    this.#record = record;
  }

  /** Several Services count as one, weighted by their request rates. Each is named `service/NAMESPACE/NAME`. */
  of(...services: readonly string[]): ServiceBlame {
    const viewOf = ({ histories, causes }: UserRecord): UserView => {
      const own = services.map((of) => ({
        ...present(histories.get(of), "paired runs have the same Services"),
        ratePerSecond: this.#record.histories.get(of)?.ratePerSecond ?? 0,
      }));
      const history = own.length === 1 && own[0] ? own[0] : mergeHistories(own);
      return { history, causes: causes.filter(({ of }) => services.includes(of)) };
    };
    return this.#blames.getOrInsertComputed(
      services.join(),
      () => new ServiceBlame(this.#record, viewOf, this.context),
    );
  }

  /** The steps that have acted, in order of time. */
  get steps(): SuspectedStep[] {
    return this.context.stepTrials.flatMap(({ steps }) => steps);
  }

  hasCausedOutage(step: SuspectedStep): boolean {
    return [...this.#record.histories.keys()].some((of) => this.of(of).chargesOf(step).length > 0);
  }

  /** The time before the first pods are Ready is no outage, unless it outlasts the warm-up. */
  outages(): OutageRow[] {
    return [...this.#record.histories].flatMap(([of, history]) =>
      this.of(of)
        .outages.filter(({ untilUs, charges }) => untilUs > this.context.warmUpUs || charges.length > 0)
        .map(({ charges, ...outage }) => ({
          of,
          ...outage,
          ongoing: isOngoing(outage, this.context.rules),
          minShare: lowestRate(history, outage),
          failures: [...new Set(charges.flatMap((one) => (one.isUnattributed ? [] : one.suspect.failure)))],
        })),
    );
  }

  causes(): CauseRow[] {
    return this.#record.causes.map((row) => {
      const suspect = this.of(row.of).failureOfCause.get(row);
      // A load step can begin before the failure that it contains.
      return suspect ? { ...row, failure: suspect.failure, fromUs: Math.max(row.fromUs, suspect.atUs) } : row;
    });
  }
}
