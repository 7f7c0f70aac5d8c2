/** Makes the proxy of a mesh outlive a preStop sleep. Once the proxy has exited, no request reaches the application. */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { SECOND } from "../../base/units/time.ts";
import { ISTIO_PROXY_CONFIG, MESHES } from "../../kube/api/meshes.ts";
import { parsedProxyConfig } from "../../kube/read/proxy-config.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { type RemedyStep, setMembers } from "./remedy.ts";

/** The time for the requests that are in progress when the sleep ends. */
const MARGIN_SECONDS = 5;

/** Returns undefined if the pods have no proxy that exits by the end of the sleep. */
export function longerProxyDrain(
  { source, paths: { pod }, workload, manifests }: FixTarget,
  sleepSeconds: number,
): Pick<RemedyStep, "summary" | "edits"> | undefined {
  const proxy = manifests.meshProxyOf(workload);
  if (source === undefined || pod === undefined || proxy === undefined) return undefined;
  if (proxy.outlivesApplication || proxy.drainUs > sleepSeconds * SECOND) return undefined;
  const { drainSetting } = MESHES[proxy.mesh];
  const seconds = Math.ceil(sleepSeconds) + MARGIN_SECONDS;
  const config = withSetting(
    workload.template.annotations[ISTIO_PROXY_CONFIG] ?? "",
    drainSetting,
    `${seconds}s`,
  );
  if (config === undefined) return undefined;
  const annotations =
    proxy.mesh === "Istio" ? { [ISTIO_PROXY_CONFIG]: config } : { [drainSetting]: String(seconds) };
  return {
    summary: `${seconds}s for ${proxy.mesh}'s ${drainSetting.split("/").at(-1)}`,
    edits: setMembers(source, [...pod.slice(0, -1), "metadata", "annotations"], annotations),
  };
}

/** Keeps the comments of YAML and the form of JSON. Returns undefined if the text is not a mapping. */
function withSetting(text: string, key: string, value: string): string | undefined {
  const config = parsedProxyConfig(text);
  if (config === undefined) return undefined;
  const changed = { ...config, [key]: value };
  if (text.trimStart().startsWith("{")) return JSON.stringify(changed);
  const appended = `${text.trimEnd()}\n${key}: ${value}\n`.trimStart();
  return !(key in config) && isDeepEqual(parsedProxyConfig(appended), changed)
    ? appended
    : writeYaml(changed);
}
