/** The schema of `spec.topology.routing`. */
import { z } from "zod";
import { ROUTING_DEFAULTS } from "../defaults.ts";
import { oneOf, optional, withExactlyOneOf } from "../fields.ts";
import { distribution, positiveDuration, wholeNumber } from "../scalars.ts";

const { dead, hold, connectRetry, bfdInterval, bfdMultiplier } = ROUTING_DEFAULTS;

export const routing = withExactlyOneOf(
  z.strictObject({
    protocol: optional(oneOf(["ospf", "bgp"]), "The routing protocol between the centres."),
    hello: optional(
      positiveDuration,
      `With OSPF: the interval between hello packets. Default: a quarter of \`dead\`.`,
    ),
    dead: optional(
      positiveDuration,
      `With OSPF: the time without a hello packet after which a router gives up the link. Default: four times \`hello\`, or ${dead}.`,
    ),
    keepalive: optional(
      positiveDuration,
      "With BGP: the interval between keepalive messages. Default: a third of `hold`.",
    ),
    hold: optional(
      positiveDuration,
      `With BGP: the time without a message after which a router gives up the link. Default: three times \`keepalive\`, or ${hold}.`,
    ),
    connectRetry: optional(
      positiveDuration,
      "With BGP: the longest interval between the attempts to connect again. It delays the use of a repaired link.",
      connectRetry,
    ),
    bfd: optional(
      z.strictObject({
        interval: optional(positiveDuration, "The interval between BFD packets.", bfdInterval),
        multiplier: optional(
          wholeNumber(1, 255),
          "The number of intervals without a packet after which a router gives up the link.",
          bfdMultiplier,
        ),
      }),
      "Bidirectional Forwarding Detection, which notices a silent failure sooner than the protocol's own timers.",
    ),
    convergence: optional(
      distribution,
      "Instead of a protocol: the time from the failure or the repair of a link until the routes have changed.",
    ),
  }),
  ["protocol", "convergence"],
);

export type RoutingInput = z.infer<typeof routing>;
