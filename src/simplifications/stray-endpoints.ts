import { listText, nameText } from "../base/words.ts";
import type { PodSpec } from "../kube/api/pods.ts";
import type { Service, ServicePort } from "../kube/api/services.ts";
import type { WorkloadObject } from "../kube/api/workloads.ts";
import { isManagedByOperator } from "../kube/rules/operator-managed.ts";
import { isMetricsPort } from "../kube/rules/service-clients.ts";
import { runningContainers, targetContainer } from "../kube/rules/target-ports.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { nameOf } from "../scenario/evidence/service-graph.ts";
import type { Simplification } from "./shared/definition.ts";
import { type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification<Dependency> = {
  name: "strayEndpoints",
  rank: 290,
  help: {
    description:
      "Every pod that a Service selects answers, even if only its other pods declare a target port.",
    when: "The port is a number. Or it is a name, and the pods that declare it were lost.",
    details: [
      "A Service can also select workloads that declare none of its target ports, such as the workers of a chart. With a numeric `targetPort`, such a pod is an endpoint, and refuses its share of the requests unless it listens without declaring the port. With a named one it is no endpoint, which matters only once the other pods are lost.",
    ],
  },
  remedy: { field: "workload.manifests", text: "narrow the selector, or declare the port" },
  metrics: REQUESTS,
  ...fromDependencies(strayEndpoints),
  fixes: ["narrowSelector"],
  isCorrectable: () => true,
};

function strayEndpoints({ model, graph }: CompiledInput): Dependency[] {
  const requested = new Set(
    [...model.traffic, ...(model.discovery?.calls ?? [])].map((one) => `${one.namespace}/${one.service}`),
  );
  return [...graph.backends].flatMap(([service, workloads]): Dependency[] => {
    const found = requested.has(nameOf(service)) ? strayBackends(service, workloads) : undefined;
    if (found === undefined) return [];
    const { stray, target } = found;
    const names = listText(stray.map((one) => nameText(subjectOf(one))));
    const serving = workloads.filter((one) => !stray.includes(one)).map(subjectOf);
    return [
      {
        id: subjectOf(service),
        users: workloads.map(subjectOf),
        needs: typeof target === "number" ? { kind: "absent" } : { kind: "somePod", workloads: serving },
        text: `the pods of ${names} answer on targetPort ${target}, which they do not declare: the selector of Service ${nameOf(service)} matches them too`,
      },
    ];
  });
}

/** Returns those of the Service's `workloads` that declare none of its ports, and a target port that the others declare. */
export function strayBackends(
  service: Service,
  workloads: readonly WorkloadObject[],
): { stray: WorkloadObject[]; target: number | string } | undefined {
  // The clients of a headless Service choose their port, and the ports of an operator's pods are not known.
  if (service.headless || workloads.some(isManagedByOperator)) return undefined;
  const ports = service.ports.filter((port) => !isMetricsPort(port));
  const declares = ({ template }: WorkloadObject, port: ServicePort): boolean =>
    targetContainer(template.spec, port) !== undefined || isProbed(template.spec, port);
  const declared = ports.filter((port) => workloads.some((one) => declares(one, port)));
  const stray = workloads.filter((one) => !declared.some((port) => declares(one, port)));
  const targets = declared.map(({ port, targetPort = port }) => targetPort);
  const target = targets.find((one) => typeof one === "number") ?? targets[0];
  return target === undefined || stray.length === 0 ? undefined : { stray, target };
}

/** A pod that passes a probe on a port listens on it. */
function isProbed(spec: PodSpec, { port, targetPort = port }: ServicePort): boolean {
  return runningContainers(spec)
    .flatMap(({ readinessProbe, livenessProbe, startupProbe }) => [
      readinessProbe,
      livenessProbe,
      startupProbe,
    ])
    .some((probe) => typeof targetPort === "number" && probe?.port === targetPort);
}
