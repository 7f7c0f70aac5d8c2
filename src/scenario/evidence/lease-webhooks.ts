/** The renewals of Leases are computed instead of written, so no webhook is called for them. */
import type { HiddenDependency } from "../../cluster/model/dependencies.ts";
import { calledWebhooks } from "../../kube/rules/pod-webhooks.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Evidence } from "./hosts.ts";
import { nameOf } from "./service-graph.ts";

/** They hold the heartbeats of the nodes, and the Leases of the scheduler and the controller manager. */
const LEASE_NAMESPACES = ["kube-node-lease", "kube-system"];

export function leaseWebhooks({ objects, graph }: Evidence): HiddenDependency[] {
  return calledWebhooks(objects).flatMap(({ webhook, service, appliesTo }): HiddenDependency[] => {
    if (webhook.failurePolicy !== "Fail" || !webhook.otherWrites?.includes("UPDATE leases")) return [];
    const namespace = LEASE_NAMESPACES.find((one) => appliesTo(one, {}));
    const [, backends = []] =
      [...graph.backends].find(([one]) => nameOf(one) === `${service.namespace}/${service.name}`) ?? [];
    if (namespace === undefined || backends.length === 0) return [];
    const text = `the Leases in ${namespace} are renewed without the admission webhook ${webhook.name}, whose rules match them and which lost its pods`;
    const needs = { kind: "somePod", workloads: backends.map(subjectOf) } as const;
    return [{ name: "leaseWebhook", users: ["cluster"], needs, text }];
  });
}
