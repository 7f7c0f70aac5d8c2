/** Finds the timers of the input that prolonged a cause of failed requests, so that its remedy can name them. */
import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { SECOND } from "../../base/units/time.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { gracePeriodUs, preStopSeconds } from "../../kube/api/pods.ts";
import { unreachableToleratedUs } from "../../kube/rules/taint-eviction.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import type { Model } from "../model/model.ts";

/** What the admission plugin DefaultTolerationSeconds gives a pod. */
const DEFAULT_TOLERATION_US = 300 * SECOND;

export function timerFacts(
  { kind, object, effect }: CauseRow,
  { network }: Model,
  workload: KubernetesObject | undefined,
): CauseFacts {
  if (kind === "entryPoint") {
    const point = network.entryPoints?.find(({ name }) => `entryPoint/${name}` === object);
    if (point?.kind === "nodePort" || point?.kind === "passiveBalancer") return { uncheckedKind: point.kind };
    if (point?.kind === "bgp") return point.bfd ? { failsOverBy: "bfd" } : { holdUs: point.holdUs };
    return point?.kind === "vrrp" && point.renewDeadlineUs !== undefined ? { failsOverBy: "lease" } : {};
  }
  const spec = workload && podSpecOf(workload);
  if (spec === undefined) return {};
  if (kind === "exitedEarly" || kind === "lateDeregistration") {
    const sleepUs = SECOND * Math.max(...spec.containers.map(({ preStop }) => preStopSeconds(preStop)));
    return sleepUs > 0 && sleepUs >= gracePeriodUs(spec) ? { sleepFillsGracePeriod: true } : {};
  }
  // A StatefulSet does not replace a pod on an unreachable node even after its eviction.
  const awaitsEviction =
    (kind === "nodeFailure" || kind === "allReplicasLost") &&
    effect !== "deadEndpoint" &&
    workload?.kind === "Deployment";
  return awaitsEviction && unreachableToleratedUs(spec.tolerations) > DEFAULT_TOLERATION_US
    ? { staysOnLostNode: true }
    : {};
}
