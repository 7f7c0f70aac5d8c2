/**
 * Compares one recorded failure of a load balancer, router or DNS resolver with two models: the simulator, and the
 * request-by-request reference model in this folder.
 */
import { RandomStreams } from "../../../src/engine/random.ts";
import { birdModel } from "./bird.ts";
import type { RandomSource } from "./client.ts";
import { dnatModel } from "./dnat.ts";
import { dnsModel } from "./dns.ts";
import { checkOutages, type EntryPointCheck, evaluateTrials } from "./evaluate.ts";
import { checkFlows } from "./flows.ts";
import { haproxyModel } from "./haproxy.ts";
import { keepalivedModel } from "./keepalived.ts";
import { type EntryPointModel, NotModelled } from "./model.ts";
import { nginxModel } from "./nginx.ts";
import type { EntryPointCase } from "./recording.ts";
import { simulateOutages } from "./simulator.ts";
import { testbedsOf } from "./testbeds.ts";

/** The names of the simulator's checks begin with this word. */
export const SIMULATOR = "simulator";

/** Selects the model by the recording's `software` field. The first match wins. */
const MODELS: readonly (readonly [RegExp, (recorded: EntryPointCase) => EntryPointModel])[] = [
  [/^haproxy/, haproxyModel],
  [/^nginx/, nginxModel],
  [/^(?:nftables|iptables)/, dnatModel],
  [/^keepalived/, keepalivedModel],
  [/^bird/, birdModel],
  [/^(?:glibc|unbound|dnsmasq)/, dnsModel],
];

/**
 * The first this many random numbers of each trial are spread evenly across the trials (stratified sampling).
 * They determine where periodic timers, such as health checks, are in their cycle.
 */
const STRATIFIED_SAMPLES = 16;

/**
 * Returns a random source for each trial. The first numbers are stratified across the trials (a Latin
 * hypercube), so that fewer trials estimate a median accurately.
 */
function stratifiedRandom(trials: number, random: RandomSource): (trial: number) => RandomSource {
  const strata = Array.from({ length: STRATIFIED_SAMPLES }, () => shuffled(trials, random));
  return (trial) => {
    let used = 0;
    return () => {
      const stratum = strata[used++]?.[trial];
      return stratum === undefined ? random() : (stratum + random()) / trials;
    };
  };
}

function shuffled(count: number, random: RandomSource): Uint32Array {
  const order = Uint32Array.from({ length: count }, (_, index) => index);
  for (let left = count; left > 1; left--) {
    const other = Math.floor(random() * left);
    const last = order[left - 1] ?? 0;
    order[left - 1] = order[other] ?? 0;
    order[other] = last;
  }
  return order;
}

function streamOf({ name }: EntryPointCase, use: string): RandomSource {
  const stream = new RandomStreams("validate/doors").stream(`${name}/${use}`);
  return () => stream.uniform();
}

function modelOf(recorded: EntryPointCase): EntryPointModel {
  const model = MODELS.find(([software]) => software.test(recorded.software))?.[1](recorded);
  if (model === undefined) throw new NotModelled(`software "${recorded.software}"`);
  return model;
}

/**
 * Compares the simulator with the client that opens a connection for each request. Returns no checks if no scenario
 * can express the recording.
 */
export function checkSimulator(recorded: EntryPointCase, trials: number): EntryPointCheck[] {
  const theirs = recorded.trials.flatMap((trial) => trial.new ?? []);
  try {
    return testbedsOf(recorded).flatMap((testbed) => {
      const label = `${SIMULATOR} (${testbed.label})`;
      const [client, random] = [modelOf(recorded), streamOf(recorded, label)];
      return checkOutages(label, theirs, simulateOutages(testbed, client, trials, random), client, random);
    });
  } catch (error) {
    if (error instanceof NotModelled) return [];
    throw error;
  }
}

/** Compares the reference model with the recording. A feature that it lacks gives a failed check that names it. */
export function checkReferenceModel(recorded: EntryPointCase, trials: number): EntryPointCheck[] {
  const streamFor = (use: string) => streamOf(recorded, use);
  try {
    if (/ECMP/.test(recorded.software)) return checkFlows(recorded, trials, streamFor("flows"));
    const model = modelOf(recorded);
    const randomOf = stratifiedRandom(trials, streamFor("play"));
    const simulated = Array.from({ length: trials }, (_, trial) => model.simulate(randomOf(trial)));
    return evaluateTrials(model, recorded.trials, simulated, streamFor("judge"));
  } catch (error) {
    if (!(error instanceof NotModelled)) throw error;
    return [{ what: "not modelled", recorded: error.message, simulated: "", pass: false }];
  }
}
