/** Reads the annotations and the ConfigMap that change how ingress-nginx retries the requests to its backends. */
import { SECOND } from "../../base/units/time.ts";
import type { IngressRetries } from "../../cluster/entry-points/rules/model.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { RouteObject } from "../../kube/api/routes.ts";
import type { WrittenObjects } from "../../scenario/compile/objects.ts";
import { manifestsOf, nameIn, textIn } from "../../scenario/evidence/manifests.ts";

const PROXY = "nginx.ingress.kubernetes.io/proxy-";

export function retryReader(
  controller: KubernetesObject | undefined,
  written: WrittenObjects,
): (route: RouteObject | undefined) => Partial<IngressRetries> {
  const shared = controller === undefined ? {} : controllerDefaults(controller, written);
  return (route) =>
    retriesIn(route?.kind === "Ingress" ? { ...shared, ...route.metadata.annotations } : shared);
}

function retriesIn(annotations: Labels): Partial<IngressRetries> {
  // ingress-nginx ignores a value that is not a whole number, such as "30s".
  const numberOf = (name: string): number | undefined => {
    const text = annotations[PROXY + name] ?? "";
    return /^\d+$/.test(text) ? Number(text) : undefined;
  };
  const [seconds, tries] = [numberOf("connect-timeout"), numberOf("next-upstream-tries")];
  const conditions = annotations[`${PROXY}next-upstream`] ?? "";
  const words = conditions.split(" ");
  const isRetried = (condition: string): boolean => words.includes(condition) && !words.includes("off");
  return {
    ...(seconds !== undefined && { connectTimeoutUs: seconds * SECOND }),
    ...(tries !== undefined && { tries: tries === 0 ? Infinity : tries }),
    ...(conditions !== "" && { retriesRefusals: isRetried("error"), retriesTimeouts: isRetried("timeout") }),
  };
}

/** Returns the settings in the controller's ConfigMap as the annotations whose defaults they are. */
function controllerDefaults(
  controller: KubernetesObject,
  { configuration, rawManifests }: WrittenObjects,
): Labels {
  // The chart names the ConfigMap like the controller.
  const name =
    /--configmap[= ]\S*\/(\S+)/.exec(configuration.linesOf(controller).join("\n"))?.[1] ??
    controller.metadata.name;
  const manifest = manifestsOf(rawManifests, "ConfigMap").find(
    (configMap) =>
      nameIn(configMap) === name &&
      (textIn(configMap, "metadata", "namespace") || "default") === controller.metadata.namespace,
  );
  const keys = ["connect-timeout", "next-upstream", "next-upstream-tries"];
  return Object.fromEntries(keys.map((key) => [PROXY + key, textIn(manifest, "data", `proxy-${key}`)]));
}
