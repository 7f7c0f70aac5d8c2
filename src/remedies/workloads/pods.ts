/** Remedies that change how a pod starts, stops and is evicted. */

import { valueAt } from "../../base/units/plain-data.ts";
import { preStopSeconds } from "../../kube/api/pods.ts";
import { TAINT_NOT_READY, TAINT_UNREACHABLE } from "../../kube/api/well-known.ts";
import { removedVersionIn } from "../manifests/cluster-signs.ts";
import { type Edit, keyOfManifest } from "../manifests/edits.ts";
import { addedProbe, questionAboutOverlap, questionAboutPort, servedPorts } from "../manifests/evidence.ts";
import { holdsData, whyVolumeIsExclusive } from "../manifests/replication.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { type Question, questionFor } from "../safety.ts";
import { longerProxyDrain } from "./mesh-proxy.ts";
import { itemsAt, type Remedy, setMembers, TOLERATION_SECONDS } from "./remedy.ts";

/** A grace period is extended if the hook would leave the application less than this to shut down. */
const SHUTDOWN_SECONDS_MIN = 20;
/** The API server adds tolerations of this length by itself. */
const DEFAULT_TOLERATION_SECONDS = 300;
const PRIORITY_CLASS = { name: "serving", value: 1000 } as const;

/** Keeps the containers serving until their endpoint has been removed everywhere. */
export function preStopSleep(seconds: number): Remedy {
  return (target) => {
    const {
      source,
      paths: { pod },
      workload,
      name,
    } = target;
    if (source === undefined || pod === undefined) return undefined;
    const { containers, terminationGracePeriodSeconds: grace } = workload.template.spec;
    const hooks = containers.flatMap(({ preStop }, index) =>
      preStop === undefined || (preStop.type === "sleep" && preStop.seconds < seconds)
        ? setMembers(source, [...pod, "containers", index, "lifecycle"], { preStop: { sleep: { seconds } } })
        : [],
    );
    const hasOwnHook = containers.some(({ preStop }) => preStop !== undefined && preStop.type !== "sleep");
    const sleepSeconds = Math.max(
      hooks.length > 0 ? seconds : 0,
      ...containers.map((one) => preStopSeconds(one.preStop)),
    );
    const drain = sleepSeconds > 0 ? longerProxyDrain(target, sleepSeconds) : undefined;
    if (hooks.length === 0 && drain === undefined && hasOwnHook && grace > seconds)
      return { obstacle: `${name} has a preStop hook of its own. Make it wait before it stops the server.` };
    const longer = grace - seconds < SHUTDOWN_SECONDS_MIN ? grace + seconds : undefined;
    const edits = [
      ...hooks,
      ...(drain?.edits ?? []),
      ...(longer ? setMembers(source, pod, { terminationGracePeriodSeconds: longer }) : []),
    ];
    const summary = [
      ...(hooks.length > 0 ? [`preStop sleep of ${seconds}s`] : []),
      ...(drain ? [drain.summary] : []),
      ...(longer ? [`terminationGracePeriodSeconds ${grace} -> ${longer}`] : []),
    ].join(", ");
    const caveat = hooks.length > 0 ? "The sleep action needs Kubernetes 1.30 or newer." : undefined;
    const question = hooks.length > 0 ? questionAboutVersion(target) : undefined;
    return edits.length > 0 ? { summary, edits, caveat, question } : undefined;
  };
}

function questionAboutVersion({ manifests }: FixTarget): Question | undefined {
  const removed = removedVersionIn(manifests.written);
  if (removed === undefined) return undefined;
  const sign = `The manifests use ${removed}, which only older versions serve, and those reject the sleep action.`;
  return questionFor("Does the cluster run Kubernetes 1.30 or newer?", sign, true);
}

export const readinessProbe: Remedy = (target) => {
  const { source, paths, workload } = target;
  if (source === undefined || paths.pod === undefined) return undefined;
  const served = servedPorts(target).find(
    ({ index }) => workload.template.spec.containers[index]?.readinessProbe === undefined,
  );
  if (served === undefined) return undefined;
  const { port, index } = served;
  return {
    summary: `a readinessProbe on port ${port}`,
    edits: setMembers(source, [...paths.pod, "containers", index], { readinessProbe: addedProbe(port) }),
    question: questionAboutPort(target, served),
    caveat:
      "The probe only checks that the port is open. Use a health endpoint if the application listens before it can answer.",
  };
};

