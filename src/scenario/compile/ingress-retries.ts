/** Compiles how an ingress controller retries requests, from its entry point and from what the products read in the manifests. */

import type { IngressRetries } from "../../cluster/entry-points/rules/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { RouteObject } from "../../kube/api/routes.ts";
import { exposures } from "../../kube/rules/exposure.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { INGRESS_CONTROLLERS } from "../balancers/registry.ts";
import { ENTRY_POINT_DEFAULTS } from "../defaults.ts";
import { durationUs } from "../scalars.ts";
import type { EntryPointInput } from "../schema/entry-points.ts";
import type { WrittenObjects } from "./objects.ts";

/** Gives the settings for the requests that a route forwards, or without a route the controller's defaults. */
type RetriesOf = (route?: RouteObject) => IngressRetries;

/** The entry point's fields override the manifests. */
export function retriesOfRoutes(input: EntryPointInput, written: WrittenObjects): RetriesOf {
  const controller = written.objects.find((object) => subjectOf(object) === input.workload);
  const readers = INGRESS_CONTROLLERS.flatMap((product) => product.retryReader?.(controller, written) ?? []);
  const defaults: IngressRetries = {
    connectTimeoutUs: durationUs(ENTRY_POINT_DEFAULTS.connectTimeout),
    tries: ENTRY_POINT_DEFAULTS.tries,
    retriesRefusals: true,
    retriesTimeouts: true,
  };
  const stated: Partial<IngressRetries> = {
    ...(input.connectTimeout !== undefined && { connectTimeoutUs: durationUs(input.connectTimeout) }),
    ...(input.tries !== undefined && { tries: input.tries }),
  };
  return (route) => Object.assign({ ...defaults }, ...readers.map((read) => read(route)), stated);
}

/** Returns the settings of the Services whose Ingress changes them, by `namespace/name`. */
export function annotatedRetries(
  retriesOf: RetriesOf,
  objects: readonly KubernetesObject[],
  warn: (message: string, service: string) => void,
): Record<string, IngressRetries> {
  const defaults = JSON.stringify(retriesOf());
  return Object.fromEntries(
    [...exposures(objects)].flatMap(([service, { proxyRoutes }]) => {
      // A canary inherits these settings from the plain Ingress, whatever its own annotations say.
      const [route, ...others] = proxyRoutes.filter(({ canary }) => canary === undefined);
      const retries = retriesOf(route);
      const text = JSON.stringify(retries);
      if (others.some((other) => JSON.stringify(retriesOf(other)) !== text))
        warn(
          `the routes to Service ${service} differ in their timeouts or retries, so those of ${route?.kind} ${route?.metadata.name} apply to all its requests`,
          service,
        );
      return text === defaults ? [] : [[service, retries]];
    }),
  );
}
