/** Takes the timers of a `bgp` entry point from the BGPPeers and their BFDProfiles. */
import { MILLISECOND } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import type { WrittenObjects } from "../../scenario/compile/objects.ts";
import { ENTRY_POINT_DEFAULTS } from "../../scenario/defaults.ts";
import { nameIn, productManifestsOf, textIn, timerUs } from "../../scenario/evidence/manifests.ts";
import { type TimerContext, warnOfOptimism, withTimer } from "../../scenario/evidence/timers.ts";
import type { EntryPointInput } from "../../scenario/schema/entry-points.ts";
import { placeBelow } from "../../scenario/shape.ts";

/** The defaults of a BFDProfile. */
const BFD = { intervalMs: 300, multiplier: 3 };

export function withPeerTimers(
  input: EntryPointInput,
  { rawManifests }: WrittenObjects,
  context: TimerContext,
): EntryPointInput {
  const peers = productManifestsOf(rawManifests, "BGPPeer");
  const slow = peers.filter((peer) => textIn(peer, "spec", "bfdProfile") === "");
  if (slow.length > 0) {
    const message = `BFD is simulated, but BGPPeer ${listText(slow.map(nameIn))} has no bfdProfile, so a lost node gets traffic until the hold time ends`;
    if (input.bfd !== undefined) warnOfOptimism("bfd", message, context);
    const holds = slow.map((peer) => ({
      us: timerUs(textIn(peer, "spec", "holdTime")),
      source: `the holdTime of BGPPeer ${nameIn(peer)}`,
    }));
    return withTimer(input, "hold", holds, context);
  }
  const { multiplier = ENTRY_POINT_DEFAULTS.bfdMultiplier } = input.bfd ?? {};
  const intervals = productManifestsOf(rawManifests, "BFDProfile")
    .filter((profile) => peers.some((peer) => textIn(peer, "spec", "bfdProfile") === nameIn(profile)))
    .map((profile) => {
      // The router waits for the speaker's multiplier times its transmit interval (RFC 5880, section 6.8.4).
      const intervalMs = Number(textIn(profile, "spec", "transmitInterval")) || BFD.intervalMs;
      const count = Number(textIn(profile, "spec", "detectMultiplier")) || BFD.multiplier;
      const us = Math.round((intervalMs * count) / multiplier) * MILLISECOND;
      return { us, source: `BFDProfile ${nameIn(profile)}` };
    });
  const below = { ...context, place: placeBelow(context.place, "bfd") };
  return intervals.length === 0
    ? input
    : { ...input, bfd: withTimer(input.bfd ?? {}, "interval", intervals, below) };
}