/** Replaces the pods of a lost node sooner. A StatefulSet or an exclusive volume waits for the node regardless. */
export const shorterTolerations: Remedy = (target) => {
  const { source, paths, workload } = target;
  if (source === undefined || paths.pod === undefined || workload.kind === "StatefulSet") return undefined;
  const keys: readonly unknown[] = [TAINT_NOT_READY, TAINT_UNREACHABLE];
  const own = workload.template.spec.tolerations.find(({ key }) => key === TAINT_UNREACHABLE);
  const current =
    own === undefined ? DEFAULT_TOLERATION_SECONDS : (own.tolerationSeconds ?? Number.POSITIVE_INFINITY);
  if (current <= TOLERATION_SECONDS || whyVolumeIsExclusive(target) !== undefined) return undefined;
  if (
    workload.template.spec.tolerations.some(
      ({ key, effect }) => key === "" && ["", "NoExecute"].includes(effect),
    )
  )
    return {
      obstacle: `${target.name} tolerates every NoExecute taint, including that of a lost node. Name the taints that it needs to tolerate.`,
    };
  const written = itemsAt(source.manifest, [...paths.pod, "tolerations"]);
  const shortened = { effect: "NoExecute", tolerationSeconds: TOLERATION_SECONDS };
  const isDelay = ({ key, effect }: (typeof written)[number]): boolean =>
    keys.includes(key) && effect !== "NoSchedule";
  const tolerations = [
    ...written.map((one) => (isDelay(one) ? { ...one, ...shortened } : one)),
    ...keys
      .filter((key) => !written.some((one) => one.key === key && isDelay(one)))
      .map((key) => ({ key, operator: "Exists", ...shortened })),
  ];
  const isChosenDelay = (one: (typeof written)[number]): boolean =>
    isDelay(one) && one.tolerationSeconds !== DEFAULT_TOLERATION_SECONDS;
  const staysLonger = current > DEFAULT_TOLERATION_SECONDS;
  const asksToStay = "Their own toleration asks to stay longer.";
  const overlap = questionAboutOverlap(target);
  const isAdvice = holdsData(target);
  return {
    summary: `tolerationSeconds ${Number.isFinite(current) ? `${current} -> ` : ""}${TOLERATION_SECONDS}`,
    edits: setMembers(source, paths.pod, { tolerations }),
    question: written.some(isChosenDelay)
      ? {
          text: `May the pods of ${target.name} leave a lost node after ${TOLERATION_SECONDS}s?`,
          detail: asksToStay,
          objection: staysLonger ? asksToStay : overlap?.objection,
          isObjectionInDetail: staysLonger,
        }
      : overlap,
    isAdvice,
    caveat: isAdvice
      ? "Even a short network problem then replaces the pod, and its data is lost."
      : "Even a short network problem then replaces the pod, which can keep running on the node that is cut off.",
  };
};

/** Lets the pods preempt others when the remaining nodes are full. */
export const higherPriority: Remedy = ({ source, paths, workload, manifests }) => {
  if (source === undefined || paths.pod === undefined) return undefined;
  if (workload.template.spec.priorityClassName !== undefined) return undefined;
  const { name, value } = PRIORITY_CLASS;
  const manifest = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name }, value };
  const object = keyOfManifest(manifest);
  const existing = manifests.written.get(object);
  if (existing !== undefined && valueAt(existing.manifest, ["value"]) !== value) return undefined;
  const creation: Edit[] =
    existing === undefined ? [{ op: "create", object, manifest, beside: source.key }] : [];
  return {
    summary: `priorityClassName: ${name} (${value})`,
    topic: "priority",
    edits: [...setMembers(source, paths.pod, { priorityClassName: name }), ...creation],
    question: {
      text: "May these pods preempt all pods of lower priority?",
      detail: "Those stay Pending until the nodes return.",
    },
  };
};
