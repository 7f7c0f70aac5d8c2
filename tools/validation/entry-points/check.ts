/** One recorded case, rebuilt from its fields, played and judged. */
import { RandomStreams } from "../../../src/engine/random.js";
import { birdPlay } from "./bird.js";
import type { Chance } from "./client.js";
import { dnatPlay } from "./dnat.js";
import { dnsPlay } from "./dns.js";
import { checkFlows } from "./flows.js";
import { haproxyPlay } from "./haproxy.js";
import { type DoorCheck, judgeDoor } from "./judge.js";
import { keepalivedPlay } from "./keepalived.js";
import { nginxPlay } from "./nginx.js";
import { type DoorPlay, NotModelled } from "./play.js";
import type { DoorCase } from "./recording.js";

/** Whose name is in a recording's `software`, and who plays it; the first that fits. */
const PLAYS: readonly (readonly [RegExp, (recorded: DoorCase) => DoorPlay])[] = [
  [/^haproxy/, haproxyPlay],
  [/^nginx/, nginxPlay],
  [/^(?:nftables|iptables)/, dnatPlay],
  [/^keepalived/, keepalivedPlay],
  [/^bird/, birdPlay],
  [/^(?:glibc|unbound|dnsmasq)/, dnsPlay],
];

/** What a trial draws first are the phases of its timers. */
const SPREAD = 16;

/**
 * Draws for each trial, of which the first ones are spread evenly over all trials (a Latin hypercube), so that few trials place a median as well as
 * many would.
 */
function spreadDraws(trials: number, chance: Chance): (trial: number) => Chance {
  const places = Array.from({ length: SPREAD }, () => shuffled(trials, chance));
  return (trial) => {
    let drawn = 0;
    return () => {
      const place = places[drawn++]?.[trial];
      return place === undefined ? chance() : (place + chance()) / trials;
    };
  };
}

function shuffled(count: number, chance: Chance): Uint32Array {
  const order = Uint32Array.from({ length: count }, (_, index) => index);
  for (let left = count; left > 1; left--) {
    const other = Math.floor(chance() * left);
    const last = order[left - 1] ?? 0;
    order[left - 1] = order[other] ?? 0;
    order[other] = last;
  }
  return order;
}

/** Plays so many trials and compares. What is not modelled is a failed check that says so. */
export function checkDoor(recorded: DoorCase, trials: number): DoorCheck[] {
  const chance = (use: string) => {
    const stream = new RandomStreams("validate/doors").stream(`${recorded.name}/${use}`);
    return () => stream.uniform();
  };
  try {
    if (/ECMP/.test(recorded.software)) return checkFlows(recorded, trials, chance("flows"));
    const play = PLAYS.find(([software]) => software.test(recorded.software))?.[1](recorded);
    if (play === undefined) throw new NotModelled(`software "${recorded.software}"`);
    const drawsOf = spreadDraws(trials, chance("play"));
    const played = Array.from({ length: trials }, (_, trial) => play.play(drawsOf(trial)));
    return judgeDoor(play, recorded.trials, played, chance("judge"));
  } catch (error) {
    if (!(error instanceof NotModelled)) throw error;
    return [{ what: "not modelled", recorded: error.message, simulated: "", pass: false }];
  }
}
