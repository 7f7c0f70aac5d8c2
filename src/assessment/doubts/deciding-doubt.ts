/**
 * Finds the doubts of a batch that a counterexample needs, and makes the witness with which `seatrial run` repeats it.
 *
 * A batch can have many doubts, and the user should read only about those that matter. As in delta debugging, ever
 * smaller parts of the batch are removed, and each stays out if a new miss remains without it. That also finds a miss which
 * needs two doubts together.
 *
 * For example, a batch has the calls to `cart`, `rates` and `tax`, and only `rates` has a single pod. Half of three, rounded
 * down, is one, so single doubts are removed, starting with the last. The miss remains without `tax`, is gone without
 * `rates`, and remains without `cart`. The witness therefore adds only the call to `rates`.
 */

import { present } from "../../base/assert.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { portableScenario } from "../../experiments/input/scenario-file.ts";
import { type MeasuredMiss, placementOf, type SubjectMiss } from "../challenge/risks.ts";
import { doubtFile } from "../challenge/witness.ts";
import { fieldOf } from "../judgement/reliances.ts";
import { type Counterexample, isSameBound, repeatMiss } from "./counterexamples.ts";
import type { DecidingDoubt } from "./findings.ts";
import { changesBy, joinedFields, type ScenarioReading } from "./scenario-reading.ts";
import type { Doubt } from "./table.ts";

/** If the miss needs several doubts, the finding is named after the first. It adds its witness to `witnessFiles`. */
export async function decidingDoubtOf(
  written: ScenarioReading,
  batch: readonly Doubt[],
  counterexample: Counterexample,
  witnessFiles: Set<string>,
): Promise<Omit<DecidingDoubt, "policy">> {
  const { baseline, risk } = counterexample;
  const { doubts, reading, miss, measured } = await narrowDown(written, batch, counterexample);
  const { name, of } = present(doubts[0], "a miss needs a doubt");
  const witness = risk?.witness ?? reading.witnessOf(baseline.failure, miss);
  // A witness is shared, so it changes the portable scenario, whose inline objects are reduced copies without credentials.
  const { scenario } = portableScenario(written.files, undefined);
  const fields = joinedFields(changesBy(doubts, scenario), witness.fields);
  return {
    name,
    of,
    worse: doubts.map(({ worse }) => worse).join(", and "),
    field: fieldOf(name),
    miss: withScenarioObjective(miss, reading.version),
    ...(measured && { measured }),
    ...(risk && { placement: placementOf(risk) }),
    witness: { ...witness, fields, file: doubtFile(of, name, witnessFiles) },
  };
}

/** Doubts under whose worse readings the counterexample still has a new miss. */
interface SufficientDoubts extends MeasuredMiss {
  readonly doubts: readonly Doubt[];
  readonly reading: ScenarioReading;
}

async function narrowDown(
  written: ScenarioReading,
  batch: readonly Doubt[],
  counterexample: Counterexample,
): Promise<SufficientDoubts> {
  const tryOnly = async (doubts: readonly Doubt[]): Promise<SufficientDoubts | undefined> => {
    const reading = doubts.length > 0 ? written.withWorse(doubts) : undefined;
    if (reading === undefined) return undefined;
    const newMiss = await repeatMiss(reading, doubts, counterexample);
    return newMiss && { doubts, reading, ...newMiss };
  };
  let fewest = present(await tryOnly(batch), "a counterexample can be repeated");
  for (let partSize = Math.floor(batch.length / 2); partSize > 0; partSize = Math.floor(partSize / 2)) {
    // The parts are removed from the end, so that a removal does not move those that are still to be tried.
    for (let end = fewest.doubts.length; end > 0; end -= partSize) {
      const start = Math.max(0, end - partSize);
      fewest = (await tryOnly(fewest.doubts.toSpliced(start, end - start))) ?? fewest;
    }
  }
  return fewest;
}

/** The run of a risk's witness has its own copy of the objective, without `under`. The judgement needs the scenario's. */
function withScenarioObjective(miss: SubjectMiss, { objectives }: Version): SubjectMiss {
  const matching = objectives.filter((objective) => isSameBound(objective, miss.objective));
  const objective = matching.find((candidate) => candidate === miss.objective) ?? matching[0];
  return objective ? { ...miss, objective } : miss;
}
