/**
 * What the manifests show about how an application behaves. The simulation assumes that any pod can run twice and
 * listens on its Service's port, so it cannot tell whether a fix that relies on this is safe.
 */

import { isDeepEqual, valueAt } from "../../base/units/plain-data.ts";
import type { Container } from "../../kube/api/containers.ts";
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.ts";
import type { ServicePort } from "../../kube/api/services.ts";
import { ANNOTATION_APPLICATION } from "../../kube/api/well-known.ts";
import { avoidsSecondPod } from "../../kube/api/workloads.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { isMetricsPort, serviceClients } from "../../kube/rules/service-clients.ts";
import { workloadSize } from "../../kube/rules/workload-kinds.ts";
import { imageName } from "../../scenario/applications/data-stores.ts";
import type { Question } from "../safety.ts";
import { isInterchangeable, signOfLocalData } from "./replication.ts";
import { autoscalerOf, type FixTarget, servicesOf } from "./targets.ts";

/** Programs that start work by the clock, so that two of them do it twice. Charts often give them a web server's ports. */
const TIMED_WORK = /(?:^|[^a-z])(celerybeat|beat|scheduler|cron|crond|clockwork|singleton)(?:$|[^a-z])/i;
/** Programs that take their work from a queue, and need not listen on any port. */
const QUEUED_WORK = /(?:^|[^a-z])(celery|sidekiq|resque|rqworker|worker|consumer)(?:$|[^a-z])/i;
/** Programs that reconcile objects. Two of them compete unless they elect a leader, even if both also serve requests. */
const CONTROLLER = /(?:^|[^a-z])(controller)(?:$|[^a-z])/i;
const OPERATOR = /(?:^|[^a-z])(operator)(?:$|[^a-z])/i;
/** Keycloak then switches off its clustering (its option `cache`), and Temporal uses an SQLite database of its own. */
const DEVELOPMENT_MODE = /(?:^|\s)(start-dev)(?:$|\s)/;
/** With these, a Celery worker also runs the scheduler. */
const CELERY_BEAT_FLAGS = ["-B", "--beat"];
const LEADER_ELECTION = /--(?:enable-)?leader-elect(?:ion)?(?:[= ](true|false))?(?:\s|$)/;

export const DECLARE_INTERCHANGEABLE = `If they can, annotate the workload with "${ANNOTATION_APPLICATION}: any".`;

/** A port of a Service, with the container that it leads to. */
export interface ServedPort {
  readonly port: string | number;
  /** The index of the container. */
  readonly index: number;
  /** How the manifests show that the container listens on it. A port that a probe uses is certain to be open. */
  readonly evidence: "probed" | "declared" | "none";
  readonly isForMetrics: boolean;
}

/** A reason to ask before a workload gets a second pod, as a sentence. */
interface ReasonToAsk {
  readonly text: string;
  /** False if evidence is only lacking. */
  readonly isAgainst: boolean;
}

/** Returns the question that the owner must answer before a workload with one pod gets a second, if there is one. */
export function questionAboutSecondPod(target: FixTarget): Question | undefined {
  const isAutoscaled = (autoscalerOf(target)?.spec.maxReplicas ?? 1) > 1;
  const doubts = isAutoscaled ? [] : doubtsAboutSecondPod(target);
  const [first] = doubts;
  return (
    first && {
      ...secondPodQuestion(target),
      detail: `${first.text} ${DECLARE_INTERCHANGEABLE}`,
      objection: signAgainstSecondPod(target),
      isObjectionInDetail: first.isAgainst,
    }
  );
}

/** It has no objection, because it is also asked where an autoscaler may start a second pod already. */
export function secondPodQuestion(target: FixTarget): Question {
  return { text: `Can two pods of ${target.name} run at once?`, detail: signAgainstSecondPod(target) };
}

/** Returns what suggests that the workload is a singleton, whatever its autoscaler allows. */
export function signAgainstSecondPod(target: FixTarget): string | undefined {
  return doubtsAboutSecondPod(target).find(({ isAgainst }) => isAgainst)?.text;
}

/** A pod on a node that is cut off keeps running beside its replacement, and a worker then does its work twice. */
export function questionAboutOverlap(target: FixTarget): Question | undefined {
  const isOnlyWorker =
    workloadSize(target.workload) === 1 && servedPorts(target).every((one) => one.isForMetrics);
  return isOnlyWorker ? questionAboutSecondPod(target) : undefined;
}

