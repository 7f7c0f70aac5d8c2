/** Reads and writes the annotation with a proxy's own settings. */
import { isDeepEqual, isMapping, valueAt } from "../../base/units/plain-data.ts";
import { parseCompactDuration } from "../../base/units/time.ts";
import type { AnnotationCheck } from "../../kube/read/meshes.ts";
import { readFullYaml, writeYaml } from "../../kube/read/yaml.ts";

/** Its value is YAML. */
export const PROXY_CONFIG = "proxy.istio.io/config";

export const PROXY_CONFIG_CHECK: AnnotationCheck = {
  key: PROXY_CONFIG,
  isValid(text) {
    const config = parsedProxyConfig(text);
    return config !== undefined && isDuration(config.terminationDrainDuration ?? "0s");
  },
  expected: 'a YAML mapping, in which terminationDrainDuration is a duration such as "30s"',
};

/** The settings in `proxy.istio.io/config` that are simulated. The annotation can be replaced by their JSON. */
interface ProxyConfig {
  readonly holdApplicationUntilProxyStarts?: true;
  readonly terminationDrainDuration?: string;
  readonly proxyMetadata?: { readonly EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true" };
}

export function proxyConfig(text: string | undefined): ProxyConfig {
  const config = parsedProxyConfig(text) ?? {};
  const drain = config.terminationDrainDuration;
  const waits = String(valueAt(config, ["proxyMetadata", "EXIT_ON_ZERO_ACTIVE_CONNECTIONS"])) === "true";
  return {
    ...(config.holdApplicationUntilProxyStarts === true && { holdApplicationUntilProxyStarts: true }),
    ...(isDuration(drain) && { terminationDrainDuration: drain }),
    ...(waits && { proxyMetadata: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true" } }),
  };
}

/** Keeps the comments of YAML and the form of JSON. Returns undefined if the text is not a mapping. */
export function withSetting(text: string, key: string, value: string): string | undefined {
  const config = parsedProxyConfig(text);
  if (config === undefined) return undefined;
  const changed = { ...config, [key]: value };
  if (text.trimStart().startsWith("{")) return JSON.stringify(changed);
  const appended = `${text.trimEnd()}\n${key}: ${value}\n`.trimStart();
  return !(key in config) && isDeepEqual(parsedProxyConfig(appended), changed)
    ? appended
    : writeYaml(changed);
}

/** Returns all settings, or undefined if the text is not a mapping. */
function parsedProxyConfig(text = ""): Readonly<Record<string, unknown>> | undefined {
  if (text.trim() === "") return {};
  const { data, errors } = readFullYaml(text);
  return errors.length === 0 && isMapping(data) ? data : undefined;
}

function isDuration(value: unknown): value is string {
  return typeof value === "string" && (parseCompactDuration(value) ?? -1) >= 0;
}
