import type { Evidence } from "../base/evidence.ts";
import { nameText } from "../base/words.ts";
import { exceedsGracePeriod } from "../cluster/kubelets/termination-time.ts";
import type { Model } from "../cluster/model/model.ts";
import { mean } from "../engine/variates.ts";
import { gracePeriodUs } from "../kube/api/pods.ts";
import { podSpecOf, subjectOf } from "../kube/rules/workload-kinds.ts";
import type { Simplification } from "./shared/definition.ts";
import { FAILED_REQUESTS } from "./shared/metrics.ts";
import { hasTerminatedPods } from "./shared/run-queries.ts";

/** Its id is a workload whose preStop hook and shutdown usually take longer than its grace period. */
type SlowToStop = Evidence;

export const SIMPLIFICATION: Simplification<SlowToStop> = {
  name: "killedRequests",
  rank: 380,
  help: {
    description:
      "Without a load model, a request takes no time, so none is in progress when its pod is killed.",
    when: "A drain or a rollout stopped a pod whose preStop hook and `stop` time exceed its grace period.",
  },
  remedy: { field: "workload.load", text: "say how long a request takes" },
  metrics: FAILED_REQUESTS,
  detectInModel: (model) => workloadsSlowToStop(model).map((id) => ({ id })),
  reliedOn: (run, { evidence, facts }) =>
    evidence
      .filter(({ id }) => !facts.withLoad.includes(id) && hasTerminatedPods(run, id))
      .map(({ id }) => ({
        id,
        of: id,
        text: `${nameText(id)} has no request in progress when its terminationGracePeriodSeconds run out and it gets SIGKILL`,
      })),
};

function workloadsSlowToStop({ objects, kubelet }: Model): string[] {
  return objects
    .filter((object) => {
      const spec = podSpecOf(object);
      // Without a grace period, a pod is meant to be killed.
      if (spec === undefined || gracePeriodUs(spec) === 0) return false;
      const { terminationUs } = kubelet.timings?.get(subjectOf(object)) ?? kubelet;
      return exceedsGracePeriod(spec.containers, gracePeriodUs(spec), mean(terminationUs));
    })
    .map(subjectOf);
}
