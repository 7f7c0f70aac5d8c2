/** The proxy of Linkerd 2.20: values.yaml of the chart linkerd-control-plane, partials/templates/_proxy.tpl and pkg/k8s/labels.go. */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ProxyLifecycle } from "../../kube/api/meshes.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { PodTemplate } from "../../kube/api/pods.ts";
import type { Mesh, NamespaceMeta } from "../../kube/read/meshes.ts";
import { ISTIO } from "../istio/proxy.ts";

const WAIT_BEFORE_EXIT = "config.alpha.linkerd.io/proxy-wait-before-exit-seconds";

export const LINKERD: Mesh = {
  name: "Linkerd",
  container: "linkerd-proxy",
  image: "cr.l5d.io/linkerd/proxy",
  resources: { requests: {}, limits: {} },
  resourceAnnotations: {
    requests: {
      cpu: "config.linkerd.io/proxy-cpu-request",
      memory: "config.linkerd.io/proxy-memory-request",
    },
    limits: { cpu: "config.linkerd.io/proxy-cpu-limit", memory: "config.linkerd.io/proxy-memory-limit" },
  },
  // The namespaceSelector of the proxy injector.
  ignoredNamespaces: ["kube-system", "cert-manager"],
  injects,
  // AppendNamespaceAnnotations in pkg/inject.
  inheritsNamespaceAnnotations: true,
  nativeAnnotations: ["", "beta.", "alpha."].map(
    (stage) => `config.${stage}linkerd.io/proxy-enable-native-sidecar`,
  ),
  oldControlPlane: /linkerd\/controller:(?:\w+-2\.1?\d\.|edge-2[0-5]\.)/,
  nativeSince: "2.20",
  lifecycle,
  drainSetting: WAIT_BEFORE_EXIT,
  // A pod that has nothing but a placeholder for the proxy is treated like a gateway of Istio.
  gatewayReadiness: ISTIO.gatewayReadiness,
  annotationChecks: [
    { key: WAIT_BEFORE_EXIT, isValid: (text) => /^\d+$/.test(text), expected: "a whole number of seconds" },
  ],
};

/** disabledByAnnotation in pkg/inject/report.go. */
function injects({ annotations }: PodTemplate, namespace: NamespaceMeta): boolean {
  if (namespace.labels["config.linkerd.io/admission-webhooks"] === "disabled") return false;
  const inject = annotations["linkerd.io/inject"] ?? namespace.annotations["linkerd.io/inject"];
  return inject === "enabled" || inject === "ingress";
}

/** The lifecycle in _proxy.tpl, whose preStop hook is the wait. */
function lifecycle(annotations: Labels, preStopUs: Micros): ProxyLifecycle {
  const waitSeconds = Number(/^\d+$/.exec(annotations[WAIT_BEFORE_EXIT] ?? "")?.[0] ?? 0);
  return {
    holdsApplication: annotations["config.linkerd.io/proxy-await"] !== "disabled",
    drainUs: Math.max(preStopUs, waitSeconds * SECOND),
    outlivesApplication: false,
  };
}
