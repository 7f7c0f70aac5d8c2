/** Remedies that make the cluster notice a failure sooner. */

import { durationText } from "../../base/units/duration-text.ts";
import { formatDuration, SECOND } from "../../base/units/time.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import { API_SERVER_DEFAULTS } from "../../scenario/defaults.ts";
import { signAgainstSecondPod } from "../manifests/evidence.ts";
import { shorterTolerations } from "../workloads/pods.ts";
import { TOLERATION_SECONDS } from "../workloads/remedy.ts";
import { minimumOf } from "../workloads/scaling.ts";
import { namedTolerations } from "../workloads/tolerations.ts";
import { changeOf, defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { ofWorkload } from "./workloads.ts";

/**
 * A kubelet needs up to 45 s to notice a dead connection to an API server: HTTP2_READ_IDLE_TIMEOUT_SECONDS (30) and then
 * HTTP2_PING_TIMEOUT_SECONDS (15). `kube-controller-manager --help` asks for a grace period above that sum. The default leaves
 * 5 s to reconnect and renew the lease, so a fix goes no lower.
 */
const GRACE_PERIOD_MIN_US = 50 * SECOND;
const CONNECTION_LIMIT =
  "The node-monitor-grace-period must stay above 45s, or the loss of an API server can mark healthy nodes NotReady.";
/** With less than this many lease renewals in the grace period, one lost renewal marks a healthy node NotReady. */
const RENEWALS_MIN = 2.5;

export const FIXES = defineFixes({
  gracePeriod: { rank: RANK.timer, alternatives: [[gracePeriod]] },
  tolerations: {
    rank: RANK.timer,
    alternatives: [
      [withoutEveryToleration],
      [withoutEveryToleration, shorterAnyTolerations],
      [shorterAnyTolerations],
    ],
  },
});

function gracePeriod({ files, model }: Situation): ReturnType<Proposal> {
  const own = clustersOf(model).flatMap(({ model: { controlPlane } }, index) =>
    controlPlane.isManaged ? [] : { index, graceUs: controlPlane.controllerManager.nodeMonitorGracePeriodUs },
  );
  if (own.length === 0)
    return { obstacle: "A managed control plane does not let you shorten node-monitor-grace-period." };
  const oldUs = Math.max(...own.map(({ graceUs }) => graceUs));
  const renewalsUs = Math.ceil((RENEWALS_MIN * model.kubelet.leaseRenewUs) / SECOND) * SECOND;
  const newUs = Math.max(GRACE_PERIOD_MIN_US, renewalsUs);
  if (oldUs <= GRACE_PERIOD_MIN_US) return { obstacle: CONNECTION_LIMIT };
  if (oldUs <= newUs)
    return {
      obstacle: `The node-monitor-grace-period needs at least ${durationText(newUs)}, or one lost lease renewal marks a healthy node NotReady.`,
    };
  const value = formatDuration(newUs);
  const change = changeOf(
    `nodeMonitorGracePeriod ${durationText(oldUs)} -> ${durationText(newUs)}`,
    own.flatMap(({ index, graceUs }) =>
      graceUs > newUs
        ? files.set([...files.controlPlaneOf(index), "controllerManager"], { nodeMonitorGracePeriod: value })
        : [],
    ),
    `A network problem or a slow API server that lasts ${durationText(newUs)} then takes healthy nodes out of service.`,
  );
  const step = `Set --node-monitor-grace-period=${newUs / SECOND}s on every kube-controller-manager.`;
  // The flags apply to every pod, also to those of manifests that a fix cannot read.
  const text = "May every workload with one pod, such as a scheduler, run twice while its node is cut off?";
  const question = { text, detail: "If a workload must not, give it a toleration of its own." };
  return change && { ...change, manualSteps: [step], questions: [question] };
}

function withoutEveryToleration(situation: Situation): ReturnType<Proposal> {
  const taints = situation.model.topology.nodes.flatMap((node) => node.taints);
  return situation.files.canEditManifests ? ofWorkload(namedTolerations(taints))(situation) : undefined;
}

function shorterAnyTolerations(situation: Situation): ReturnType<Proposal> {
  return (situation.files.canEditManifests ? shorterOwnTolerations : shorterDefaultTolerations)(situation);
}

/** The pod on a node that is cut off keeps running, so a short toleration makes a singleton run twice in shorter outages. */
const shorterOwnTolerations = ofWorkload((target, cluster) => {
  const step = shorterTolerations(target, cluster);
  const sign = minimumOf(target) === 1 && signAgainstSecondPod(target);
  if (step === undefined || "obstacle" in step || step.question !== undefined || !sign) return step;
  const text = `May two pods of ${target.name} run at once while its node is cut off?`;
  return {
    ...step,
    question: { text, detail: `${sign} Its old pod keeps running on a node that only loses the API.` },
  };
});

/** For all pods at once, where the manifests cannot be edited. A managed control plane does not offer these flags. */
const shorterDefaultTolerations: Proposal = ({ files, model }) => {
  const longer = clustersOf(model).flatMap(({ model: { controlPlane } }, index) =>
    (["defaultNotReadyTolerationSeconds", "defaultUnreachableTolerationSeconds"] as const).flatMap(
      (field) => {
        const path = [...files.controlPlaneOf(index), "apiServer"];
        const stated = files.field([...path, field]) ?? files.field(["controlPlane", "apiServer", field]);
        const seconds = Number(stated ?? API_SERVER_DEFAULTS[field]);
        return seconds > TOLERATION_SECONDS && !controlPlane.isManaged ? { path, field, seconds } : [];
      },
    ),
  );
  const change = changeOf(
    `default tolerationSeconds ${Math.max(...longer.map(({ seconds }) => seconds))} -> ${TOLERATION_SECONDS}`,
    longer.flatMap(({ path, field }) => files.set(path, { [field]: TOLERATION_SECONDS })),
    "With short tolerations, a brief network problem replaces pods, which can keep running on the node that is cut off.",
  );
  const step = `Set --default-not-ready-toleration-seconds and --default-unreachable-toleration-seconds to ${TOLERATION_SECONDS} on every kube-apiserver, and then restart the workloads, because a pod keeps its tolerations.`;
  return change && { ...change, manualSteps: [step] };
};
