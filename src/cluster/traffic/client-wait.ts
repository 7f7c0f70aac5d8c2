/**
 * How long users wait for a server that does not respond, which decides whether a proxy's next try is in time.
 *
 * An `nginx` entry point, the `redispatch` of a `loadBalancer` and the `ejection` of an ingress controller use the
 * shortest client `timeout` of all Services.
 */
import type { Micros } from "../../base/units/time.ts";
import type { RetryPolicy } from "../entry-points/entry-point.ts";
import type { Model } from "../model/model.ts";
import type { TrafficModel } from "../model/network.ts";
import { SILENCE_US } from "../network/rules/outcome.ts";

export function clientWaitUs({ load }: Model, { namespace, service }: TrafficModel): Micros {
  const timeoutUs = load?.users.get(`${namespace}/${service}`)?.timeoutUs ?? Infinity;
  return Number.isFinite(timeoutUs) ? timeoutUs : SILENCE_US;
}

/** A proxy's retry after a timeout helps only a client that is still waiting. */
export function retriesWithin(policy: RetryPolicy, waitUs: Micros): RetryPolicy {
  const onTimeout = (policy.connectTimeoutUs ?? Infinity) < waitUs;
  return onTimeout === policy.onTimeout ? policy : { ...policy, onTimeout };
}

/** For the decisions that an entry point makes for all Services at once. */
export function shortestClientWaitUs(model: Model): Micros {
  const external = model.traffic.filter(({ inCluster }) => inCluster !== true);
  return external.length === 0
    ? SILENCE_US
    : Math.min(...external.map((users) => clientWaitUs(model, users)));
}
