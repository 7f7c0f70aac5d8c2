// Generated from the files in src/remedies/fixes that export FIXES by npm run docs.
// biome-ignore-all assist/source/organizeImports: The generator sorts the paths by their characters.
import { FIXES_BY_PRODUCT } from "../../products/lists/fixes.ts";
import { mergedFixes } from "./fix.ts";
import { FIXES as admissionMissingObjects } from "./admission/missing-objects.ts";
import { FIXES as admissionPodAdmission } from "./admission/pod-admission.ts";
import { FIXES as admissionQuota } from "./admission/quota.ts";
import { FIXES as admissionWebhookOutage } from "./admission/webhook-outage.ts";
import { FIXES as adviceOnly } from "./advice-only.ts";
import { FIXES as byHandBandwidth } from "./by-hand/bandwidth.ts";
import { FIXES as byHandBarePod } from "./by-hand/bare-pod.ts";
import { FIXES as byHandNodeFencing } from "./by-hand/node-fencing.ts";
import { FIXES as byHandPlacedTimes } from "./by-hand/placed-times.ts";
import { FIXES as byHandReplicatedStore } from "./by-hand/replicated-store.ts";
import { FIXES as byHandSpanningStorage } from "./by-hand/spanning-storage.ts";
import { FIXES as containersAddresses } from "./containers/addresses.ts";
import { FIXES as containersAttachedVolumes } from "./containers/attached-volumes.ts";
import { FIXES as containersImages } from "./containers/images.ts";
import { FIXES as containersLifecycle } from "./containers/lifecycle.ts";
import { FIXES as containersOnDemand } from "./containers/on-demand.ts";
import { FIXES as containersProbes } from "./containers/probes.ts";
import { FIXES as controlPlaneSettings } from "./control-plane/settings.ts";
import { FIXES as data } from "./data.ts";
import { FIXES as entryPlaces } from "./entry-places.ts";
import { FIXES as entryTimers } from "./entry-timers.ts";
import { FIXES as etcdLayout } from "./etcd-layout.ts";
import { FIXES as failoverTimers } from "./failover-timers.ts";
import { FIXES as failover } from "./failover.ts";
import { FIXES as nodes } from "./nodes.ts";
import { FIXES as packing } from "./packing.ts";
import { FIXES as parallelSteps } from "./parallel-steps.ts";
import { FIXES as partitions } from "./partitions.ts";
import { FIXES as placedStores } from "./placed-stores.ts";
import { FIXES as priority } from "./priority.ts";
import { FIXES as quorumThirdMember } from "./quorum/third-member.ts";
import { FIXES as replicas } from "./replicas.ts";
import { FIXES as replication } from "./replication.ts";
import { FIXES as requestsBalancers } from "./requests/balancers.ts";
import { FIXES as requestsClients } from "./requests/clients.ts";
import { FIXES as requestsDiscovery } from "./requests/discovery.ts";
import { FIXES as requestsNetworkPolicies } from "./requests/network-policies.ts";
import { FIXES as requestsOverload } from "./requests/overload.ts";
import { FIXES as requestsServices } from "./requests/services.ts";
import { FIXES as requestsSlowNetwork } from "./requests/slow-network.ts";
import { FIXES as restart } from "./restart.ts";
import { FIXES as runbookStep } from "./runbook-step.ts";
import { FIXES as runbooksNewRunbooks } from "./runbooks/new-runbooks.ts";
import { FIXES as runbooksStepOrder } from "./runbooks/step-order.ts";
import { FIXES as runbooksSurgeUpgrade } from "./runbooks/surge-upgrade.ts";
import { FIXES as runbooksWayBack } from "./runbooks/way-back.ts";
import { FIXES as schedulingCapacitySettings } from "./scheduling/capacity-settings.ts";
import { FIXES as schedulingClusterLimits } from "./scheduling/cluster-limits.ts";
import { FIXES as schedulingLargerNodes } from "./scheduling/larger-nodes.ts";
import { FIXES as schedulingNodeAutoscaler } from "./scheduling/node-autoscaler.ts";
import { FIXES as schedulingNodeRules } from "./scheduling/node-rules.ts";
import { FIXES as schedulingOtherControllers } from "./scheduling/other-controllers.ts";
import { FIXES as schedulingResources } from "./scheduling/resources.ts";
import { FIXES as schedulingWorkloadSettings } from "./scheduling/workload-settings.ts";
import { FIXES as slowMembers } from "./slow-members.ts";
import { FIXES as spread } from "./spread.ts";
import { FIXES as storagePlaces } from "./storage-places.ts";
import { FIXES as storesAutomaticFailover } from "./stores/automatic-failover.ts";
import { FIXES as storesBackup } from "./stores/backup.ts";
import { FIXES as storesCleanCopies } from "./stores/clean-copies.ts";
import { FIXES as storesCorrectedSetting } from "./stores/corrected-setting.ts";
import { FIXES as storesDamageLimits } from "./stores/damage-limits.ts";
import { FIXES as storesPrimaryEndpoint } from "./stores/primary-endpoint.ts";
import { FIXES as strictReplication } from "./strict-replication.ts";
import { FIXES as tenantPool } from "./tenant-pool.ts";
import { FIXES as timers } from "./timers.ts";
import { FIXES as volumes } from "./volumes.ts";
import { FIXES as webhooks } from "./webhooks.ts";
import { FIXES as workloadManifests } from "./workload-manifests.ts";
import { FIXES as workloads } from "./workloads.ts";

export const FIXES = mergedFixes([
  admissionMissingObjects,
  admissionPodAdmission,
  admissionQuota,
  admissionWebhookOutage,
  adviceOnly,
  byHandBandwidth,
  byHandBarePod,
  byHandNodeFencing,
  byHandPlacedTimes,
  byHandReplicatedStore,
  byHandSpanningStorage,
  containersAddresses,
  containersAttachedVolumes,
  containersImages,
  containersLifecycle,
  containersOnDemand,
  containersProbes,
  controlPlaneSettings,
  data,
  entryPlaces,
  entryTimers,
  etcdLayout,
  failoverTimers,
  failover,
  nodes,
  packing,
  parallelSteps,
  partitions,
  placedStores,
  priority,
  quorumThirdMember,
  replicas,
  replication,
  requestsBalancers,
  requestsClients,
  requestsDiscovery,
  requestsNetworkPolicies,
  requestsOverload,
  requestsServices,
  requestsSlowNetwork,
  restart,
  runbookStep,
  runbooksNewRunbooks,
  runbooksStepOrder,
  runbooksSurgeUpgrade,
  runbooksWayBack,
  schedulingCapacitySettings,
  schedulingClusterLimits,
  schedulingLargerNodes,
  schedulingNodeAutoscaler,
  schedulingNodeRules,
  schedulingOtherControllers,
  schedulingResources,
  schedulingWorkloadSettings,
  slowMembers,
  spread,
  storagePlaces,
  storesAutomaticFailover,
  storesBackup,
  storesCleanCopies,
  storesCorrectedSetting,
  storesDamageLimits,
  storesPrimaryEndpoint,
  strictReplication,
  tenantPool,
  timers,
  volumes,
  webhooks,
  workloadManifests,
  workloads,
  ...Object.values(FIXES_BY_PRODUCT),
]);
