import type { Evidence } from "../base/evidence.ts";
import { nameText } from "../base/words.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { Simplification } from "./shared/definition.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { podLossesOf, podsDuring } from "./shared/run-queries.ts";

/** Its id is a replicated store that no profile recognises, and that has no rule or `copies`. */
type UndetectedStore = Evidence;

export const SIMPLIFICATION: Simplification<UndetectedStore> = {
  name: "undetectedStore",
  rank: 50,
  help: {
    description:
      "Any pod of a replicated store serves if no profile recognises its setup, and it has no rule or `copies`.",
    when: "A failure took or cut off pods of a StatefulSet with several replicas that runs a product with a profile.",
    fact: {
      text: "A profile [recognises a store](../concepts/applications.md).",
      overriddenBy: ["applications"],
    },
  },
  remedy: { field: "applications.rules", text: "name its profile, or write `serves: any`" },
  metrics: REQUESTS,
  detectInModel: ({ undetectedStores = [], data = [] }) =>
    undetectedStores
      .filter((workload) => !data.some(({ of, source }) => of === workload && source))
      .map((id) => ({ id })),
  reliedOn: (run, { evidence }) =>
    evidence
      .filter(({ id }) => isSplit(id, run) || podLossesOf(run, [id]).length > 0)
      .map(({ id }) => ({ id, of: id, text: `any pod of ${nameText(id)} serves without the others` })),
};

/** Whether a centre with pods of the workload could not reach another one with such pods. */
function isSplit(workload: string, run: OutageRun): boolean {
  return (run.facts.centreLosses ?? []).some(({ atUs, endedUs, seenFrom, centres: unreachable }) => {
    const podCentres = podsDuring(run, atUs, endedUs)
      .filter((pod) => pod.workload === workload)
      .map(({ centre }) => centre);
    return podCentres.includes(seenFrom) && podCentres.some((centre) => unreachable.includes(centre));
  });
}
