/** Reads containers with their resources, ports, probes and preStop hooks. */
import {
  type Container,
  type ContainerPort,
  type LifecycleHandler,
  type Probe,
  type ResourceRequirements,
  withoutUserInfo,
} from "../../api/containers.ts";
import type { Field } from "../field.ts";
import { readResourceList, withDefaults } from "./metadata.ts";

const PULL_POLICIES = ["Always", "IfNotPresent", "Never"] as const;
const PORT = { min: 1, max: 65_535 } as const;

export function readContainers(list: Field, hostNetwork: boolean): Container[] {
  const names = new Set<string>();
  return list.list().map((field) => {
    const container = readContainer(field, hostNetwork);
    if (container.name !== "" && names.has(container.name))
      field.at("name").problem("expected each container name once");
    names.add(container.name);
    return container;
  });
}

function readContainer(field: Field, hostNetwork: boolean): Container {
  const restart = field.at("restartPolicy");
  const pull = PULL_POLICIES.find((policy) => policy === field.at("imagePullPolicy").stringOr(""));
  const readinessProbe = readProbe(field.at("readinessProbe"));
  const livenessProbe = readProbe(field.at("livenessProbe"));
  const startupProbe = readProbe(field.at("startupProbe"));
  const preStop = readHandler(field.in("lifecycle", "preStop"));
  return {
    name: field.at("name").string(),
    image: withoutUserInfo(field.at("image").stringOr("")),
    ...(pull === undefined ? {} : { imagePullPolicy: pull }),
    resources: readResources(field.at("resources")),
    ports: field
      .at("ports")
      .list()
      .map((port) => readPort(port, hostNetwork)),
    // Kubernetes 1.34 allows other values behind a feature gate, but only Always makes a sidecar.
    ...(restart.stringOr("") === "Always" ? { restartPolicy: "Always" as const } : {}),
    ...(readinessProbe === undefined ? {} : { readinessProbe }),
    ...(livenessProbe === undefined ? {} : { livenessProbe }),
    ...(startupProbe === undefined ? {} : { startupProbe }),
    ...(preStop === undefined ? {} : { preStop }),
  };
}

/** Reads a container's requests and limits. A missing request defaults to the limit. */
function readResources(field: Field): ResourceRequirements {
  const limits = readResourceList(field.at("limits"));
  const requests = readResourceList(field.at("requests"));
  for (const [name, request] of Object.entries(requests)) {
    const limit = limits[name];
    if (limit !== undefined && request > limit) {
      field.at("requests").at(name).problem("expected a request that is at most its limit");
    }
  }
  return { requests: withDefaults(requests, limits), limits };
}

/**
 * Reads a container port. The protocol defaults to TCP. With hostNetwork, hostPort defaults to containerPort.
 */
function readPort(field: Field, hostNetwork: boolean): ContainerPort {
  const containerPort = field.at("containerPort").integer(PORT);
  const hostPort = field.at("hostPort");
  const given = hostPort.value === 0 ? 0 : hostPort.integerOr(0, PORT);
  return {
    containerPort,
    hostPort: hostNetwork && given === 0 ? containerPort : given,
    hostIP: field.at("hostIP").stringOr(""),
    protocol: field.at("protocol").unlessEmpty().oneOf(["TCP", "UDP", "SCTP"], "TCP"),
    name: field.at("name").stringOr(""),
  };
}

/**
 * Checks that each hostPort equals its containerPort, as a pod with hostNetwork requires. The API server does
 * not check this for init containers.
 */
export function checkHostPorts(containers: Field): void {
  for (const port of containers.list().flatMap((container) => container.at("ports").list())) {
    const hostPort = port.at("hostPort");
    const containerPort = port.at("containerPort").value;
    if (hostPort.present && hostPort.value !== 0 && hostPort.value !== containerPort)
      hostPort.problem(`expected the containerPort ${containerPort}, because hostNetwork is true`);
  }
}

/**
 * Reads a probe. By default it runs every 10 s with a 1 s timeout, passes after one success and fails after
 * three failures.
 */
function readProbe(field: Field): Probe | undefined {
  if (!field.checkMapping()) return undefined;
  const grace = field.at("terminationGracePeriodSeconds").optionalInteger({ min: 1 });
  const port = ["httpGet", "tcpSocket", "grpc"]
    .map((kind) => field.in(kind, "port"))
    .find(({ present }) => present)?.value;
  return {
    ...(typeof port === "number" || typeof port === "string" ? { port } : {}),
    ...(field.at("httpGet").present && { isHttp: true }),
    ...(field.at("tcpSocket").present && { isTcp: true }),
    initialDelaySeconds: field.at("initialDelaySeconds").integerOr(0, { min: 0 }),
    periodSeconds: positiveOr(field.at("periodSeconds"), 10),
    timeoutSeconds: positiveOr(field.at("timeoutSeconds"), 1),
    successThreshold: positiveOr(field.at("successThreshold"), 1),
    failureThreshold: positiveOr(field.at("failureThreshold"), 3),
    ...(grace === undefined ? {} : { terminationGracePeriodSeconds: grace }),
  };
}

/**
 * Reads a non-negative integer. A missing value or 0 gives `fallback`, because the API server treats 0 as
 * unset in these fields.
 */
function positiveOr(field: Field, fallback: number): number {
  return field.integerOr(fallback, { min: 0 }) || fallback;
}

function readHandler(field: Field): LifecycleHandler | undefined {
  if (!field.checkMapping()) return undefined;
  const sleep = field.at("sleep");
  if (sleep.checkMapping()) return { type: "sleep", seconds: sleep.at("seconds").integerOr(0, { min: 0 }) };
  const exec = field.at("exec");
  if (exec.checkMapping()) return { type: "exec", command: exec.at("command").strings() };
  const httpGet = field.at("httpGet");
  return httpGet.checkMapping() ? { type: "httpGet", path: httpGet.at("path").stringOr("/") } : undefined;
}
