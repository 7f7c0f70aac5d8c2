/**
 * Challenges a scenario on other placements, and then under the worse readings of its doubts.
 *
 * A reading gets the scenario's first runs of each failure, and the same search for placements. If nothing new is missed,
 * its doubts are settled. Otherwise they are narrowed down to those that the miss needs. Either way, the scenario's own
 * results stay as they are, so a guess never fails it.
 */

import { present } from "../../base/assert.js";
import { groupedBy } from "../../base/units/lists.js";
import { isDeepEqual } from "../../base/units/plain-data.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { Version } from "../../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { portableScenario } from "../../experiments/input/scenario-file.js";
import { concurrently } from "../../experiments/runner/concurrency.js";
import { unlessStopped } from "../challenge/errors.js";
import { turnsOf } from "../challenge/failure-runs.js";
import { isOnEveryRun, missesIn } from "../challenge/misses.js";
import { type ChallengeOptions, challengePlacements } from "../challenge/placements.js";
import { type Challenge, placementOf, type Risk, type SubjectMiss } from "../challenge/risks.js";
import { doubtFile } from "../challenge/witness.js";
import { reaches } from "../depth.js";
import type { VersionResults } from "../fixes/effects.js";
import { fieldOf, type Reliance, SIMPLIFICATIONS } from "../simplifications/table.js";
import {
  type DecidingDoubt,
  type DoubtFindings,
  type OpenDoubt,
  type SettledDoubt,
  settles,
} from "./findings.js";
import { DOUBTS, type Doubt, doubtsAbout } from "./table.js";
import { changesBy, joinedFields, WorseReading } from "./worse-reading.js";

/** The runs of a scenario whose only outages are those of steps. */
const NO_FAILURE: FailureModel = {
  name: "",
  kind: "power",
  targets: [],
  occurrence: { kind: "at", timesUs: [] },
};

/** What the scenario as it is written has shown under one failure. */
interface Turn {
  readonly failure: FailureModel;
  readonly misses: readonly SubjectMiss[];
  readonly reliances: readonly Reliance[];
  readonly wasDown: boolean;
}

/** A run that misses something under a reading. */
interface Counterexample {
  readonly turn: Turn;
  /** Set if the run is on a chosen placement. */
  readonly risk?: Risk;
}

/** Returns undefined if it was interrupted. */
export async function challengeWithDoubts(
  opened: OpenedScenario,
  version: Version,
  options: ChallengeOptions,
): Promise<Challenge | undefined> {
  const { model, policies } = version.compiled;
  const doubts = doubtsAbout(opened.parsed.scenario.spec, model).filter(
    ({ name }) =>
      model.requirements !== undefined ||
      version.objectives.some(({ metric }) => SIMPLIFICATIONS[name].metrics.includes(metric)),
  );
  if (doubts.length === 0 || !reaches(options.depth, "doubts"))
    return challengePlacements(opened, version, options);

  const written = new WorseReading(opened, version, options);
  const onPlacements: (readonly [string, Reliance])[] = [];
  const challenge = await challengePlacements(opened, version, {
    ...written.options,
    onTrial(files, { name }, results) {
      if (files === opened)
        onPlacements.push(...written.reliancesIn(results).map((one) => [name, one] as const));
    },
  });
  if (challenge === undefined) return undefined;
  return unlessStopped(async () => {
    const wanted = turnsOf(model).filter((one) => options.isWanted?.(one) ?? true);
    const ofRisks = challenge.risks.flatMap(({ misses }) => misses);
    let isLost = challenge.chosenRuns.length > 0 && challenge.risks.some(failsScenario);
    const turns = await concurrently(
      model.failures.length > 0 ? wanted : [NO_FAILURE],
      options,
      async (failure) => {
        const own = await written.ownResults(failure);
        const misses = own.flatMap((one) => missesIn(one, failure.name));
        isLost ||= misses.some(({ objective }) => isOnEveryRun(objective));
        const isOwn = (name: string): boolean => failure === NO_FAILURE || name === failure.name;
        return {
          failure,
          misses: [...misses, ...ofRisks.filter((one) => isOwn(one.failure))],
          reliances: [
            ...own.flatMap((one) => written.reliancesIn(one)),
            ...onPlacements.flatMap(([name, one]) => (isOwn(name) ? one : [])),
          ],
          wasDown: own.some(wasDown),
        };
      },
    );
    // No doubt can change a FAIL.
    if (isLost) return challenge;
    const search = new DoubtSearch(
      written,
      present(policies[0], "a version has a policy").name,
      challenge.risks,
    );
    return { ...challenge, ...(await search.run(doubts, turns)) };
  });
}

