import type { Condition } from "../../base/check/result.ts";
import { percentText } from "../../base/metrics/metric-text.ts";
import { durationText, secondsText } from "../../base/units/duration-text.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { subjectText } from "../../base/words.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { detectionTimeUs } from "../detection/detection-time.ts";
import type { LongLivedClients } from "../long-lived-clients.ts";
import { causesBetween } from "../trials/causes.ts";
import { type LongLivedTrial, longLivedTrials, TIMEOUT_MAX_US } from "../trials/long-lived.ts";
import { inSeconds, measure } from "../trials/measure.ts";
import type { StartingPlacement } from "../trials/placement.ts";
import type { TrialSetup } from "../trials/setup.ts";
import type { Simulator } from "../trials/simulator.ts";
import type { Symptom } from "../trials/types.ts";
import type { Detected, Rule } from "./rule.ts";

/** New connections fail until the node is marked NotReady, and for up to this long until every proxy knows. */
const NOT_READY_TO_PROXIES_US = 15 * SECOND;

/** The defaults of gRPC are from its doc/keepalive.md. */
export const longLivedConnections: Rule = {
  summary: "Clients that keep sending into connections to a lost pod",
  help: {
    description:
      "A gRPC or HTTP/2 client sends all its requests over one connection. A node that loses power or its network does not close it, and neither does the removal of the pod from the endpoints. The client's requests then time out until TCP gives up, which takes about 15 minutes on Linux. More replicas only reduce the share of the clients that this hits.",
    remedy:
      "Make the clients send keep-alive pings, which gRPC does not do by default. Permit that interval in the server first: by default, a gRPC server closes a connection that pings more often than every 5 minutes without data. A mesh proxy beside each client helps too. Then state the interval plus the timeout of the pings in `spec.connections` of seatrial.yaml.",
    example: `spec:
  connections:
    - { of: service/shop/example, deadConnectionTimeout: 40s }`,
  },
  detect: { inOwnTrials: hungConnections },
  isCausedByClients: true,
  title: ({ name, when, figures }) =>
    `${name} fails ${percentText(1 - figures.lowestSuccessRate)} of the requests on long-lived connections for ${lengthText(figures.degradedSeconds)} ${when}`,
  treatment: {
    candidates: [],
    advice:
      "Make the clients send keep-alive pings, for example every 20s with a timeout of 20s. Permit that interval in the server first, or it may close their connections.",
  },
};

function lengthText(seconds: number): string {
  return `${seconds * SECOND < TIMEOUT_MAX_US ? "" : "at least "}${secondsText(seconds)}`;
}

function hungConnections(
  setup: TrialSetup,
  simulator: Simulator,
  placement: StartingPlacement,
): Detected<Symptom>[] {
  const limitUs = detectionTimeUs(setup) + NOT_READY_TO_PROXIES_US;
  const slow = setup.job.longLived.filter(({ timeoutUs = Infinity }) => timeoutUs > limitUs);
  return longLivedTrials(setup, simulator, placement, slow).flatMap((trial) =>
    symptomOf(setup, trial, limitUs),
  );
}

function symptomOf(setup: TrialSetup, trial: LongLivedTrial, limitUs: Micros): Detected<Symptom>[] {
  const { run, timed, target, clients } = trial;
  const { service, port, timeoutUs } = clients;
  const { fromUs, untilUs } = timed;
  const hung = causesBetween(run.result, service, fromUs, untilUs).filter(
    ({ kind }) => kind === "deadConnection",
  );
  const endUs = Math.max(fromUs, ...hung.map((row) => row.untilUs));
  if (endUs - fromUs <= limitUs) return [];
  // What lasts longer than the connections belongs to other rules.
  const figures = {
    ...measure(run, { ...timed, untilUs: endUs }, target),
    untilRepair: false,
    missingPods: 0,
  };
  const condition: Condition = {
    timing: "deadConnection",
    thresholdSeconds: inSeconds(limitUs),
    simulatedSeconds: inSeconds(endUs - fromUs),
    of: service,
  };
  const stays =
    "A lost node closes no connection, so clients keep sending to its pods after they have left the endpoints.";
  const after = measure(run, { ...timed, fromUs: endUs, untilUs: endUs + SECOND }, target);
  const outlasted = after.untilRepair ? " The Service stays down after that, which pings do not change." : "";
  return [
    {
      service,
      severity: "warning",
      workloads: target.backends,
      involved: target.involved,
      trial: timed.trial,
      replay: timed.replay,
      figures,
      why: `${evidenceOf(setup, clients)} ${stays}${outlasted}`,
      object: service,
      ...(timeoutUs === undefined && { condition }),
      ...(port !== undefined && { path: ["spec", "ports", port] }),
    },
  ];
}

function evidenceOf({ objects }: TrialSetup, { service, port, timeoutUs }: LongLivedClients): string {
  const name = subjectText(service);
  if (timeoutUs !== undefined)
    return `The clients of ${name} keep a dead connection for ${durationText(timeoutUs)}, as seatrial.yaml says.`;
  if (port === undefined) return `Calls to ${name} use keep-alive connections, as seatrial.yaml says.`;
  const object = objects.get("Service")?.find((one) => subjectOf(one) === service);
  const number = object?.kind === "Service" ? object.ports[port]?.port : undefined;
  return `Port ${number} of ${name} seems to carry gRPC or HTTP/2.`;
}
