/** Reads kubeadm's ClusterConfiguration: the address of the API, and the timers that decide when pods leave a lost node. */

import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import type { Field } from "../../kube/read/field.ts";
import { defaultTolerations } from "../compile/control-plane.ts";
import type { ObjectContext, WrittenObjects } from "../compile/objects.ts";
import type { ControlPlaneInput } from "../schema/control-plane.ts";
import { placeBelow } from "../shape.ts";
import { assumeFact } from "./facts.ts";
import { hostIn, nodeResolver } from "./hosts.ts";
import { manifestsOf, nameIn, textIn, timerUs } from "./manifests.ts";
import { type Timer, type TimerContext, warnOfOptimism, withTimer } from "./timers.ts";

/** Without a load balancer in front of the API servers, kubeadm's endpoint is the address of the first node. */
export function withKubeadmEndpoint(
  input: ControlPlaneInput,
  written: WrittenObjects,
  context: ObjectContext,
): ControlPlaneInput {
  const { nodes = [], apiServer, mode } = input;
  const [address] = kubeadmEndpoints(written);
  if (address === undefined || apiServer?.clients !== undefined || mode === "ideal") return input;
  const node = nodeResolver(nodes, written)(hostIn(address).host);
  if (node === undefined || !nodes.includes(node) || !context.facts?.use("singleNode")) return input;
  const text = `workers reach the API only through ${node}, which is kubeadm's controlPlaneEndpoint`;
  assumeFact(context, text, "controlPlane.apiServer.clients");
  return { ...input, apiServer: { ...apiServer, clients: { node } } };
}

export function kubeadmEndpoints({ rawManifests }: WrittenObjects): string[] {
  const inMaps = manifestsOf(rawManifests, "ConfigMap")
    .filter((one) => isKubeadmConfig(one, "ConfigMap"))
    .map(
      (one) => /^ *controlPlaneEndpoint: *["']?(\S+)/m.exec(textIn(one, "data", "ClusterConfiguration"))?.[1],
    );
  const inFiles = manifestsOf(rawManifests, "ClusterConfiguration").map((one) =>
    textIn(one, "controlPlaneEndpoint"),
  );
  return [...inMaps, ...inFiles].flatMap((address) => address || []);
}

export function isKubeadmConfig(object: Field, kind: string): boolean {
  return kind === "ConfigMap" && nameIn(object) === "kubeadm-config";
}

export function withKubeadmTimers(
  input: ControlPlaneInput,
  { rawManifests }: WrittenObjects,
  { place, problems }: TimerContext,
): ControlPlaneInput {
  const manifest = manifestsOf(rawManifests, "ConfigMap").find((one) => isKubeadmConfig(one, "ConfigMap"));
  if (manifest === undefined) return input;
  const text = textIn(manifest, "data", "ClusterConfiguration");
  const at = (component: string) => ({ place: placeBelow(place, "controlPlane", component), problems });
  // Admission has already given the pods their tolerations.
  const toleration = flagIn(text, "default-unreachable-toleration-seconds");
  const usedUs = defaultTolerations(input.apiServer ?? {}).unreachable * SECOND;
  const message = `pods are evicted after ${durationText(usedUs)}, but ${toleration.source} makes it ${durationText(toleration.us)}`;
  if (toleration.us > usedUs) warnOfOptimism("defaultUnreachableTolerationSeconds", message, at("apiServer"));
  const grace = flagIn(text, "node-monitor-grace-period");
  return {
    ...input,
    controllerManager: withTimer(
      input.controllerManager ?? {},
      "nodeMonitorGracePeriod",
      [grace],
      at("controllerManager"),
    ),
  };
}

/** `extraArgs` is a mapping up to v1beta3, and a list of names and values since v1beta4. */
function flagIn(text: string, flag: string): Timer {
  const value = new RegExp(`^[^#\\n]*${flag}["']?(?:,?\\s+value)?: *["']?([\\w.]+)`, "m").exec(text)?.[1];
  return { us: timerUs(value ?? ""), source: `${flag} in kubeadm-config` };
}