function doubtsAboutSecondPod(target: FixTarget): ReasonToAsk[] {
  if (isInterchangeable(target)) return [];
  return [doubtFromRollouts(target) ?? [], doubtFromProgram(target) ?? []].flat();
}

function doubtFromProgram(target: FixTarget): ReasonToAsk | undefined {
  const against = (text: string): ReasonToAsk => ({ text, isAgainst: true });
  const elections = argumentsOf(target).flatMap((text) => LEADER_ELECTION.exec(text)?.slice(1) ?? []);
  if (elections.includes("false")) return against("Its leader election is switched off.");
  const data = signOfLocalData(target);
  if (data !== undefined) return against(`It seems to keep data of its own (${data}).`);
  if (wordFor(target, DEVELOPMENT_MODE) !== undefined)
    return against("It runs in development mode, in which each pod has data of its own.");
  const word = wordFor(target, TIMED_WORK);
  const hasElection = elections.length > 0;
  if (word !== undefined) {
    const text = `Its name or command ("${word}") suggests work that must happen only once.`;
    return { text, isAgainst: !hasElection };
  }
  // The flag of a sidecar says nothing about the other containers.
  if (hasElection && target.workload.template.spec.containers.length === 1) return undefined;
  if (isController(target) && !hasElection) {
    const text = "It seems to be a controller, and nothing shows that it elects a leader.";
    return { text, isAgainst: !isNamedAfterIngress(target) };
  }
  if (hasOwnReadinessProbe(target)) return undefined;
  const text = servedPorts(target).some(isForRequests)
    ? "It has no readiness probe of its own, so nothing shows that it is built to share its requests."
    : "Nothing shows that it serves requests, so it may do work that must happen only once.";
  return { text, isAgainst: false };
}

/** An ingress controller that takes the requests itself is built to run twice. One that configures a load balancer is not. */
function isController(target: FixTarget): boolean {
  const { metadata, template } = target.workload;
  const has = ({ ports }: Container, scheme: string, usual: number): boolean =>
    ports.some(({ name, containerPort }) => name === scheme || containerPort === usual);
  // HTTPS alone can be a webhook, or a sidecar that protects the metrics.
  const isProxy =
    metadata.name.includes("ingress") &&
    template.spec.containers.some((one) => has(one, "http", 80) && has(one, "https", 443));
  return wordFor(target, OPERATOR) !== undefined || (!isProxy && wordFor(target, CONTROLLER) !== undefined);
}

/** Ingress controllers commonly run several pods, whatever their ports are called. */
function isNamedAfterIngress({ workload: { metadata, template } }: FixTarget): boolean {
  const names = [metadata.namespace, metadata.name, ...template.spec.containers.map(({ image }) => image)];
  return names.some((name) => name.includes("ingress"));
}

/** A rollout that waits for the new pod to be Ready has already run two pods side by side. */
function doubtFromRollouts({ workload }: FixTarget): ReasonToAsk | undefined {
  if (workload.kind !== "Deployment")
    return { text: "It has no rollout in which they already do.", isAgainst: false };
  const { strategy } = workload;
  if (strategy.type === "Recreate")
    return { text: "Its strategy Recreate suggests that they must not.", isAgainst: true };
  const isWithoutSurge = avoidsSecondPod(workload);
  return isWithoutSurge || resolveIntOrPercent(strategy.maxUnavailable, 1, "down") > 0
    ? { text: "Its rollouts stop the old pod without waiting for the new one.", isAgainst: isWithoutSurge }
    : undefined;
}

/** Whether a container that serves requests has a readiness probe. One that a fix has added shows nothing. */
export function hasOwnReadinessProbe(target: FixTarget): boolean {
  const { workload, source, paths } = target;
  return servedPorts(target)
    .filter(isForRequests)
    .some(({ port, index }) => {
      const written = paths.pod && valueAt(source?.manifest, [...paths.pod, "containers", index]);
      return (
        workload.template.spec.containers[index]?.readinessProbe !== undefined &&
        !isDeepEqual(valueAt(written, ["readinessProbe"]), addedProbe(port))
      );
    });
}

/** The readiness probe that a fix adds. */
export function addedProbe(port: string | number): Mapping {
  return { tcpSocket: { port }, periodSeconds: 5, timeoutSeconds: 2 };
}

