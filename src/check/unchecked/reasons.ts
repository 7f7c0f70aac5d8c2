import { qualifiedName } from "../../base/metrics/subject.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Service } from "../../kube/api/services.ts";
import { keepsRunning } from "../../kube/rules/pod-index.ts";
import { isForMetrics } from "../../kube/rules/service-clients.ts";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { belongsToNodes } from "../../remedies/manifests/owners.ts";
import { RUNS_TO_COMPLETION } from "../unread.ts";
import { type Context, gap, harmless, type UncheckedReason, unscheduled } from "./context.ts";

export function serviceReason(service: Service, context: Context): UncheckedReason {
  const { namespace, name } = service.metadata;
  const subject = subjectOf(service);
  const backends = context.backends.get(subject) ?? [];
  const inconclusive = context.inconclusive.get(subject);
  if (inconclusive !== undefined) {
    const [scheduler] = backends.flatMap((one) => context.missingSchedulers.get(one) ?? []);
    return scheduler === undefined ? gap(inconclusive) : unscheduled(scheduler);
  }
  if (service.type === "ExternalName") return harmless("it is only a DNS alias (type ExternalName)");
  if (subject === "service/default/kubernetes") return harmless("it leads to the API servers, not to pods");
  const clients = context.clients.get(`${namespace}/${name}`);
  if (clients === "metrics" || (clients === "noPods" && isForMetrics(service, [])))
    return harmless("it only serves metrics");
  const { applications = [] } = context.cluster.model;
  const members = applications.flatMap((one) =>
    one.members.filter(({ workload }) => backends.includes(workload)),
  );
  switch (clients) {
    case "noPods":
      if (Object.keys(service.selector ?? {}).length === 0)
        return gap("it has no selector, so its endpoints are unknown");
      return backends.length > 0
        ? gap("the workloads that it selects have no replicas")
        : gap("its selector matches no running workload in the input, so calls to it are left out");
    case "nodeLocal":
      return gap("with internalTrafficPolicy: Local, the outcome depends on each client's node");
    case "member":
      return members.length > 0 && hasOtherMemberService(subject, context)
        ? harmless("it selects one member of an application, whose clients use the others too")
        : gap("it selects a single pod, and it is unknown whether its clients can use another one");
    case "peers":
      return harmless("it only lets pods find each other, or clients have another Service for them");
  }
  if (members.length > 0 && members.every(({ role }) => role === "arbiter"))
    return harmless("it selects only arbiters, which have no clients");
  const isReadOnly = applications.some(({ services }) =>
    services.some(
      (one) => one.namespace === namespace && one.name === name && one.endpoints === "replicaLabel",
    ),
  );
  return isReadOnly
    ? harmless("it is read-only, and nothing in the input uses it")
    : gap("no trial sent requests to it");
}

function hasOtherMemberService(subject: string, { backends, servicesOf, clients }: Context): boolean {
  return (backends.get(subject) ?? [])
    .flatMap((workload) => servicesOf.get(workload) ?? [])
    .some(({ service }) => service !== subject && clients.get(qualifiedName(service)) === "member");
}

export function workloadReason(
  workload: KubernetesObject,
  { cluster, servicesOf, missingSchedulers, checked, started }: Context,
): UncheckedReason {
  if (!keepsRunning({ object: workload, owner: workload })) return harmless(RUNS_TO_COMPLETION);
  const subject = subjectOf(workload);
  const services = servicesOf.get(subject) ?? [];
  if (isWorkload(workload) && workloadSize(workload) === 0) {
    return services.length > 0 && services.every(({ service }) => checked.has(service))
      ? harmless("it has no replicas, and other workloads serve its Services")
      : gap("it has no replicas");
  }
  const scheduler = missingSchedulers.get(subject);
  if (scheduler !== undefined) return unscheduled(scheduler);
  if (!started.has(subject)) return gap("none of its pods becomes Ready, even without a failure");
  const isBypassed = ({ service }: (typeof services)[number]): boolean =>
    checked.has(service) &&
    cluster.model.mesh?.routes.some((one) => one.splitBy && `service/${one.service}` === service) === true;
  if (services.length > 0 && services.every(isBypassed))
    return harmless("a VirtualService sends it no requests");
  if (belongsToNodes(workload))
    return harmless("its pods belong to their nodes, and no checked Service selects them");
  return gap(
    "no checked Service selects it, and one running pod does not show that it works, so it is checked for stuck drains and rollouts, but not for outages",
  );
}
