/** Compiles `spec.topology.routing`. */
import { durationText } from "../../base/units/duration-text.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { Liveness, Routing } from "../../topology/routing.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { ROUTING_DEFAULTS } from "../defaults.ts";
import { durationUs, variateUs } from "../scalars.ts";
import type { RoutingInput } from "../schema/routing.ts";
import { addProblem, type Place } from "../shape.ts";

const PATH = ["topology", "routing"] as const;

/** The fields of each protocol's timers. `ratio` is the usual timeout in intervals (RFC 2328 C.3, RFC 4271 10). */
const TIMERS = {
  ospf: { interval: "hello", timeout: "dead", ratio: 4, usual: ROUTING_DEFAULTS.dead },
  bgp: { interval: "keepalive", timeout: "hold", ratio: 3, usual: ROUTING_DEFAULTS.hold },
} as const;

const PROTOCOLS_OF_FIELDS = [
  ["hello", ["ospf"]],
  ["dead", ["ospf"]],
  ["keepalive", ["bgp"]],
  ["hold", ["bgp"]],
  ["connectRetry", ["bgp"]],
  ["bfd", ["ospf", "bgp"]],
] as const;

/** `place` is the location of `spec`. */
export function compileRouting(input: RoutingInput, place: Place, problems: Problems): Routing {
  const { protocol, convergence = "0", connectRetry = ROUTING_DEFAULTS.connectRetry } = input;
  for (const [field, protocols] of PROTOCOLS_OF_FIELDS) {
    if (input[field] === undefined || protocols.some((one) => one === protocol)) continue;
    const message = `expected ${field} only with protocol: ${protocols.join(" or ")}`;
    addProblem(place, [...PATH, field], { message, value: input[field] }, problems);
  }
  if (protocol === undefined) return { kind: "convergence", timeUs: variateUs(convergence) };
  const liveness = protocolLiveness(input, protocol, place, problems);
  const bfd = input.bfd && { bfd: bfdLiveness(input.bfd, place, problems) };
  return protocol === "ospf"
    ? { kind: "ospf", hello: liveness, ...bfd }
    : { kind: "bgp", keepalive: liveness, connectRetryUs: durationUs(connectRetry), ...bfd };
}

function protocolLiveness(
  input: RoutingInput,
  protocol: keyof typeof TIMERS,
  place: Place,
  problems: Problems,
): Liveness {
  const { interval, timeout, ratio, usual } = TIMERS[protocol];
  const [givenInterval, givenTimeout] = [input[interval], input[timeout]];
  const derivedUs = givenInterval === undefined ? durationUs(usual) : ratio * durationUs(givenInterval);
  const timeoutUs = givenTimeout === undefined ? derivedUs : durationUs(givenTimeout);
  const intervalUs = givenInterval === undefined ? timeoutUs / ratio : durationUs(givenInterval);
  if (intervalUs >= timeoutUs) {
    const message = `expected ${interval} to be shorter than ${timeout}`;
    addProblem(place, [...PATH, interval], { message, value: givenInterval }, problems);
  }
  if (givenTimeout === undefined && input.bfd === undefined) {
    const text = `${protocol.toUpperCase()} has a ${timeout} time of ${durationText(timeoutUs)} and no BFD`;
    addAssumption(place, `topology.routing.${timeout}`, text, problems, KEY);
  }
  return { intervalUs, timeoutUs };
}

function bfdLiveness(input: NonNullable<RoutingInput["bfd"]>, place: Place, problems: Problems): Liveness {
  const { interval = ROUTING_DEFAULTS.bfdInterval, multiplier = ROUTING_DEFAULTS.bfdMultiplier } = input;
  if (input.interval === undefined || input.multiplier === undefined) {
    const text = `BFD gives up a link after ${multiplier} × ${interval}`;
    addAssumption(place, "topology.routing.bfd", text, problems, KEY);
  }
  return { intervalUs: durationUs(interval), timeoutUs: multiplier * durationUs(interval) };
}
