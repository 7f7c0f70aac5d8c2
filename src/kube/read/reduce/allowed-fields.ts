/**
 * The fields of a manifest that the simulation reads. Nothing else is copied into a result or quoted in a message.
 *
 * A name allows its field at any depth, but only below fields that are allowed too: `name` does not reach into `env`.
 * test/kube/reduce.slow.test.ts fails if a reader asks for a field that is missing here and in its product.
 */
import type { MeshRouting } from "../meshes.ts";
import type { Operator } from "../operators/operator.ts";
import type { StorageDriver } from "../storage-driver.ts";

const names = (...lines: string[]): ReadonlySet<string> => new Set(lines.join(" ").split(" "));

/** `PARENT.NAME` allows a field in one place only, because the same name holds free text elsewhere. */
const FIELDS = names(
  // Objects and selectors
  "apiVersion kind metadata spec status name generateName namespace uid labels annotations creationTimestamp",
  "deletionTimestamp ownerReferences controller selector matchLabels matchExpressions matchExpressions.key operator",
  "matchExpressions.values type conditions conditions.reason lastTransitionTime phase group apiGroup",
  // Workloads
  "replicas template strategy updateStrategy rollingUpdate maxSurge maxUnavailable partition paused minReadySeconds",
  "progressDeadlineSeconds serviceName podManagementPolicy volumeClaimTemplates ordinals start",
  "persistentVolumeClaimRetentionPolicy whenDeleted whenScaled",
  // Jobs
  "parallelism completions completionMode activeDeadlineSeconds ttlSecondsAfterFinished backoffLimit suspend",
  "backoffLimitPerIndex maxFailedIndexes podReplacementPolicy podFailurePolicy rules action onPodConditions",
  "onExitCodes onExitCodes.values successPolicy succeededCount succeededIndexes managedBy manualSelector succeeded",
  "failed completedIndexes jobTemplate schedule timeZone startingDeadlineSeconds concurrencyPolicy",
  // Pods
  "containers initContainers nodeName spec.os overhead priority priorityClassName preemptionPolicy runtimeClassName",
  "schedulerName schedulingGates readinessGates conditionType restartPolicy terminationGracePeriodSeconds",
  "shareProcessNamespace hostNetwork hostPID hostIPC hostUsers startTime nominatedNodeName containerStatuses",
  "dnsPolicy dnsConfig nameservers enableServiceLinks evictionResponders",
  "initContainerStatuses state running startedAt restartCount allocatedResources lastState lastState.terminated finishedAt",
  "state.waiting waiting.reason state.terminated terminated.exitCode status.reason metadata.finalizers",
  // Containers
  "image imagePullPolicy resources requests limits ports containerPort hostPort hostIP protocol restartPolicyRules",
  "readinessProbe livenessProbe startupProbe initialDelaySeconds periodSeconds timeoutSeconds successThreshold",
  "failureThreshold lifecycle preStop postStart sleep seconds",
  "securityContext privileged allowPrivilegeEscalation capabilities add drop runAsNonRoot runAsUser seccompProfile",
  "appArmorProfile procMount windowsOptions hostProcess sysctls seLinuxOptions",
  // Placement
  "nodeSelector affinity nodeAffinity podAffinity podAntiAffinity requiredDuringSchedulingIgnoredDuringExecution",
  "preferredDuringSchedulingIgnoredDuringExecution nodeSelectorTerms matchFields matchFields.key matchFields.values",
  "weight preference podAffinityTerm labelSelector namespaceSelector namespaces matchLabelKeys mismatchLabelKeys",
  "topologyKey topologySpreadConstraints maxSkew minDomains whenUnsatisfiable nodeAffinityPolicy nodeTaintsPolicy",
  "tolerations tolerationSeconds taints effect",
  // Storage
  "volumes persistentVolumeClaim claimName ephemeral volumeClaimTemplate image.reference accessModes volumeMode",
  "storageClassName volumeName capacity claimRef required provisioner volumeBindingMode allowedTopologies",
  "matchLabelExpressions matchLabelExpressions.key matchLabelExpressions.values drivers topologyKeys count",
  "storageCapacity preventPodSchedulingIfMissing nodeTopology maximumVolumeSize attacher source persistentVolumeName",
  // Nodes, classes, budgets and quotas
  "lastHeartbeatTime unschedulable providerID allocatable images images.names sizeBytes nodeInfo kubeletVersion osImage",
  "declaredFeatures .value spec.value globalDefault handler podFixed scheduling minAvailable",
  "unhealthyPodEvictionPolicy disruptionsAllowed disruptedPods min max default defaultRequest maxLimitRequestRatio",
  "hard used scopes scopeSelector scopeName",
  // Services and network policies
  "clusterIP port targetPort nodePort publishNotReadyAddresses trafficDistribution externalTrafficPolicy",
  "internalTrafficPolicy sessionAffinity podSelector policyTypes ingress egress from to ipBlock cidr except endPort",
  "appProtocol",
  // Routes
  "ingressClassName rules.host http paths paths.path pathType backend defaultBackend service number hostnames",
  "parentRefs sectionName backendRefs matches matches.path path.value method matches.headers headers.value",
  "queryParams queryParams.value gatewayClassName listeners listeners.hostname allowedRoutes",
  // Load balancers
  "controllerName loadBalancerClass spec.loadBalancerIP serviceRef targetType targetGroupProtocol",
  // Webhooks
  "webhooks clientConfig failurePolicy objectSelector operations apiGroups rules.apiVersions rules.scope",
  // Autoscalers
  "scaleTargetRef minReplicas maxReplicas targetCPUUtilizationPercentage metrics resource containerResource container",
  "pods object external metric describedObject target target.value averageValue averageUtilization behavior scaleUp",
  "scaleDown stabilizationWindowSeconds tolerance selectPolicy policies policies.value",
  // Karpenter
  "requirements requirements.key requirements.values minValues startupTaints nodeClassRef expireAfter disruption",
  "consolidationPolicy consolidateAfter budgets nodes reasons duration lastPodEventTime terminationGracePeriod",
  // Devices
  "resourceClaims resourceClaimName resourceClaimTemplateName resourceClaimStatuses extendedResourceClaimStatus",
  "devices constraints exactly firstAvailable deviceClassName allocationMode adminAccess selectors cel cel.expression",
  "matchAttribute distinctAttribute allocation results request driver pool device consumedCapacity reservedFor",
  "extendedResourceName allNodes perDeviceNodeSelection pool.generation resourceSliceCount basic attributes",
  "sharedCounters consumesCounters counterSet counters allowMultipleAllocations validRange validValues step",
  // Gangs
  "schedulingGroup podGroupName workloadRef podGroup podGroupReplicaKey podGroups policy schedulingPolicy gang",
  "minCount schedulingConstraints topology topology.key disruptionMode all single parentCompositePodGroupName",
  "minMember scheduleTimeoutSeconds tasks maxRetry minSuccess status.pending dependsOn networkTopology mode highestTierName",
  "highestTierAllowed tier tierName members exactMatch regexMatch regexMatch.pattern labelMatch",
  // Kueue
  "nodeLabels nodeTaints topologyName parentName parent cohortName cohort queueingStrategy clusterQueue stopPolicy",
  "fairSharing resourceGroups coveredResources flavors nominalQuota borrowingLimit lendingLimit preemption",
  "withinClusterQueue reclaimWithinCohort borrowWithinCohort maxPriorityThreshold flavorFungibility whenCanBorrow",
  "whenCanPreempt admissionChecks queueName active podSets admission podSetAssignments resourceUsage resourceRequests",
  "reclaimablePods manageJobsWithoutQueueName managedJobsNamespaceSelector excludeResourcePrefixes quotaCheckStrategy",
  "deviceClassMappings deviceClassNames featureGates integrations frameworks enable preemptionStrategies",
  "waitForPodsReady blockAdmission timeout recoveryTimeout requeuingStrategy timestamp backoffBaseSeconds",
  "backoffMaxSeconds backoffLimitCount",
  // Taints and tolerations
  "tolerations.key tolerations.value taints.key taints.value startupTaints.key startupTaints.value nodeTaints.key",
  "nodeTaints.value",
);

