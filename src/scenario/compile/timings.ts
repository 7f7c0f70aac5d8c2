/** Compiles `workload.timings` into the start, readiness and stop times of each workload. */
import { namePattern } from "../../base/name-pattern.ts";
import type { KubeletModel, PodTimings } from "../../cluster/model/kubelet.ts";
import type { Job } from "../../kube/api/workloads.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { variateUs } from "../scalars.ts";
import type { TimingsInput } from "../schema/load.ts";
import { addUnknown, placeBelow } from "../shape.ts";
import { runsOf } from "./init-containers.ts";
import type { ObjectContext, ScenarioObjects } from "./objects.ts";

const INSTANT = { kind: "constant", value: 0 } as const;

/** Later entries override earlier ones, field by field. `jobs` are the Jobs that the CronJobs create. */
export function compileTimings(
  input: readonly TimingsInput[],
  kubelet: KubeletModel,
  { objects, complete }: ScenarioObjects,
  jobs: readonly Job[],
  { place, problems }: ObjectContext,
): Pick<KubeletModel, "timings"> {
  if (input.length === 0) return {};
  const workloads = new Map(
    objects.flatMap((object) =>
      object.kind === "CronJob" || podSpecOf(object) !== undefined ? [[subjectOf(object), object]] : [],
    ),
  );
  const timings = new Map<string, PodTimings>();
  for (const [index, entry] of input.entries()) {
    const { of } = entry;
    const pattern = namePattern(of);
    const names = of.includes("*") ? [...workloads.keys()].filter((name) => pattern.test(name)) : [of];
    const found = names.flatMap((name) => workloads.get(name) ?? []);
    if (found.length === 0 && complete) {
      const unknown = { what: "a workload in the manifests", value: of, known: [...workloads.keys()] };
      addUnknown(placeBelow(place, "workload", "timings", index), ["of"], unknown, problems);
    }
    for (const name of found.flatMap((one) => [one, ...runsOf(one, jobs)]).map(subjectOf))
      timings.set(name, overridden(timings.get(name) ?? kubelet, entry));
  }
  return { timings };
}

function overridden(base: PodTimings, { start, ready, listen, stop, close }: TimingsInput): PodTimings {
  const readyUs = ready === undefined ? (listen === undefined ? base.readyUs : undefined) : variateUs(ready);
  const closeUs = close === undefined ? base.closeUs : variateUs(close);
  return {
    start: {
      ...base.start,
      // `start` covers every stage before the containers run, so it takes the place of the first one.
      ...(start && {
        sandboxUs: variateUs(start),
        imagePullUs: INSTANT,
        containerUs: INSTANT,
        initContainerUs: INSTANT,
      }),
      ...(listen && { readinessUs: variateUs(listen) }),
    },
    ...(readyUs && { readyUs }),
    terminationUs: stop === undefined ? base.terminationUs : variateUs(stop),
    ...(closeUs && { closeUs }),
  };
}
