// Generated from src/simplifications/*.ts by npm run docs.
import { SIMPLIFICATION as assumedCopyTime } from "../assumed-copy-time.ts";
import { SIMPLIFICATION as autoscalerFlag } from "../autoscaler-flag.ts";
import { SIMPLIFICATION as busyControlPlane } from "../busy-control-plane.ts";
import { SIMPLIFICATION as cachedAddress } from "../cached-address.ts";
import { SIMPLIFICATION as clientHop } from "../client-hop.ts";
import { SIMPLIFICATION as deletedPrimary } from "../deleted-primary.ts";
import { SIMPLIFICATION as earlyProxy } from "../early-proxy.ts";
import { SIMPLIFICATION as emptyVolume } from "../empty-volume.ts";
import { SIMPLIFICATION as formerControlPlane } from "../former-control-plane.ts";
import { SIMPLIFICATION as globalFailover } from "../global-failover.ts";
import { SIMPLIFICATION as hiddenCall } from "../hidden-call.ts";
import { SIMPLIFICATION as holdTimer } from "../hold-timer.ts";
import { SIMPLIFICATION as hungConnections } from "../hung-connections.ts";
import { SIMPLIFICATION as includedTtl } from "../included-ttl.ts";
import { SIMPLIFICATION as inputWarning } from "../input-warning.ts";
import { SIMPLIFICATION as keptBackup } from "../kept-backup.ts";
import { SIMPLIFICATION as keptLog } from "../kept-log.ts";
import { SIMPLIFICATION as killedRequests } from "../killed-requests.ts";
import { SIMPLIFICATION as laggingReplica } from "../lagging-replica.ts";
import { SIMPLIFICATION as launchedNodes } from "../launched-nodes.ts";
import { SIMPLIFICATION as leaseWebhook } from "../lease-webhook.ts";
import { SIMPLIFICATION as lockStore } from "../lock-store.ts";
import { SIMPLIFICATION as lossyCommits } from "../lossy-commits.ts";
import { SIMPLIFICATION as lostAddOn } from "../lost-add-on.ts";
import { SIMPLIFICATION as lostAutoscaler } from "../lost-autoscaler.ts";
import { SIMPLIFICATION as lostPartitions } from "../lost-partitions.ts";
import { SIMPLIFICATION as missingLoadBalancer } from "../missing-load-balancer.ts";
import { SIMPLIFICATION as missingObject } from "../missing-object.ts";
import { SIMPLIFICATION as primaryWithoutPods } from "../primary-without-pods.ts";
import { SIMPLIFICATION as protectedBackup } from "../protected-backup.ts";
import { SIMPLIFICATION as proxyTimeout } from "../proxy-timeout.ts";
import { SIMPLIFICATION as serviceAddress } from "../service-address.ts";
import { SIMPLIFICATION as singleNode } from "../single-node.ts";
import { SIMPLIFICATION as singleZone } from "../single-zone.ts";
import { SIMPLIFICATION as skippedEntryPoint } from "../skipped-entry-point.ts";
import { SIMPLIFICATION as slowRequests } from "../slow-requests.ts";
import { SIMPLIFICATION as standbyCentre } from "../standby-centre.ts";
import { SIMPLIFICATION as storeSetting } from "../store-setting.ts";
import { SIMPLIFICATION as strayEndpoints } from "../stray-endpoints.ts";
import { SIMPLIFICATION as survivingVolume } from "../surviving-volume.ts";
import { SIMPLIFICATION as undetectedStore } from "../undetected-store.ts";
import { SIMPLIFICATION as undocumentedStep } from "../undocumented-step.ts";
import { SIMPLIFICATION as unfencedCluster } from "../unfenced-cluster.ts";
import { SIMPLIFICATION as unfencedReturn } from "../unfenced-return.ts";
import { SIMPLIFICATION as unfoundService } from "../unfound-service.ts";
import { SIMPLIFICATION as unlimitedPods } from "../unlimited-pods.ts";
import { SIMPLIFICATION as unlistedCall } from "../unlisted-call.ts";
import { SIMPLIFICATION as unpromotedCopy } from "../unpromoted-copy.ts";
import { SIMPLIFICATION as unrestoredCopy } from "../unrestored-copy.ts";
import { SIMPLIFICATION as unsimulatedPods } from "../unsimulated-pods.ts";
import { SIMPLIFICATION as waitingInitContainer } from "../waiting-init-container.ts";
import { SIMPLIFICATION as warmUpFailure } from "../warm-up-failure.ts";
import { SIMPLIFICATION as wrongPort } from "../wrong-port.ts";

export const SIMPLIFICATIONS = {
  assumedCopyTime,
  autoscalerFlag,
  busyControlPlane,
  cachedAddress,
  clientHop,
  deletedPrimary,
  earlyProxy,
  emptyVolume,
  formerControlPlane,
  globalFailover,
  hiddenCall,
  holdTimer,
  hungConnections,
  includedTtl,
  inputWarning,
  keptBackup,
  keptLog,
  killedRequests,
  laggingReplica,
  launchedNodes,
  leaseWebhook,
  lockStore,
  lossyCommits,
  lostAddOn,
  lostAutoscaler,
  lostPartitions,
  missingLoadBalancer,
  missingObject,
  primaryWithoutPods,
  protectedBackup,
  proxyTimeout,
  serviceAddress,
  singleNode,
  singleZone,
  skippedEntryPoint,
  slowRequests,
  standbyCentre,
  storeSetting,
  strayEndpoints,
  survivingVolume,
  undetectedStore,
  undocumentedStep,
  unfencedCluster,
  unfencedReturn,
  unfoundService,
  unlimitedPods,
  unlistedCall,
  unpromotedCopy,
  unrestoredCopy,
  unsimulatedPods,
  waitingInitContainer,
  warmUpFailure,
  wrongPort,
};
