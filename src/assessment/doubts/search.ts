/**
 * Decides whether a doubt gives a WARN. Start here to read this folder.
 *
 * A doubt is something that the input only suggests, such as a call to a Service whose address a pod has. Ignoring it could
 * give a false PASS, simulating it as a fact a false FAIL, and warning about each would bury the few that matter. The search
 * therefore leaves the scenario's own results as they are, and simulates the worse reading of each doubt beside them:
 *
 * 1. table.ts lists the scenario's doubts, each with the fields that express its worse reading.
 * 2. as-written.ts records what the scenario as written misses and relies on, under each failure.
 * 3. scenario-reading.ts compiles the scenario with the fields of a batch of doubts, and simulates it.
 * 4. counterexamples.ts looks for a new miss, in that reading's own runs and then on other placements.
 * 5. {@link DoubtSearch} concludes. With a new miss, the doubt that causes it is *deciding* (deciding-doubt.ts). Without one,
 *    the doubts are *settled*, or *open* if the reading itself rests on something that is not simulated.
 * 6. findings.ts turns these into reasons. A deciding or open doubt gives a WARN, and a settled one is only an assumption.
 *
 * For example, `web` has the address of `rates` in its environment, and the scenario lists no calls. A failure takes the node
 * with the only pod of `rates`, and `web` recovers in 45s. The doubt `unlistedCall` adds the call to `workload.calls`, and `web`
 * then takes 5m 50s (test/answers/run/unlisted-call-decides).
 * - With an RTO objective of 3m, the doubt decides. The answer is "WARN: The objective is met, unless web needs rates", and
 *   `seatrial run` repeats the miss from the witness `risks/web-unlisted-call.yaml`.
 * - With 7m, it is settled. The answer is a PASS which assumes that "requests need no call that is not listed".
 */

import { present } from "../../base/assert.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import { simplificationNamed } from "../../simplifications/lists/evidence.ts";
import type { Challenge, Risk } from "../challenge/risks.ts";
import { reaches } from "../depth.ts";
import { fieldOf, type Reliance } from "../judgement/reliances.ts";
import { challengeAsWritten, type WrittenBaseline, wasDownBeforeFailure } from "./as-written.ts";
import { compatibleParts } from "./compatible-parts.ts";
import { findCounterexample, type ReadingUnderFailure } from "./counterexamples.ts";
import { decidingDoubtOf } from "./deciding-doubt.ts";
import {
  type DecidingDoubt,
  type DoubtFindings,
  isDoubtAbout,
  type OpenDoubt,
  type SettledDoubt,
} from "./findings.ts";
import type { ScenarioReading } from "./scenario-reading.ts";
import { type Doubt, doubtNamed, isSameDoubt } from "./table.ts";

/**
 * Challenges the scenario on other placements, and then under the worse readings of its doubts. With `hasEndedAtFail`, it tries
 * neither the histories nor the doubts. Throws `ChallengeStopped` if it is interrupted.
 */
export async function challengeWithDoubts(
  written: ScenarioReading,
  hasEndedAtFail: boolean,
): Promise<Challenge> {
  const doubts = written.doubts().filter((doubt) => canAffectLabel(doubt, written.version));
  if (hasEndedAtFail || doubts.length === 0 || !reaches(written.options.depth, "doubts"))
    return written.challengeOnPlacements(hasEndedAtFail);

  const { challenge, baselines, hasFailed } = await challengeAsWritten(written);
  // No doubt can change a FAIL.
  if (hasFailed) return challenge;
  const findings = await new DoubtSearch(written, challenge.risks).run(doubts, baselines);
  return { ...challenge, ...findings };
}

/** A doubt needs an objective on one of its metrics. `spec.requirements` names no metrics, so any doubt can affect it. */
function canAffectLabel({ name }: Doubt, { compiled, objectives }: Version): boolean {
  const { metrics } = simplificationNamed(name);
  return (
    compiled.model.requirements !== undefined || objectives.some(({ metric }) => metrics.includes(metric))
  );
}

/** Doubts that are simulated together, and the scenario with the worse readings of them all. */
interface DoubtBatch {
  readonly doubts: readonly Doubt[];
  readonly reading: ScenarioReading;
}

/**
 * Tries the doubts of one policy. Each reading costs a search for placements, so it simulates as many doubts as possible in
 * one, and separates them only after a miss, or if they contradict each other.
 *
 * A doubt can also end without a finding, for example if the scenario contradicts its reading. A run that relied on it
 * then keeps its reason `simplification`, which only a settled doubt removes.
 */
