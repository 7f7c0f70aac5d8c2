/**
 * Gives a chart the `.Capabilities.APIVersions` of a cluster, which `GetVersionSet` in Helm's pkg/action/action.go
 * reads from the API server. Without a cluster, Helm has no kinds, but every version that Kubernetes ever had.
 */

import { mappingAt, textAt, valueAt } from "../../base/units/plain-data.ts";
import { decodeText } from "../../base/units/text.ts";
import { Problems } from "../../kube/read/problems.ts";
import { readManifestYaml } from "../../kube/read/yaml-reader.ts";
import type { HelmOptions } from "../types.ts";
import type { ChartStage } from "./chart-stage.ts";
import { listOf } from "./documents.ts";

/** What Kubernetes 1.34 serves by default. */
const SERVED = Object.entries({
  v1: "Binding ComponentStatus ConfigMap Endpoints Event LimitRange Namespace Node PersistentVolume PersistentVolumeClaim Pod PodTemplate ReplicationController ResourceQuota Secret Service ServiceAccount",
  "admissionregistration.k8s.io/v1":
    "MutatingWebhookConfiguration ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration",
  "apiextensions.k8s.io/v1": "CustomResourceDefinition",
  "apiregistration.k8s.io/v1": "APIService",
  "apps/v1": "ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet",
  "authentication.k8s.io/v1": "SelfSubjectReview TokenReview",
  "authorization.k8s.io/v1":
    "LocalSubjectAccessReview SelfSubjectAccessReview SelfSubjectRulesReview SubjectAccessReview",
  "autoscaling/v1": "HorizontalPodAutoscaler",
  "autoscaling/v2": "HorizontalPodAutoscaler",
  "batch/v1": "CronJob Job",
  "certificates.k8s.io/v1": "CertificateSigningRequest",
  "coordination.k8s.io/v1": "Lease",
  "discovery.k8s.io/v1": "EndpointSlice",
  "events.k8s.io/v1": "Event",
  "flowcontrol.apiserver.k8s.io/v1": "FlowSchema PriorityLevelConfiguration",
  "networking.k8s.io/v1": "IPAddress Ingress IngressClass NetworkPolicy ServiceCIDR",
  "node.k8s.io/v1": "RuntimeClass",
  "policy/v1": "PodDisruptionBudget",
  "rbac.authorization.k8s.io/v1": "ClusterRole ClusterRoleBinding Role RoleBinding",
  "resource.k8s.io/v1": "DeviceClass ResourceClaim ResourceClaimTemplate ResourceSlice",
  "scheduling.k8s.io/v1": "PriorityClass",
  "storage.k8s.io/v1":
    "CSIDriver CSINode CSIStorageCapacity StorageClass VolumeAttachment VolumeAttributesClass",
}).flatMap(([version, kinds]) => [version, ...kinds.split(" ").map((kind) => `${version}/${kind}`)]);

const BUILT_IN_GROUPS = new Set(["extensions", ...SERVED.map((version) => version.split("/")[0])]);
const ASKS_FOR_PRERELEASE = /(APIVersions\.Has\s+")(?=([\w.]+)\/v\d(?:alpha|beta)\d")/g;

/** Returns the argument of `--api-versions`. Argo CD passes an Application's own list instead of the cluster's. */
export function apiVersionsFor(chart: ChartStage, options: HelmOptions | undefined): string {
  const own = options?.apiVersions ?? [];
  if (options?.caller === "argo" && own.length > 0) return own.join(",");
  return [...SERVED, ...customResourcesOf(chart), ...own].join(",");
}

/** No flag removes a version from Helm's list, so the staged templates ask for a name that is not in it. */
export function hideRemovedVersions({ stage }: ChartStage): void {
  for (const [path, content] of stage) {
    if (!path.includes("/templates/")) continue;
    const text = textOf(content);
    const changed = text.replace(ASKS_FOR_PRERELEASE, (call, _, group: string) =>
      BUILT_IN_GROUPS.has(group) ? `${call}removed.` : call,
    );
    if (changed !== text) stage.set(path, changed);
  }
}

/** Helm installs the definitions in crds/ before it renders. They are large, so they are parsed only if asked for. */
function customResourcesOf({ stage }: ChartStage): string[] {
  const textsIn = (folder: string): string[] =>
    [...stage].flatMap(([path, content]) => (path.includes(`/${folder}/`) ? textOf(content) : []));
  const asking = textsIn("templates").filter((text) => text.includes("APIVersions"));
  const isAskedFor = (text: string): boolean =>
    [...text.matchAll(/\bgroup"?: *["']?(\w[\w.-]+)/g)].some(([, group]) =>
      asking.some((template) => template.includes(`${group}/`)),
    );
  return textsIn("crds")
    .filter(isAskedFor)
    .flatMap((text) => readManifestYaml(text, "", new Problems()))
    .flatMap(({ data }) => {
      const spec = mappingAt(data, "spec");
      return listOf(spec.versions)
        .filter((version) => valueAt(version, ["served"]) !== false)
        .map((version) => `${textAt(spec, "group")}/${textAt(version, "name")}`)
        .flatMap((version) => [version, `${version}/${textAt(spec, "names", "kind")}`]);
    })
    .filter((version) => /^[\w./-]+$/.test(version));
}

function textOf(content: Uint8Array | string): string {
  return typeof content === "string" ? content : decodeText(content);
}
