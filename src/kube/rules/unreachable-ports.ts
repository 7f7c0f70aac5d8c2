/**
 * Finds Service ports that lead to no container.
 *
 * A named `targetPort` that no pod declares gets no endpoints, which is certain. A number is used whether or not a
 * container declares it, and many containers listen on ports that they do not declare, so a number shows nothing.
 */
import type { Severity } from "../../base/check/result.ts";
import type { Service, ServicePort } from "../api/services.ts";
import { isManagedByOperator } from "./operator-managed.ts";
import type { PodIndex, PodSource } from "./pod-index.ts";
import { isMetricsPort, type ServiceClients } from "./service-clients.ts";
import { targetContainer } from "./target-ports.ts";

export interface MissedPorts {
  readonly missed: readonly ServicePort[];
  /** The one that matters most. */
  readonly main: ServicePort;
  /** `critical` if certainly no request arrives, and `info` if no client needs the ports. */
  readonly severity: Severity;
  readonly pods: readonly PodSource[];
}

export function missedPorts(
  service: Service,
  clients: ServiceClients | undefined,
  index: PodIndex,
): MissedPorts | undefined {
  // The clients of a headless Service connect to the pods directly, on a port of their own choice.
  if (clients === "noPods" || (service.headless && clients !== "outside")) return undefined;
  const pods = index.behind(service);
  // The ports of an operator's pods are not known.
  if (pods.some(({ object }) => isManagedByOperator(object))) return undefined;
  const missed = service.ports.filter((port) => isMissed(port, pods));
  const used = clients === "metrics" ? [] : service.ports.filter((port) => !isMetricsPort(port));
  const lost = missed.filter((port) => used.includes(port));
  const main = lost[0] ?? missed[0];
  if (main === undefined) return undefined;
  return { missed, main, severity: severityOf(lost, used, pods), pods };
}

function isMissed(port: ServicePort, pods: readonly PodSource[]): boolean {
  return (
    typeof port.targetPort === "string" && pods.every(({ spec }) => targetContainer(spec, port) === undefined)
  );
}

/** `used` are the ports that clients use, and `lost` those of them that lead to no container. */
function severityOf(
  lost: readonly ServicePort[],
  used: readonly ServicePort[],
  pods: readonly PodSource[],
): Severity {
  if (lost.length === 0) return "info";
  return lost.length === used.length && !getsSidecar(pods) ? "critical" : "warning";
}

/** Whether an admission webhook is asked to add a container. A running pod already has it. */
export function getsSidecar(pods: readonly PodSource[]): boolean {
  return (
    pods.every(({ object }) => object.kind !== "Pod") &&
    pods.some(({ labels, annotations }) =>
      Object.entries({ ...labels, ...annotations }).some(
        ([key, value]) => key.includes("inject") && value !== "false" && value !== "disabled",
      ),
    )
  );
}
