/**
 * The fields in which an invalid value is only a warning. Either the simulation does not read them, or it only
 * compares their text with other text, so it gives the same result whether or not the value is valid.
 */
import type { YamlPath } from "../yaml-document.ts";
import { itemTypeOf, TYPES } from "./types.ts";

/** The fields by their API type in fields.ts. */
const INERT: ReadonlyMap<string, readonly string[]> = new Map(
  [
    "ObjectMeta annotations labels finalizers generation resourceVersion selfLink deletionGracePeriodSeconds",
    "PodSpec activeDeadlineSeconds automountServiceAccountToken dnsConfig dnsPolicy enableServiceLinks",
    "PodSpec ephemeralContainers hostAliases hostIPC hostPID hostUsers hostname hostnameOverride imagePullSecrets",
    "PodSpec os securityContext serviceAccount serviceAccountName setHostnameAsFQDN subdomain",
    "Container args command env envFrom image imagePullPolicy resizePolicy restartPolicyRules securityContext",
    "Container stdin stdinOnce terminationMessagePath terminationMessagePolicy tty volumeDevices volumeMounts",
    "Container workingDir",
    "ContainerPort name protocol",
    "Lifecycle postStart stopSignal",
    "Probe exec",
    "HTTPGetAction host httpHeaders path protocol scheme",
    "TCPSocketAction host",
    "GRPCAction service",
    "Volume name configMap downwardAPI emptyDir gitRepo hostPath image nfs projected secret",
    "Volume cephfs fc flexVolume flocker glusterfs quobyte scaleIO storageos",
    "PersistentVolumeClaimVolumeSource readOnly",
    "DeploymentSpec revisionHistoryLimit",
    "DaemonSetSpec revisionHistoryLimit",
    "StatefulSetSpec revisionHistoryLimit serviceName",
    "JobSpec managedBy manualSelector selector successPolicy ttlSecondsAfterFinished",
    "CronJobSpec failedJobsHistoryLimit successfulJobsHistoryLimit",
    "ServiceSpec allocateLoadBalancerNodePorts clusterIPs externalIPs externalName healthCheckNodePort ipFamilies",
    "ServiceSpec ipFamilyPolicy loadBalancerClass loadBalancerIP loadBalancerSourceRanges sessionAffinityConfig",
    "ServicePort appProtocol name nodePort",
    "IngressSpec ingressClassName tls",
    "IngressRule host",
    "PersistentVolumeClaimSpec dataSource dataSourceRef volumeAttributesClassName",
    "PersistentVolumeSpec hostPath mountOptions nfs persistentVolumeReclaimPolicy volumeAttributesClassName",
    "PersistentVolumeSpec cephfs fc flexVolume flocker glusterfs quobyte scaleIO storageos",
    "CSIPersistentVolumeSource controllerExpandSecretRef controllerPublishSecretRef fsType nodeExpandSecretRef",
    "CSIPersistentVolumeSource nodePublishSecretRef nodeStageSecretRef volumeAttributes",
    "StorageClass allowVolumeExpansion mountOptions parameters reclaimPolicy",
    "PriorityClass description",
    "RuntimeClass handler",
    "MutatingWebhook admissionReviewVersions matchPolicy reinvocationPolicy sideEffects",
    "ValidatingWebhook admissionReviewVersions matchPolicy sideEffects",
    "WebhookClientConfig caBundle url",
    "ServiceReference path port",
    "NodeSpec configSource externalID podCIDR podCIDRs",
    "NodeStatus addresses config daemonEndpoints features nodeInfo runtimeHandlers volumesAttached volumesInUse",
  ].reduce((types, line) => {
    const [type = "", ...fields] = line.split(" ");
    return types.set(type, [...(types.get(type) ?? []), ...fields]);
  }, new Map<string, string[]>()),
);

/** Whether the path, which starts at a value of this API type, leads to or into an inert field. */
export function isInert(type: string, [step, ...rest]: YamlPath): boolean {
  if (step === undefined) return false;
  if (typeof step === "number") return isInert(type, rest);
  if (INERT.get(type)?.includes(step) === true) return true;
  // A custom resource has no type here, but its metadata is that of every object.
  const inner = TYPES.get(type)?.get(step) ?? (step === "metadata" ? "ObjectMeta" : undefined);
  return inner !== undefined && isInert(itemTypeOf(inner), rest);
}
