/** Compiles the annotations with which an Ingress changes how ingress-nginx retries the requests to its backends. */

import { SECOND } from "../../base/units/time.ts";
import type { IngressRetries } from "../../cluster/entry-points/rules/model.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { RouteObject } from "../../kube/api/routes.ts";
import { exposures } from "../../kube/rules/exposure.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { ENTRY_POINT_DEFAULTS } from "../defaults.ts";
import { manifestsOf, nameIn, textIn } from "../evidence/manifests.ts";
import { durationUs } from "../scalars.ts";
import type { EntryPointInput } from "../schema/entry-points.ts";
import type { WrittenObjects } from "./objects.ts";

const PROXY = "nginx.ingress.kubernetes.io/proxy-";

/** Returns the settings for the requests that a route forwards. The entry point's fields override its annotations. */
export function ingressRetries(input: EntryPointInput, shared: Labels, route?: RouteObject): IngressRetries {
  const annotations = route?.kind === "Ingress" ? { ...shared, ...route.metadata.annotations } : shared;
  // ingress-nginx ignores a value that is not a whole number, such as "30s".
  const numberOf = (name: string): number | undefined => {
    const text = annotations[PROXY + name] ?? "";
    return /^\d+$/.test(text) ? Number(text) : undefined;
  };
  const [seconds, tries] = [numberOf("connect-timeout"), numberOf("next-upstream-tries")];
  const conditions = (annotations[`${PROXY}next-upstream`] || "error timeout").split(" ");
  const isRetried = (condition: string): boolean =>
    conditions.includes(condition) && !conditions.includes("off");
  return {
    connectTimeoutUs:
      input.connectTimeout === undefined && seconds !== undefined
        ? seconds * SECOND
        : durationUs(input.connectTimeout ?? ENTRY_POINT_DEFAULTS.connectTimeout),
    tries: input.tries ?? (tries === 0 ? Infinity : tries) ?? ENTRY_POINT_DEFAULTS.tries,
    retriesRefusals: isRetried("error"),
    retriesTimeouts: isRetried("timeout"),
  };
}

/** Returns the settings of the Services whose Ingress changes them, by `namespace/name`. */
export function annotatedRetries(
  input: EntryPointInput,
  shared: Labels,
  objects: readonly KubernetesObject[],
  warn: (message: string, service: string) => void,
): Record<string, IngressRetries> {
  const defaults = JSON.stringify(ingressRetries(input, shared));
  return Object.fromEntries(
    [...exposures(objects)].flatMap(([service, { proxyRoutes }]) => {
      // A canary inherits these settings from the plain Ingress, whatever its own annotations say.
      const [route, ...others] = proxyRoutes.filter(({ canary }) => canary === undefined);
      const retries = ingressRetries(input, shared, route);
      const text = JSON.stringify(retries);
      if (others.some((other) => JSON.stringify(ingressRetries(input, shared, other)) !== text))
        warn(
          `the routes to Service ${service} differ in their timeouts or retries, so those of ${route?.kind} ${route?.metadata.name} apply to all its requests`,
          service,
        );
      return text === defaults ? [] : [[service, retries]];
    }),
  );
}

/** Returns the settings in the controller's ConfigMap as the annotations whose defaults they are. */
export function controllerDefaults(
  { workload }: EntryPointInput,
  { objects, configuration, rawManifests }: WrittenObjects,
): Labels {
  const controller = objects.find((one) => subjectOf(one) === workload);
  if (controller === undefined) return {};
  // The chart names the ConfigMap like the controller.
  const name =
    /--configmap[= ]\S*\/(\S+)/.exec(configuration.linesOf(controller).join("\n"))?.[1] ??
    controller.metadata.name;
  const manifest = manifestsOf(rawManifests, "ConfigMap").find(
    (one) =>
      nameIn(one) === name &&
      (textIn(one, "metadata", "namespace") || "default") === controller.metadata.namespace,
  );
  const keys = ["connect-timeout", "next-upstream", "next-upstream-tries"];
  return Object.fromEntries(keys.map((key) => [PROXY + key, textIn(manifest, "data", `proxy-${key}`)]));
}