function failsScenario({ history, misses }: Risk): boolean {
  return (
    history === "new" &&
    misses.some(({ objective, needsHistory }) => !needsHistory && isOnEveryRun(objective))
  );
}

function wasDown({ table }: VersionResults): boolean {
  return table.failures.some((one) => one.wasDown);
}

function isAmong(doubt: Doubt, others: readonly Doubt[]): boolean {
  return others.some(({ name, of, use }) => name === doubt.name && of === doubt.of && use === doubt.use);
}

/** Whether the reading simulates what its run has relied on, or the scenario's own runs rely on it too. */
function isKnown(reliance: Reliance, turn: Turn, doubts: readonly Doubt[]): boolean {
  return (
    doubts.some((doubt) => doubt.use !== undefined && settles(doubt, reliance)) ||
    turn.reliances.some(({ name, text }) => name === reliance.name && text === reliance.text)
  );
}

class DoubtSearch {
  readonly #written: WorseReading;
  readonly #policy: string;
  readonly #files: Set<string>;
  readonly #held = new Map<Doubt, Turn[]>();
  readonly #deciding: DecidingDoubt[] = [];
  readonly #open: OpenDoubt[] = [];

  constructor(written: WorseReading, policy: string, risks: readonly Risk[]) {
    this.#written = written;
    this.#policy = policy;
    this.#files = new Set(risks.map(({ witness }) => witness.file));
  }