/** The mappings whose keys the user chooses. They hold labels and amounts. */
export const MAPS = names(
  "labels additionalLabels nodeLabels selector matchLabels nodeSelector featureGates flavors disruptedPods",
  "requests limits overhead podFixed allocatable capacity allocatedResources consumedCapacity resourceUsage hard used",
  "min max default defaultRequest maxLimitRequestRatio resourceRequests.resources",
);

/** The mappings from a name to an attribute, a capacity or a counter of a device. Their values have the key `*`. */
export const DEVICE_MAPS = names("attributes capacity counters");

function closed(...tables: Readonly<Record<string, string>>[]): ReadonlyMap<string, ReadonlySet<string>> {
  const all = new Map<string, ReadonlySet<string>>();
  for (const [keys, members] of tables.flatMap((table) => Object.entries(table)))
    for (const key of keys.split(" ")) all.set(key, names(...(all.get(key) ?? []), members));
  return all;
}

/** These fields are allowed, but only with the members that are named here. Of most, only the presence matters. */
const CLOSED_FIELDS = {
  "httpGet tcpSocket grpc": "port",
  emptyDir: "medium sizeLimit",
  csi: "driver volumeHandle",
  ".parameters": "skuName skuname storageAccountType storageaccounttype replication-type type zones",
  "awsElasticBlockStore cinder portworxVolume": "volumeID",
  azureDisk: "diskURI",
  gcePersistentDisk: "pdName readOnly",
  iscsi: "iqn readOnly",
  rbd: "monitors pool image readOnly",
  "configMap secret projected downwardAPI hostPath local nfs azureFile cephfs fc flexVolume flocker": "",
  "gitRepo glusterfs photonPersistentDisk quobyte scaleIO storageos vsphereVolume": "",
  filters: "type",
  "attributes.* capacity.* counters.*": "int bool string version value requestPolicy",
  "exec matchConditions timeouts retry sessionPersistence kubelet transformations deviceClassMappings.sources":
    "",
  "minTaskMember subGroupPolicy partitionPolicy admissionChecksStrategy admissionScope concurrentAdmissionPolicy":
    "",
};

