/**
 * Simulates one recorded failure of a load balancer, router or DNS resolver, and compares the results with
 * the recording.
 */
import { RandomStreams } from "../../../src/engine/random.js";
import { birdModel } from "./bird.js";
import type { RandomSource } from "./client.js";
import { dnatModel } from "./dnat.js";
import { dnsModel } from "./dns.js";
import { type EntryPointCheck, evaluateTrials } from "./evaluate.js";
import { checkFlows } from "./flows.js";
import { haproxyModel } from "./haproxy.js";
import { keepalivedModel } from "./keepalived.js";
import { type EntryPointModel, NotModelled } from "./model.js";
import { nginxModel } from "./nginx.js";
import type { EntryPointCase } from "./recording.js";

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

/**
 * Simulates the trials and returns the checks. A feature that is not modelled gives a failed check that names
 * it.
 */
export function checkEntryPoint(recorded: EntryPointCase, trials: number): EntryPointCheck[] {
  const streamFor = (use: string) => {
    const stream = new RandomStreams("validate/doors").stream(`${recorded.name}/${use}`);
    return () => stream.uniform();
  };
  try {
    if (/ECMP/.test(recorded.software)) return checkFlows(recorded, trials, streamFor("flows"));
    const model = MODELS.find(([software]) => software.test(recorded.software))?.[1](recorded);
    if (model === undefined) throw new NotModelled(`software "${recorded.software}"`);
    const randomOf = stratifiedRandom(trials, streamFor("play"));
    const simulated = Array.from({ length: trials }, (_, trial) => model.simulate(randomOf(trial)));
    return evaluateTrials(model, recorded.trials, simulated, streamFor("judge"));
  } catch (error) {
    if (!(error instanceof NotModelled)) throw error;
    return [{ what: "not modelled", recorded: error.message, simulated: "", pass: false }];
  }
}
