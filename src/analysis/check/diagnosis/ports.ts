/** Reports Service ports that lead to no container. The simulation has no ports, so no trial would show them. */

import { listText, subjectText } from "../../../base/words.js";
import type { Service, ServicePort } from "../../../kube/api/services.js";
import { ownersOf, type PodIndex, type PodSource } from "../../../kube/rules/pod-index.js";
import type { ServiceClients } from "../../../kube/rules/service-clients.js";
import { runningContainers } from "../../../kube/rules/target-ports.js";
import { getsSidecar, isNamed, missedPorts } from "../../../kube/rules/unreachable-ports.js";
import { subjectOf } from "../../../kube/rules/workload-kinds.js";
import type { Defect } from "../trials/types.js";
import { NO_HARM } from "./cluster.js";

export function unreachablePorts(
  service: Service,
  clients: ServiceClients | undefined,
  index: PodIndex,
): Defect[] {
  const found = missedPorts(service, clients, index);
  if (found === undefined) return [];
  const { missed, main, severity, pods } = found;
  const [name, workloads] = [subjectOf(service), ownersOf(pods).map(subjectOf)];
  return [
    {
      rule: "unreachable-port",
      severity,
      trial: { kind: "start", target: "" },
      figures: severity === "critical" ? { ...NO_HARM, lowestSuccessRate: 0, untilRepair: true } : NO_HARM,
      service: name,
      object: name,
      alsoDown: severity === "info" ? [] : [name],
      involved: workloads,
      workloads,
      why: explanation(missed, workloads, pods),
      field: ["spec", "ports", service.ports.indexOf(main), main.targetPort ? "targetPort" : "port"],
    },
  ];
}

function explanation(
  missed: readonly ServicePort[],
  workloads: readonly string[],
  pods: readonly PodSource[],
): string {
  const targets = missed.map(
    ({ port, protocol, targetPort = port }) =>
      `${typeof targetPort === "string" ? `"${targetPort}"` : targetPort}${protocolText(protocol)}`,
  );
  const declared = new Set(
    pods
      .flatMap(({ spec }) => runningContainers(spec).flatMap(({ ports }) => ports))
      .map(
        ({ name, containerPort, protocol }) =>
          `${containerPort}${protocolText(protocol)}${name && ` ("${name}")`}`,
      ),
  );
  const ports = declared.size === 0 ? "no ports" : `only ${listText([...declared])}`;
  return [
    `The Service forwards to ${targets.length === 1 ? "port" : "ports"} ${listText(targets)}, but the containers of ${listText(workloads.map(subjectText))} declare ${ports}.`,
    missed.some(isNamed) && "A port name that no container declares gets no endpoints.",
    missed.some(isNamed) && getsSidecar(pods) && "An injected sidecar may declare it.",
    !missed.every(isNamed) &&
      "Connections are refused unless a container listens on a port that it does not declare.",
  ]
    .filter(Boolean)
    .join(" ");
}

function protocolText(protocol: string): string {
  return protocol === "TCP" ? "" : `/${protocol}`;
}
