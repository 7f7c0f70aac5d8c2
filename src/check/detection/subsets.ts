/**
 * Finds the outages of the subsets among which a mesh splits a Service's requests. Such an outage fails only the
 * subset's fraction of the requests, so the Service's success rate does not tell it from a dip. The causes do.
 */
import type { CauseRow } from "../../base/metrics/causes.ts";
import { percentText } from "../../base/metrics/metric-text.ts";
import type { MeshDestinationModel } from "../../cluster/model/mesh.ts";
import type { DiagnosedPeriod } from "../../outages/diagnosis/types.ts";
import { routingMesh } from "../../scenario/compile/mesh-policies.ts";
import type { Impact } from "../rules/rule.ts";
import { causesBetween } from "../trials/causes.ts";
import { inSeconds } from "../trials/measure.ts";
import type { TrialTarget } from "../trials/setup.ts";

export interface SubsetOutage {
  /** The trial as if the destination were the whole Service. */
  readonly impact: Impact;
  readonly periods: readonly DiagnosedPeriod[];
  readonly destination: MeshDestinationModel;
}

export function subsetOutages(impact: Impact): SubsetOutage[] {
  const { run, timed, target, figures } = impact;
  const { service = "", route } = target;
  if (route === undefined || route.destinations.length < 2) return [];
  const rows = causesBetween(run.result, service, timed.fromUs, timed.untilUs).sort(
    (a, b) => a.fromUs - b.fromUs,
  );
  return route.destinations.flatMap((destination) => {
    const isOwn = ({ kind, object }: CauseRow): boolean =>
      kind === "staleEndpoints" || destination.workloads.includes(object);
    const own = rows.filter(isOwn);
    const failing: DiagnosedPeriod[] = [];
    for (const { fromUs, untilUs } of own) {
      const before = fromUs <= (failing.at(-1)?.untilUs ?? -1) ? failing.pop() : undefined;
      const endUs = Math.max(untilUs, before?.untilUs ?? 0);
      failing.push({ fromUs: before?.fromUs ?? fromUs, untilUs: endUs, ongoing: endUs === timed.untilUs });
    }
    // The requests to dead pods belong to the outage if it goes on without any Ready pod.
    const periods = failing.filter(({ fromUs, untilUs }) =>
      own.some((row) => row.effect === "noReadyPod" && row.fromUs >= fromUs && row.fromUs < untilUs),
    );
    if (periods.length === 0) return [];
    const downSeconds = inSeconds(periods.reduce((sum, { fromUs, untilUs }) => sum + untilUs - fromUs, 0));
    // A drain ends when the next one begins, which can be before the new pods are Ready.
    const untilRepair = timed.trial.kind !== "drain" && periods.some(({ ongoing }) => ongoing);
    // Another subset can lose more requests in the same failure, and would then be the main cause.
    const causes = run.result.causes.filter((row) => row.of !== service || isOwn(row));
    const failures = (run.result.failures ?? []).filter(({ workload }) =>
      destination.workloads.includes(workload),
    );
    const narrowed = {
      ...impact,
      run: { ...run, result: { ...run.result, causes, failures } },
      target: { ...target, backends: destination.workloads },
      figures: { ...figures, downSeconds, untilRepair },
    };
    return { impact: narrowed, periods, destination };
  });
}

/** Says why the other pods of the Service do not help, as a sentence and a space. It is empty without a subset. */
export function routeSentence({ route }: TrialTarget, destination?: MeshDestinationModel): string {
  const [only, other] = route?.destinations ?? [];
  const { subset, service, fraction = 1 } = destination ?? (other === undefined ? only : undefined) ?? {};
  if (route === undefined || service === undefined) return "";
  const part = fraction === 1 ? "all" : `${percentText(fraction)} of the`;
  const to = subset === undefined ? `Service ${service}` : `subset ${subset.name}`;
  return `VirtualService ${route.splitBy} sends ${part} requests to ${to}, and ${routingMesh()} does not fall back on other pods. `;
}
