/** Reads the annotations that configure the proxy of a mesh. */
import { isMapping, valueAt } from "../../base/units/plain-data.ts";
import { parseQuantity, QUANTITY_EXPECTED } from "../../base/units/quantity.ts";
import { parseCompactDuration } from "../../base/units/time.ts";
import { INJECTED_SIDECARS, ISTIO_PROXY_CONFIG, MESHES } from "../api/meshes.ts";
import type { Field } from "./field.ts";
import { readFullYaml } from "./yaml.ts";

/** The settings in `proxy.istio.io/config` that are simulated. The annotation can be replaced by their JSON. */
interface IstioProxyConfig {
  readonly holdApplicationUntilProxyStarts?: true;
  readonly terminationDrainDuration?: string;
  readonly proxyMetadata?: { readonly EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true" };
}

export function istioProxyConfig(text: string | undefined): IstioProxyConfig {
  const config = parsedProxyConfig(text) ?? {};
  const drain = config.terminationDrainDuration;
  const waits = String(valueAt(config, ["proxyMetadata", "EXIT_ON_ZERO_ACTIVE_CONNECTIONS"])) === "true";
  return {
    ...(config.holdApplicationUntilProxyStarts === true && { holdApplicationUntilProxyStarts: true }),
    ...(isDuration(drain) && { terminationDrainDuration: drain }),
    ...(waits && { proxyMetadata: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true" } }),
  };
}

/** Returns all settings, or undefined if the text is not a mapping. */
export function parsedProxyConfig(text = ""): Readonly<Record<string, unknown>> | undefined {
  if (text.trim() === "") return {};
  const { data, errors } = readFullYaml(text);
  return errors.length === 0 && isMapping(data) ? data : undefined;
}

function isDuration(value: unknown): value is string {
  return typeof value === "string" && (parseCompactDuration(value) ?? -1) >= 0;
}

const QUANTITY_ANNOTATIONS = INJECTED_SIDECARS.flatMap(({ resourceAnnotations: { requests, limits } }) => [
  ...Object.values(requests),
  ...Object.values(limits),
]);

/** The API server accepts any text in an annotation, so an invalid value is only a warning. */
export function checkProxyAnnotations(annotations: Field): void {
  if (!annotations.present) return;
  const check = (key: string, isValid: (text: string) => boolean, expected: string): void => {
    const field = annotations.at(key);
    if (typeof field.value === "string" && !isValid(field.value))
      field.problem(`expected ${expected}; the proxy's default is simulated`, { warning: "invalidValue" });
  };
  for (const key of QUANTITY_ANNOTATIONS)
    check(key, (text) => (parseQuantity(text) ?? -1n) >= 0n, QUANTITY_EXPECTED);
  check(MESHES.Linkerd.drainSetting, (text) => /^\d+$/.test(text), "a whole number of seconds");
  check(
    ISTIO_PROXY_CONFIG,
    (text) => {
      const config = parsedProxyConfig(text);
      return config !== undefined && isDuration(config.terminationDrainDuration ?? "0s");
    },
    'a YAML mapping, in which terminationDrainDuration is a duration such as "30s"',
  );
}