/** The fields of Kubernetes, with those that the storage systems and the meshes add. */
export interface AllowedFields {
  readonly open: ReadonlySet<string>;
  /** These are allowed only with the members that are named. */
  readonly closed: ReadonlyMap<string, ReadonlySet<string>>;
}

export function allowedFields(
  drivers: readonly StorageDriver[],
  routing: MeshRouting | undefined,
): AllowedFields {
  const parameters = drivers.flatMap(({ parameters = [] }) =>
    parameters.map((name) => ({ ".parameters": name })),
  );
  return {
    open: names(...FIELDS, ...(routing?.fields.open ?? [])),
    closed: closed(CLOSED_FIELDS, ...parameters, routing?.fields.closed ?? {}),
  };
}

/** The simulation reads only whether these are set, or a valid manifest needs them. Their text is replaced. */
export const PLACEHOLDER_FIELDS = names(
  "exec.command httpGet.host tcpSocket.host hostPath.path seccompProfile.localhostProfile spec.externalName",
  "appArmorProfile.localhostProfile seLinuxOptions.user seLinuxOptions.role sysctls.value",
);

/** The further fields of custom resources: those that several operators read, and each one's own. */
export interface OperatorFields {
  readonly text: ReadonlySet<string>;
  /** Those that hold a number, a switch or more fields. */
  readonly other: ReadonlySet<string>;
  /** The free-form configuration in a custom resource or an operator's ConfigMap, and the settings that are read. */
  readonly closed: ReadonlyMap<string, ReadonlySet<string>>;
  /** The values that are read, by `key` or `parent.key`. */
  readonly values: ReadonlyMap<string, RegExp>;
}

export function operatorFields(operators: readonly Operator[]): OperatorFields {
  return {
    text: names("size storage storageClass roles", ...operators.flatMap(({ fields }) => fields?.text ?? [])),
    other: names(
      "instances enabled users pod podTemplate podMetadata podDisruptionBudget statefulSet persistence pvc additionalLabels",
      "config",
      ...operators.flatMap(({ fields }) => fields?.other ?? []),
    ),
    closed: closed(...operators.map(({ fields }) => fields?.closed ?? {})),
    values: new Map(operators.flatMap(({ fields }) => Object.entries(fields?.values ?? {}))),
  };
}
