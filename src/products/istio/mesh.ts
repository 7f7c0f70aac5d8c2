import { listText } from "../../base/words.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import type { InjectedWorkloads, MeshFacet } from "../../scenario/compile/mesh-facet.ts";
import { AMBIENT_MODE, INJECT, ISTIO } from "./proxy.ts";
import { PROXY_CONFIG, withSetting } from "./proxy-config.ts";
import { proxyPolicy } from "./retries.ts";

export const MESH: MeshFacet = {
  name: ISTIO.name,
  proxy: { policy: proxyPolicy, drainAnnotations },
  assumptions,
  // ConvertProtocol in pkg/config/kube.
  portProtocols: [
    [/^grpc(?:-|$)/i, "grpc"],
    [/^(?:http2(?:-|$)|kubernetes\.io\/h2c$)/i, "http2"],
    [/^(?:http(?:-|$)|kubernetes\.io\/ws$)/i, "http"],
    [/^(?:(?:tcp|udp|tls|https|mongo|mysql|redis)(?:-|$)|kubernetes\.io\/wss$)/i, "tcp"],
  ],
  unsimulatedModeOf: (labels) => (labels[AMBIENT_MODE.key] === "ambient" ? AMBIENT_MODE.name : undefined),
  gatewayPort: { name: "http2", port: 80 },
};

function assumptions({ all, withoutProxy }: InjectedWorkloads): string[] {
  const drains = all.some(
    ({ template: { spec } }) => spec.meshProxy?.mesh === ISTIO.name && !spec.meshProxy.outlivesApplication,
  );
  const declined = withoutProxy
    .filter(({ template, metadata }) => template.annotations[INJECT] === "true" && !controllerOf(metadata))
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  return [
    ...(drains ? ["Istio's terminationDrainDuration is not raised for the whole mesh"] : []),
    ...(declined.length > 0
      ? [`Istio injects no proxy into ${listText(declined)}, in spite of the annotation ${INJECT}`]
      : []),
  ];
}

function drainAnnotations(annotations: Labels, seconds: number): Labels | undefined {
  const config = withSetting(annotations[PROXY_CONFIG] ?? "", ISTIO.drainSetting, `${seconds}s`);
  return config === undefined ? undefined : { [PROXY_CONFIG]: config };
}
