/** Makes the proxy of a mesh outlive a preStop sleep. Once the proxy has exited, no request reaches the application. */
import { SECOND } from "../../base/units/time.ts";
import { MESH_FACETS, proxyOf } from "../../scenario/compile/mesh-policies.ts";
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
  const seconds = Math.ceil(sleepSeconds) + MARGIN_SECONDS;
  const written = workload.template.annotations;
  // The annotations are left alone if any mesh cannot read its settings in them.
  if (MESH_FACETS.some((facet) => facet.proxy && !facet.proxy.drainAnnotations(written, seconds)))
    return undefined;
  const annotations = proxyOf(proxy.mesh).drainAnnotations(written, seconds);
  if (annotations === undefined) return undefined;
  return {
    summary: `${seconds}s for ${proxy.mesh}'s ${proxy.drainSetting.split("/").at(-1)}`,
    edits: setMembers(source, [...pod.slice(0, -1), "metadata", "annotations"], annotations),
  };
}
