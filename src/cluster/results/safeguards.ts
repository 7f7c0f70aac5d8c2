/** Finds the safeguards that were in place when requests failed, so that no remedy proposes them. */
import type { Safeguard } from "../../base/metrics/cause-facts.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { preStopSeconds } from "../../kube/api/pods.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import type { Model } from "../model/model.ts";

/** `objects` are those of the cause's cluster, by their subjects. */
export function safeguardsOf(
  { of, via, object }: Pick<CauseRow, "of" | "via" | "object">,
  { topology: { routing }, network, load, kubelet }: Model,
  objects: ReadonlyMap<string, KubernetesObject>,
): Safeguard[] {
  const [service, workload] = [objects.get(via ?? of), objects.get(object)];
  const containers = (workload && podSpecOf(workload)?.containers) ?? [];
  const dns = network.entryPoints?.find((one) => one.kind === "dns");
  const isSet: Record<Safeguard, boolean> = {
    bfd: routing !== undefined && routing.kind !== "convergence" && routing.bfd !== undefined,
    dnsFallback: typeof dns?.whenAllUnhealthy === "object",
    oneCheckSuccess: dns?.check?.successes === 1,
    prePulledImages: kubelet.imagePulls?.isPrePulled === true,
    preStopSleep: containers.some(({ preStop }) => preStopSeconds(preStop) > 0),
    readinessProbe: containers.some(({ readinessProbe }) => readinessProbe !== undefined),
    retries: (load?.users.get(qualifiedName(of))?.retries ?? 0) > 0,
    startupProbe: containers.some(({ startupProbe }) => startupProbe !== undefined),
    trafficDistribution: service?.kind === "Service" && service.routing?.prefersZone === true,
    zeroMaxUnavailable:
      workload?.kind === "Deployment" &&
      workload.strategy.type === "RollingUpdate" &&
      resolveIntOrPercent(workload.strategy.maxUnavailable, workload.replicas, "up") === 0,
  };
  return (Object.keys(isSet) as Safeguard[]).filter((name) => isSet[name]);
}
