/**
 * The simplifications behind the warnings about the input that are doubts (base/warnings.ts).
 *
 * Such a warning names its subjects, and its kind says which metrics it can make too good. If it is about one of several
 * clusters, a run relied on it only if it used that cluster.
 *
 * For example, the cluster `dr` lacks a Secret of `web`. A run that loses one node of the main cluster sends no user to `dr`,
 * and has relied on nothing. A run that loses the whole main cluster has relied on `missingObject`.
 */

import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import { type ObjectiveDoubt, WARNINGS } from "../../base/warnings.ts";
import type { InputDoubt } from "../../cluster/model/dependencies.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { SimplificationFacts } from "../../outages/simplification-facts.ts";
import { LOST_WRITES, SERVING, type Simplification, type SimplificationUse } from "./row.ts";
import { servicesNeeding } from "./run-queries.ts";

const FAILED_REQUESTS = ["availability", "requestsLost"];

const METRICS: Readonly<Record<ObjectiveDoubt["improves"], readonly string[]>> = {
  recovery: [...SERVING, ...LOST_WRITES, "fullCapacity"],
  requests: SERVING,
  failedRequests: FAILED_REQUESTS,
  cost: ["cost"],
};

export const missingObject: Simplification = {
  description:
    "Pods start in every cluster, even if only the main one's manifests have a ConfigMap, Secret, ServiceAccount or RuntimeClass that they need.",
  when: "Users who need those pods entered that cluster, or the pods belong to a store.",
  remedy: {
    field: "clusters[].workload",
    text: "add the object to that cluster, or a stub if it is created elsewhere",
  },
  metrics: METRICS.recovery,
  find: (run, facts) => usesOf("missingObject", run, facts),
};

export const missingLoadBalancer: Simplification = {
  description:
    "A cloud load balancer that the manifests ask for, but that no entry point simulates, follows its targets at once.",
  when: "A Service behind it has an objective.",
  remedy: { field: "network.entryPoints", text: "add an entry point of kind cloudLoadBalancer" },
  metrics: METRICS.requests,
  find: (run, facts) => usesOf("missingLoadBalancer", run, facts),
};

export const inputWarning: Simplification = {
  description: "What a [warning](#warnings-about-the-input) reports as not simulated does no harm.",
  when: "The table of warnings calls it a doubt, and the run used the cluster that it is about.",
  metrics: [...METRICS.recovery, ...METRICS.cost],
  find: (run, facts) => usesOf("inputWarning", run, facts),
};

export const warmUpFailure: Simplification = {
  description: "The requests that fail during the warm-up are not counted.",
  when: "A failure with a fixed time began in the warm-up, and made requests fail.",
  remedy: { field: "warmUp", text: "end it before the failure" },
  metrics: FAILED_REQUESTS,
  find: ({ failures }, { earlyFailures }) =>
    failures
      .filter(
        ({ failure, atUs }) =>
          earlyFailures?.names.includes(failureNameOf(failure)) && atUs < earlyFailures.warmUpUs,
      )
      .filter(({ minShare, preShare }) => minShare < preShare)
      .map(({ workload }) => ({
        of: workload,
        text: "the requests that fail during the warm-up do not count",
      })),
};

function usesOf(name: SimplificationName, run: OutageRun, facts: SimplificationFacts): SimplificationUse[] {
  return (facts.inputDoubts ?? []).flatMap((doubt) => {
    const row = WARNINGS[doubt.warning];
    if (row.is !== "doubt" || row.decidedBy !== "objectives" || row.name !== name) return [];
    return (
      doubt.subjects
        // The objectives of a Service are mostly those of its workloads.
        .flatMap((subject) => run.backends?.[subject] ?? subject)
        .filter((of) => isNeededIn(doubt.cluster, of, run, facts))
        .map((of) => ({ of, text: doubt.assumes, metrics: METRICS[row.improves] }))
    );
  });
}

function isNeededIn(
  cluster: InputDoubt["cluster"],
  subject: string,
  run: OutageRun,
  facts: SimplificationFacts,
): boolean {
  const uses = run.facts.serviceUses;
  if (cluster === undefined || uses === undefined) return true;
  // A store's members confirm writes and vote, even in a cluster without users.
  if (facts.stores.some(({ workloads }) => workloads.includes(subject))) return true;
  const services = subject === "cluster" ? Object.keys(uses) : servicesNeeding(subject, run, facts);
  if (services.length === 0)
    return run.failures.some(({ workload, lostClusters }) => workload === subject && lostClusters);
  return services.some((service) => {
    const use = uses[service];
    return (
      use !== undefined && (use.isGlobal || use.centres.some((centre) => cluster.centres.includes(centre)))
    );
  });
}