class DoubtSearch {
  readonly #written: ScenarioReading;
  readonly #policy: string;
  /** The names of the witnesses so far. Risks and doubts share one folder. */
  readonly #witnessFiles: Set<string>;
  /** For each doubt, the failures under which its worse reading has missed nothing. */
  readonly #heldUnder = new Map<Doubt, WrittenBaseline[]>();
  readonly #deciding: DecidingDoubt[] = [];
  readonly #open: OpenDoubt[] = [];

  constructor(written: ScenarioReading, risks: readonly Risk[]) {
    this.#written = written;
    this.#policy = present(written.version.compiled.policies[0], "a version has a policy").name;
    this.#witnessFiles = new Set(risks.map(({ witness }) => witness.file));
  }

  async run(doubts: readonly Doubt[], baselines: readonly WrittenBaseline[]): Promise<DoubtFindings> {
    // The failures under which the same doubts need a trial share their readings, and the searches for placements in them.
    const failureGroups = Map.groupBy(baselines, (baseline) =>
      doubts.map((doubt) => needsTrial(doubt, baseline)).join(),
    );
    for (const group of failureGroups.values()) {
      const needed = doubts.filter((doubt) => group.some((baseline) => needsTrial(doubt, baseline)));
      for (const batch of this.#batchesOf(needed)) await this.#try(batch, group);
    }
    const settled = doubts.flatMap((doubt) => this.#settledFinding(doubt, baselines) ?? []);
    return { settled, deciding: this.#deciding, open: this.#open };
  }

  /**
   * Separates the doubts whose readings could hide the harm of each other. With a load model that is true of all doubts,
   * because any reading that fails requests takes load off the pods behind it.
   */
  #batchesOf(doubts: readonly Doubt[]): Iterable<Doubt[]> {
    const hasLoadModel = (this.#written.version.compiled.model.load?.costs.size ?? 0) > 0;
    const batchKeyOf = (doubt: Doubt): Doubt | SimplificationName | "shared" => {
      const { isEachAlone, canRelieve } = doubtNamed(doubt.name);
      if (isEachAlone) return doubt;
      return canRelieve || hasLoadModel ? doubt.name : "shared";
    };
    return Map.groupBy(doubts, batchKeyOf).values();
  }

  /** Simulates the worse readings of the doubts together under these failures, and records what follows from that. */
  async #try(wanted: readonly Doubt[], baselines: readonly WrittenBaseline[]): Promise<void> {
    const undecided = wanted.filter((doubt) => !this.#hasDecided(doubt));
    if (undecided.length === 0) return;
    const together = this.#written.withWorse(undecided);
    if (together === undefined) return this.#tryInParts(undecided, baselines);

    const batch = this.#withRaisedDoubts({ doubts: undecided, reading: together });
    const { doubts, reading } = batch;
    const outcomes = await concurrently(baselines, reading.options, async (baseline) => ({
      baseline,
      results: await reading.ownResults(baseline.failure),
    }));
    // Doubts that are tried only because a run relied on them keep that run's reason, and need no finding.
    if (outcomes.some(hasPreventedStart) && !doubts.some(({ isTriedAlways }) => isTriedAlways)) return;

    const counterexample = await findCounterexample(reading, doubts, outcomes);
    if (counterexample === undefined) return this.#concludeWithoutMiss(batch, outcomes);

    const deciding = await decidingDoubtOf(this.#written, doubts, counterexample, this.#witnessFiles);
    this.#deciding.push({ policy: this.#policy, ...deciding });
    // The remaining doubts are tried again only if one of `wanted` was decided. Otherwise the same batch would repeat for ever.
    const hasShrunk = wanted.some((doubt) => doubts.includes(doubt) && this.#hasDecided(doubt));
    if (hasShrunk) await this.#try(wanted, baselines);
  }

  /** Tries doubts of which some contradict the scenario or each other. Only the former are left out. */
  async #tryInParts(doubts: readonly Doubt[], baselines: readonly WrittenBaseline[]): Promise<void> {
    const parts = compatibleParts(doubts, (part) => this.#written.withWorse(part) !== undefined);
    for (const part of parts) await this.#try(part, baselines);
  }

  /**
   * A reading that misses nothing proves nothing if its runs have relied on a further simplification. For example, the added
   * call can lead to a store with a setting that is not simulated. If that is a doubt too, it joins the batch.
   */
  async #concludeWithoutMiss(
    { doubts, reading }: DoubtBatch,
    outcomes: readonly ReadingUnderFailure[],
  ): Promise<void> {
    const examined = outcomes.map((outcome) => {
      const reliances = outcome.results.flatMap((results) => reading.reliancesIn(results));
      const further = reliances.filter((reliance) => !isAccountedFor(reliance, outcome.baseline, doubts));
      return { ...outcome, reliances, further };
    });
    const allFurther = examined.flatMap(({ further }) => further);
    const raised = reading
      .doubts()
      .find(
        (doubt) => !isAmong(doubt, doubts) && allFurther.some((reliance) => isDoubtAbout(doubt, reliance)),
      );
    if (raised && !this.#hasDecided(raised) && this.#written.withWorse([...doubts, raised])) {
      const baselines = outcomes.map(({ baseline }) => baseline);
      return this.#try([...doubts, raised], baselines);
    }

    for (const outcome of examined) {
      const { baseline, reliances, further } = outcome;
      if (further.length > 0 || hasPreventedStart(outcome)) this.#leaveOpen(doubts, baseline, further[0]);
      else if (reading.standsForAllRuns(baseline.failure)) this.#recordHeld(doubts, baseline, reliances);
    }
  }

  /** `reliances` are those of the reading's runs. A doubt about a whole simplification holds only if they no longer rely on it. */
  #recordHeld(doubts: readonly Doubt[], baseline: WrittenBaseline, reliances: readonly Reliance[]): void {
    for (const doubt of doubts) {
      if (doubt.id === undefined && reliances.some(({ name }) => name === doubt.name)) continue;
      const heldUnder = this.#heldUnder.get(doubt) ?? [];
      if (!heldUnder.includes(baseline)) this.#heldUnder.set(doubt, [...heldUnder, baseline]);
    }
  }

  /**
   * Records that the reading misses nothing, but is no proof either. `further` is what it has relied on, if that is why. Only a
   * doubt that is always tried needs this finding, because any other has a reason from the run that relied on it.
   */
  #leaveOpen(doubts: readonly Doubt[], { failure }: WrittenBaseline, further: Reliance | undefined): void {
    const doubt = doubts.find(({ isTriedAlways }) => isTriedAlways);
    if (doubt === undefined) return;
    const { name, of } = doubt;
    const { assumed } = doubtNamed(name);
    const reliance: Reliance = {
      ...(further ?? { of, metrics: simplificationNamed(name).metrics }),
      name,
      id: further ? `${further.name} ${further.id}` : name,
      text: further ? `${assumed}, or that ${further.text}` : assumed,
      field: fieldOf(name),
    };
    this.#open.push({ policy: this.#policy, failure: failure.name, reliance });
  }

  #settledFinding(doubt: Doubt, baselines: readonly WrittenBaseline[]): SettledDoubt | undefined {
    const heldUnder = this.#heldUnder.get(doubt);
    if (heldUnder === undefined || this.#hasDecided(doubt)) return undefined;
    const { name, id, metrics } = doubt;
    const isPartial = baselines.some(
      (baseline) => needsTrial(doubt, baseline) && !heldUnder.includes(baseline),
    );
    return {
      policy: this.#policy,
      name,
      ...(id !== undefined && { id }),
      ...(metrics && { metrics }),
      failures: heldUnder.map(({ failure }) => failure.name),
      ...(isPartial && { isPartial }),
    };
  }

  /** A reading can raise doubts that are always tried. For example, an added call to a gRPC port raises `hungConnections`. */
  #withRaisedDoubts(batch: DoubtBatch): DoubtBatch {
    const known = [...this.#written.doubts(), ...batch.doubts];
    const raised = batch.reading
      .doubts()
      .filter((doubt) => doubt.isTriedAlways && !isAmong(doubt, known) && !this.#hasDecided(doubt));
    if (raised.length === 0) return batch;
    const doubts = [...batch.doubts, ...raised];
    const reading = this.#written.withWorse(doubts);
    return reading ? { doubts, reading } : batch;
  }

  /** One deciding doubt is enough for a simplification, because the field that the user is asked to write decides the others too. */
  #hasDecided({ name }: Doubt): boolean {
    return this.#deciding.some((deciding) => deciding.name === name);
  }
}

/** Most doubts cost no simulation unless a run of the scenario has relied on them. */
function needsTrial(doubt: Doubt, { reliances }: WrittenBaseline): boolean {
  return doubt.isTriedAlways === true || reliances.some((reliance) => isDoubtAbout(doubt, reliance));
}

/** A reading can keep a Service from starting, as one without new nodes can. Its runs then show nothing about the failure. */
function hasPreventedStart({ baseline, results }: ReadingUnderFailure): boolean {
  return !baseline.wasDown && results.some(wasDownBeforeFailure);
}

/** Whether the reading simulates what its run has relied on, or the scenario as written relies on that too. */
function isAccountedFor(reliance: Reliance, baseline: WrittenBaseline, doubts: readonly Doubt[]): boolean {
  return (
    doubts.some((doubt) => doubt.id !== undefined && isDoubtAbout(doubt, reliance)) ||
    baseline.reliances.some(({ name, id }) => name === reliance.name && id === reliance.id)
  );
}

function isAmong(doubt: Doubt, doubts: readonly Doubt[]): boolean {
  return doubts.some((other) => isSameDoubt(other, doubt));
}
