/** The renewals of Leases are computed instead of written, so no webhook is called for them. */

import { calledWebhooks } from "../kube/rules/pod-webhooks.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { nameOf } from "../scenario/evidence/service-graph.ts";
import type { Simplification } from "./shared/definition.ts";
import { type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";

/** They hold the heartbeats of the nodes, and the Leases of the scheduler and the controller manager. */
const LEASE_NAMESPACES = ["kube-node-lease", "kube-system"];

export const SIMPLIFICATION: Simplification<Dependency> = {
  name: "leaseWebhook",
  rank: 310,
  help: {
    description:
      "The Leases of nodes and of the control plane are renewed without a webhook, even one with `failurePolicy: Fail` that matches them.",
    when: "That webhook lost its pods.",
  },
  metrics: REQUESTS,
  ...fromDependencies(leaseWebhooks),
};

function leaseWebhooks({ objects, graph }: CompiledInput): Dependency[] {
  return calledWebhooks(objects).flatMap(({ webhook, service, appliesTo }): Dependency[] => {
    if (webhook.failurePolicy !== "Fail" || !webhook.otherWrites?.includes("UPDATE leases")) return [];
    const namespace = LEASE_NAMESPACES.find((candidate) => appliesTo(candidate, {}));
    const [, backends = []] =
      [...graph.backends].find(([backend]) => nameOf(backend) === `${service.namespace}/${service.name}`) ??
      [];
    if (namespace === undefined || backends.length === 0) return [];
    const text = `the Leases in ${namespace} are renewed without the admission webhook ${webhook.name}, whose rules match them and which lost its pods`;
    const needs = { kind: "somePod", workloads: backends.map(subjectOf) } as const;
    return [{ id: `${webhook.name} ${namespace}`, users: ["cluster"], needs, text }];
  });
}
