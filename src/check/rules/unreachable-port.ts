/** Reports Service ports that lead to no container. The simulation has no ports, so no trial would show them. */
import { NO_HARM } from "../../base/check/result.ts";
import { listText, subjectText } from "../../base/words.ts";
import type { Service, ServicePort } from "../../kube/api/services.ts";
import { ownersOf, type PodSource } from "../../kube/rules/pod-index.ts";
import { runningContainers } from "../../kube/rules/target-ports.ts";
import { getsSidecar, missedPorts } from "../../kube/rules/unreachable-ports.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Defect } from "../trials/types.ts";
import type { Detected, Inspection, Rule } from "./rule.ts";

export const unreachablePort: Rule = {
  summary: "A Service port that leads to no container",
  help: {
    description:
      "The `targetPort` of a Service is a name that no container of the selected pods declares, so that port gets no endpoints. That is critical if it concerns every port that clients use, and otherwise a warning. A port for metrics is always info. A number is never reported, because it works even if no container declares it.",
    remedy:
      "Set `targetPort` to the port on which the container listens, or give that port the name in the container's `ports`.",
    example: `containers:
  - name: example
    ports:
      - { name: http, containerPort: 8080 }`,
  },
  detect: { inManifests: (input) => input.services.flatMap((service) => unreachablePorts(service, input)) },
  title: ({ name, severity }) =>
    severity === "critical"
      ? `${name} forwards no request to a container`
      : `${name} forwards to a port that no container declares`,
  treatment: {
    candidates: [],
    advice:
      "Set targetPort to the port on which the container listens, or declare that port in the container.",
  },
  harmLabel: "port not declared",
};

function unreachablePorts(service: Service, { clientsOf, index }: Inspection): Detected<Defect>[] {
  const found = missedPorts(service, clientsOf(service), index);
  if (found === undefined) return [];
  const { missed, main, severity, pods } = found;
  const [name, workloads] = [subjectOf(service), ownersOf(pods).map(subjectOf)];
  return [
    {
      severity,
      trial: { kind: "start", target: "" },
      figures: severity === "critical" ? { ...NO_HARM, lowestSuccessRate: 0, untilRepair: true } : NO_HARM,
      service: name,
      object: name,
      alsoDown: severity === "info" ? [] : [name],
      involved: workloads,
      workloads,
      why: explanation(missed, workloads, pods),
      field: { object: name, setting: "targetPort" },
      path: ["spec", "ports", service.ports.indexOf(main), "targetPort"],
    },
  ];
}

function explanation(
  missed: readonly ServicePort[],
  workloads: readonly string[],
  pods: readonly PodSource[],
): string {
  const targets = missed.map(({ protocol, targetPort }) => `"${targetPort}"${protocolText(protocol)}`);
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
    "A port name that no container declares gets no endpoints.",
    getsSidecar(pods) && "An injected sidecar may declare it.",
  ]
    .filter(Boolean)
    .join(" ");
}

function protocolText(protocol: string): string {
  return protocol === "TCP" ? "" : `/${protocol}`;
}
