/** A pod can stay unready while a Service that it calls is down. That wait is no input of its own workload. */
import type { Micros } from "../base/units/time.ts";
import type { Model } from "../cluster/model/model.ts";
import { workloadsBehind } from "../cluster/model/request-rates.ts";
import type { ComparedStage } from "./compare.ts";
import { type Expectation, estimateOf } from "./expected.ts";
import { POD_STAGES, stageId } from "./stages.ts";

interface Sources {
  readonly model: Model;
  readonly expectation: Expectation;
  readonly rows: readonly ComparedStage[];
}

/** Whether a direct or indirect callee of the workload may have returned during the `us` before its pod was Ready. */
export function mayHaveWaited(
  { of, us, endUs }: { readonly of: string; readonly us: Micros; readonly endUs: Micros | undefined },
  sources: Sources,
): boolean {
  const startedUs = (endUs ?? us) - us;
  const callers = new Set([of]);
  for (const caller of callers)
    for (const call of sources.model.discovery?.calls ?? []) {
      if (call.from !== caller) continue;
      const service = `service/${call.namespace}/${call.service}`;
      // A store's Service can select a label that only its primary gets.
      const store = sources.model.applications?.find(({ services }) =>
        services.some(({ namespace, name }) => namespace === call.namespace && name === call.service),
      );
      const backends = store ? [store.name] : workloadsBehind(call, sources.model);
      const seenUs = observedReturnUs(service, backends, sources);
      const backUs = seenUs ?? expectedReturnUs(backends, sources);
      if (backUs > startedUs && (seenUs ?? 0) <= (endUs ?? Infinity)) return true;
      for (const backend of backends) callers.add(backend);
    }
  return false;
}

/** Without a time on the sheet, a workload that lost all its pods returned with the first that was Ready. */
function observedReturnUs(service: string, backends: readonly string[], { rows, expectation }: Sources) {
  const readyUs = backends.flatMap((backend) => {
    const own = rows.filter(({ stage }) => stage.kind === "ready" && stage.of === backend);
    return own.length < (expectation.podCounts.get(backend) ?? 0)
      ? []
      : own.flatMap(({ observed }) => observed?.atUs ?? []);
  });
  const timed = [stageId("recovery", service), ...backends.map((of) => stageId("failover", of))].flatMap(
    (id) => rows.find(({ stage }) => stage.id === id)?.observed?.atUs ?? [],
  );
  return timed[0] ?? readyUs.sort((a, b) => a - b)[0];
}

/** A workload that keeps a pod is down only while it is a store that accepts no writes. */
function expectedReturnUs(backends: readonly string[], { expectation }: Sources): Micros {
  const { stages, podCounts } = expectation;
  const ids = backends.flatMap((of) => {
    const losesAll = POD_STAGES.some((kind) => stages.has(stageId(kind, of, (podCounts.get(of) ?? 1) - 1)));
    return losesAll ? stageId("ready", of) : (stages.get(stageId("writes", of))?.id ?? []);
  });
  return Math.max(0, ...ids.map((id) => estimateOf(expectation, id)?.maxUs ?? Infinity));
}