  async run(doubts: readonly Doubt[], turns: readonly Turn[]): Promise<DoubtFindings> {
    const isOpen = (doubt: Doubt, { reliances }: Turn): boolean =>
      doubt.isTriedAlways === true || reliances.some((one) => settles(doubt, one));
    const alike = groupedBy(turns, (turn) => doubts.map((one) => Number(isOpen(one, turn))).join(""));
    for (const same of alike.values()) {
      const open = doubts.filter((one) => same.some((turn) => isOpen(one, turn)));
      for (const batch of this.#batches(open)) await this.#try(batch, same);
    }
    const settled = doubts.flatMap((doubt): SettledDoubt | [] => {
      const { name, use, metrics } = doubt;
      const held = this.#held.get(doubt) ?? [];
      if (held.length === 0 || this.#hasDecided(doubt)) return [];
      const isPartial = turns.some((turn) => isOpen(doubt, turn) && !held.includes(turn));
      const failures = held.map(({ failure }) => failure.name);
      return {
        policy: this.#policy,
        name,
        ...(use && { use }),
        ...(metrics && { metrics }),
        failures,
        ...(isPartial && { isPartial }),
      };
    });
    return { settled, deciding: this.#deciding, open: this.#open };
  }

  /** With a load model, any reading that fails requests takes load off the pods behind it. */
  #batches(doubts: readonly Doubt[]): Doubt[][] {
    const hasLoad = (this.#written.version.compiled.model.load?.costs.size ?? 0) > 0;
    const keyOf = ({ name }: Doubt, index: number): string | number =>
      DOUBTS[name]?.isEachAlone ? index : hasLoad || DOUBTS[name]?.canRelieve ? name : "";
    return [...groupedBy(doubts, (one) => keyOf(one, doubts.indexOf(one))).values()];
  }

  /** The field that decides one doubt also decides the others of its row. */
  #hasDecided({ name }: Doubt): boolean {
    return this.#deciding.some((one) => one.name === name);
  }

  async #try(batch: readonly Doubt[], turns: readonly Turn[]): Promise<void> {
    const { doubts, reading } = this.#readingOf(batch.filter((one) => !this.#hasDecided(one)));
    if (reading === undefined) return;
    const own = await concurrently(turns, reading.options, ({ failure }) => reading.ownResults(failure));
    const resultsUnder = (turn: Turn) => present(own[turns.indexOf(turn)], "a failure has results");
    // Such a reading has kept the Service from starting, as one without new nodes can, and shows nothing about the failure.
    const isSpoilt = (turn: Turn): boolean => !turn.wasDown && resultsUnder(turn).some(wasDown);
    if (turns.some(isSpoilt) && doubts.every(({ isTriedAlways }) => !isTriedAlways)) return;
    const missed = turns.find((turn) => resultsUnder(turn).some((one) => newMiss(one, turn, doubts)));
    const found = missed ? { turn: missed } : await onOtherPlacements(reading, turns, doubts);
    if (found !== undefined) {
      this.#deciding.push(await this.#narrowed(doubts, found));
      // The row that has decided can be one that only the reading has.
      if (batch.some((one) => doubts.includes(one) && this.#hasDecided(one))) await this.#try(batch, turns);
      return;
    }
    const reliances = new Map(
      turns.map((turn) => [turn, resultsUnder(turn).flatMap((one) => reading.reliancesIn(one))]),
    );
    const further = [...reliances].flatMap(([turn, own]) => own.filter((one) => !isKnown(one, turn, doubts)));
    const raised = reading
      .doubts()
      .find((doubt) => !isAmong(doubt, doubts) && further.some((one) => settles(doubt, one)));
    if (raised && !this.#hasDecided(raised) && this.#written.with([...doubts, raised]))
      return this.#try([...doubts, raised], turns);
    for (const [turn, own] of reliances) {
      const other = own.find((one) => !isKnown(one, turn, doubts));
      if (other !== undefined || isSpoilt(turn)) this.#leaveOpen(doubts, turn, other);
      else if (reading.standsForAll(turn.failure))
        for (const doubt of doubts.filter(({ name, use }) => use || own.every((one) => one.name !== name)))
          this.#held.set(doubt, [...(this.#held.get(doubt) ?? []), turn]);
    }
  }

  /** The reading misses nothing, but is no PASS either. A doubt on which the scenario's runs relied has its warning already. */
  #leaveOpen(doubts: readonly Doubt[], { failure }: Turn, other: Reliance | undefined): void {
    const doubt = doubts.find(({ isTriedAlways }) => isTriedAlways);
    if (doubt === undefined) return;
    const { name, of } = doubt;
    const { assumed } = present(DOUBTS[name], "a doubt has a row");
    const text = other ? `${assumed}, or that ${other.text}` : assumed;
    const reliance = {
      ...(other ?? { of, metrics: SIMPLIFICATIONS[name].metrics }),
      name,
      text,
      field: fieldOf(name),
    };
    this.#open.push({ policy: this.#policy, failure: failure.name, reliance });
  }

  /** Leaves out the doubts that the scenario contradicts, and adds those that the others raise, as a gRPC call does. */
  #readingOf(batch: readonly Doubt[]): { doubts: readonly Doubt[]; reading?: WorseReading | undefined } {
    const written = this.#written;
    if (batch.length === 0) return { doubts: batch };
    const reading = written.with(batch);
    if (reading === undefined) {
      const possible = batch.filter((one) => written.with([one]) !== undefined);
      return possible.length < batch.length ? this.#readingOf(possible) : { doubts: [] };
    }
    const known = [...written.doubts(), ...batch];
    const raised = reading
      .doubts()
      .filter((one) => one.isTriedAlways && !isAmong(one, known) && !this.#hasDecided(one));
    const whole = raised.length > 0 ? written.with([...batch, ...raised]) : undefined;
    return whole ? { doubts: [...batch, ...raised], reading: whole } : { doubts: batch, reading };
  }

  /** Removes ever smaller parts of the doubts, as long as the miss remains. */
  async #narrowed(all: readonly Doubt[], { turn, risk }: Counterexample): Promise<DecidingDoubt> {
    const missWith = async (doubts: readonly Doubt[]) => {
      const reading = doubts.length > 0 ? this.#written.with(doubts) : undefined;
      if (reading === undefined) return undefined;
      const runs = risk
        ? [await reading.witnessed(risk, turn.failure)]
        : await reading.ownResults(turn.failure);
      const [miss] = runs.flatMap((one) => (one && newMiss(one, turn, doubts)) ?? []);
      return miss && { doubts, reading, ...miss };
    };
    let best = present(await missWith(all), "a counterexample can be repeated");
    for (let size = Math.floor(all.length / 2); size > 0; size = Math.floor(size / 2))
      for (let end = best.doubts.length; end > 0; end -= size) {
        const fewer = await missWith(best.doubts.toSpliced(Math.max(0, end - size), Math.min(size, end)));
        best = fewer ?? best;
      }
    const { doubts, reading, miss, measured } = best;
    const { name, of } = present(doubts[0], "a miss needs a doubt");
    const witness = risk?.witness ?? reading.witnessOf(turn.failure, miss);
    // A witness has reduced copies of the inline objects, and rules in the place of what they lack.
    const { scenario } = portableScenario(this.#written.files, undefined);
    const fields = joinedFields(changesBy(doubts, scenario), witness.fields);
    return {
      policy: this.#policy,
      name,
      of,
      worse: doubts.map(({ worse }) => worse).join(", and "),
      field: fieldOf(name),
      miss: { ...miss, ...ownObjective(miss, reading) },
      ...(measured && { measured }),
      ...(risk && { placement: placementOf(risk) }),
      witness: { ...witness, fields, file: doubtFile(of, name, this.#files) },
    };
  }
}

async function onOtherPlacements(
  reading: WorseReading,
  turns: readonly Turn[],
  doubts: readonly Doubt[],
): Promise<Counterexample | undefined> {
  for (const risk of await reading.risks(turns.map(({ failure }) => failure))) {
    const [miss] = risk.misses;
    const turn = turns.find(({ failure }) => failure === NO_FAILURE || failure.name === miss?.failure);
    if (turn === undefined) continue;
    const results = await reading.witnessed(risk, turn.failure);
    if (results && newMiss(results, turn, doubts)) return { turn, risk };
  }
  return undefined;
}

/** Returns the first thing that the run misses, and the scenario as it is written does not. */
function newMiss(
  results: VersionResults,
  turn: Turn,
  doubts: readonly Doubt[],
): Pick<DecidingDoubt, "miss" | "measured"> | undefined {
  const isAbout = ({ objective }: SubjectMiss): boolean =>
    objective === undefined || doubts.some(({ metrics }) => metrics?.includes(objective.metric) ?? true);
  const miss = missesIn(results, turn.failure.name)
    .filter(isAbout)
    .find(
      (one) =>
        !turn.misses.some(({ of, objective }) => of === one.of && isSameBound(objective, one.objective)),
    );
  if (miss === undefined) return undefined;
  const verdict = results.verdicts.find(
    ({ of, objective }) => of === miss.of && objective === miss.objective,
  );
  if (verdict === undefined) return { miss };
  const { value, worst, unit } = verdict;
  const needsRepair = results.table.failures.some(({ course }) => course === "untilRepair");
  return { miss, measured: { value, worst, unit, needsRepair } };
}

/** The objectives of a witness have no `under`. */
function isSameBound(a: SubjectMiss["objective"], b: SubjectMiss["objective"]): boolean {
  return isDeepEqual(a && { ...a, under: [] }, b && { ...b, under: [] });
}

function ownObjective({ objective }: SubjectMiss, { version }: WorseReading): Pick<SubjectMiss, "objective"> {
  const own = version.objectives.filter((one) => isSameBound(one, objective));
  const found = own.find((one) => one === objective) ?? own[0];
  return found ? { objective: found } : {};
}