/** Returns the question that the owner must answer before a probe is added. A wrong probe keeps every pod unready. */
export function questionAboutPort(target: FixTarget, served: ServedPort): Question | undefined {
  const { port, index, evidence } = served;
  if (evidence === "probed") return undefined;
  const container = target.workload.template.spec.containers[index]?.name;
  const word = wordFor(target, TIMED_WORK) ?? wordFor(target, QUEUED_WORK);
  const objection = word && `Its name or command ("${word}") suggests that it is no server.`;
  const ask = (reason: string): Question => ({
    text: `Does the container ${container} of ${target.name} listen on port ${port}?`,
    detail: `If not, no new pod becomes Ready. ${reason}`,
    objection,
  });
  if (evidence === "none") return ask("If so, declare that port in the container's ports.");
  if (objection !== undefined) return { ...ask(objection), isObjectionInDetail: true };
  const others = servedPorts(target).filter((one) => one.index === index && one.port !== port);
  return served.isForMetrics || others.some(isForRequests)
    ? ask("The manifests do not show that it is the port of the application's requests.")
    : undefined;
}

/** Returns the TCP ports of the workload's Services that can lead to a container, the most certain one first. */
export function servedPorts({ workload, neighbours }: FixTarget): ServedPort[] {
  const clients = serviceClients(neighbours);
  const { containers } = workload.template.spec;
  const ports = servicesOf(workload, neighbours).flatMap(({ metadata, ports: own }) => {
    const isScraped = clients.get(`${metadata.namespace}/${metadata.name}`) === "metrics";
    return own
      .filter(({ protocol }) => protocol === "TCP")
      .flatMap((port) => servedPort(containers, port, isScraped) ?? []);
  });
  const order: readonly ServedPort["evidence"][] = ["probed", "declared", "none"];
  return ports.sort(
    (a, b) =>
      Number(a.isForMetrics) - Number(b.isForMetrics) ||
      order.indexOf(a.evidence) - order.indexOf(b.evidence),
  );
}

function servedPort(
  containers: readonly Container[],
  servicePort: ServicePort,
  isScraped: boolean,
): ServedPort | undefined {
  const port = servicePort.targetPort ?? servicePort.port;
  const declaredIn = ({ ports }: Container) =>
    ports.find(
      ({ name, containerPort, protocol }) => protocol === "TCP" && [name, containerPort].includes(port),
    );
  const isProbedIn = (container: Container): boolean => {
    const { name = port, containerPort = port } = declaredIn(container) ?? {};
    const { readinessProbe, livenessProbe, startupProbe } = container;
    return [readinessProbe, livenessProbe, startupProbe].some(
      (probe) => probe?.port === name || probe?.port === containerPort,
    );
  };
  const common = { port, isForMetrics: isScraped || isMetricsPort(servicePort) };
  const probed = containers.findIndex(isProbedIn);
  if (probed >= 0) return { ...common, index: probed, evidence: "probed" };
  const declared = containers.findIndex(declaredIn);
  if (declared >= 0) return { ...common, index: declared, evidence: "declared" };
  const isPossible = typeof port === "number" && containers.length === 1;
  return isPossible ? { ...common, index: 0, evidence: "none" } : undefined;
}

function isForRequests({ evidence, isForMetrics }: ServedPort): boolean {
  return evidence !== "none" && !isForMetrics;
}

/** Returns the word of the pattern that the workload's names or arguments have. It is never other text of the input. */
function wordFor(target: FixTarget, pattern: RegExp): string | undefined {
  const { metadata, template } = target.workload;
  const names = [
    metadata.name,
    ...template.spec.containers.flatMap(({ name, image }) => [name, imageName(image)]),
  ];
  // An option such as --worker-class configures a web server, and says nothing about the program.
  const words = argumentsOf(target)
    .flatMap((text) => text.split(/\s+/))
    .filter((word) => !word.startsWith("-") || CELERY_BEAT_FLAGS.includes(word));
  const isCelery = words.some((word) => word.endsWith("celery"));
  return [...names, ...words.map((word) => (isCelery && CELERY_BEAT_FLAGS.includes(word) ? "beat" : word))]
    .map((text) => pattern.exec(text)?.[1]?.toLowerCase())
    .find((word) => word !== undefined);
}

function argumentsOf({ workload, manifests }: FixTarget): string[] {
  return manifests.configuration
    .settingsOf(workload)
    .filter(({ name, isForStart }) => (name === "command" || name === "args") && isForStart !== true)
    .map(({ text }) => text);
}
