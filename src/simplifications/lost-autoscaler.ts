import type { Evidence } from "../base/evidence.ts";
import { formatDuration, type Micros } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { DoubtReading, ReadingChange, ReadingSources, Simplification } from "./shared/definition.ts";
import { runsImage } from "./shared/facts.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { hasNodeAutoscaler, newNodeUsedUs, usesOfNewNode } from "./shared/new-nodes.ts";
import { lostPodsAt } from "./shared/run-queries.ts";

const AUTOSCALER_IMAGE = /cluster-autoscaler|karpenter/;

/** Its id is a workload that runs a node autoscaler. */
type Autoscaler = Evidence;

export const SIMPLIFICATION: Simplification<Autoscaler> = {
  name: "lostAutoscaler",
  rank: 440,
  help: {
    description: "A node autoscaler keeps working while its own pods are lost.",
    when: "It launched nodes while all its pods in the manifests were lost, and a recovery waited for pods.",
  },
  remedy: { field: "workload.manifests", text: "spread its replicas" },
  metrics: [...REQUESTS, "fullCapacity", "podsPendingAtEnd"],
  detectInModel: ({ objects }) =>
    objects
      .filter((object) => runsImage(object, AUTOSCALER_IMAGE))
      .map((object) => ({ id: subjectOf(object) })),
  reliedOn: (run, { evidence }) =>
    (run.facts.workloadPods ?? []).flatMap(({ of, countBefore }) => {
      if (!evidence.some(({ id }) => id === of)) return [];
      const launchUs = launchWithoutPodsUs(of, countBefore, run);
      if (launchUs === undefined) return [];
      const text = `${nameText(of)} launches nodes while its own pods are lost`;
      return usesOfNewNode(run.failures, newNodeUsedUs(run, launchUs), { id: of, text });
    }),
  doubt: {
    rank: 120,
    reading: "No new node joins.",
    assumed: "a node autoscaler works without its pods",
    canRelieve: true,
    worse: readingsOf,
  },
  fixes: ["replicas", "spread"],
};

/** Returns a time at which nodes were being added although all `podCount` pods of the autoscaler were lost. */
function launchWithoutPodsUs(autoscaler: string, podCount: number, run: OutageRun): Micros | undefined {
  const rows = run.failures.filter(({ workload }) => workload === autoscaler);
  const launches = (run.conditions ?? []).filter(({ condition }) => condition === "nodesAdded");
  // Only a failure raises the number of lost pods, so the start of the period and those of its failures are enough to test.
  const timesUs = launches.flatMap(({ fromUs, untilUs }) => [
    fromUs,
    ...rows.map(({ atUs }) => atUs).filter((atUs) => fromUs < atUs && atUs <= (untilUs ?? 0)),
  ]);
  return timesUs.find((us) => lostPodsAt(rows, us) >= Math.max(1, podCount));
}

/** New nodes take as long as the whole run. That stops every autoscaler, so one doubt stands for all of them. */
function readingsOf({ model, evidence }: ReadingSources): DoubtReading[] {
  const of = evidence[0]?.id;
  if (of === undefined || !hasNodeAutoscaler(model)) return [];
  const fields: ReadingChange = ({ autoscaling }) => ({
    autoscaling: {
      ...autoscaling,
      nodes: { ...autoscaling?.nodes, provisioning: formatDuration(model.horizonUs) },
    },
  });
  return [{ of, worse: `no node is launched once ${nameText(of)} has lost its pods`, fields }];
}
