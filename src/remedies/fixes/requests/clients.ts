/**
 * Changes to how clients call a Service. They are settings or code of the application, so people must make them.
 *
 * A client is an entry of `workload.calls` or `workload.traffic`. What a request needs stays as it is, and so does the patience of
 * the users outside the cluster: their timeout and retries decide which requests count as failed (../question.ts).
 */
import { qualifiedName, withNamespace } from "../../../base/metrics/subject.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { listText, nameText } from "../../../base/words.ts";
import type { ProbeKind } from "../../../cluster/discovery/rules/model.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { DEAD_CONNECTION_TIMEOUT } from "../../../scenario/defaults.ts";
import { durationUs, fullReference } from "../../../scenario/scalars.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import type { EditedFiles } from "../files.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { servicesBefore } from "./services.ts";

interface Client {
  readonly path: YamlPath;
  readonly stated: Mapping;
  readonly isInCluster: boolean;
}

/** gRPC allows a keepalive ping every 10 s at most, and waits 20 s for its answer by default (gRFC A8). */
const KEEPALIVES = [
  { timeSeconds: 10, timeoutSeconds: 20 },
  { timeSeconds: 10, timeoutSeconds: 5 },
] as const;
/** The default of Istio's proxies. */
const RETRIES = 2;
const CALL_TIMEOUT_SECONDS = [5, 1] as const;

export const FIXES = defineFixes({
  connectionTimeout: { rank: RANK.setting, alternatives: eachOf(...KEEPALIVES.map(detectDeadConnections)) },
  retries: { rank: RANK.costly, alternatives: [[proposeRetries]] },
  fewerRetries: { rank: RANK.setting, alternatives: eachOf(retryAtMost(1), retryAtMost(0)) },
  /** The subject is the workload whose pods wait for their calls. */
  callTimeout: { rank: RANK.setting, alternatives: eachOf(...CALL_TIMEOUT_SECONDS.map(shorterCallTimeout)) },
  independentReadiness: { rank: RANK.setting, alternatives: [[independentProbe("readiness")]] },
  independentLiveness: { rank: RANK.setting, alternatives: [[independentProbe("liveness")]] },
  independentStartup: { rank: RANK.setting, alternatives: [[independentProbe("startup")]] },
});

function proposeRetries(situation: Situation): ReturnType<Proposal> {
  const lacking = clientsOf(situation).filter(({ stated }) => !stated.retries);
  const inCluster = lacking.filter(({ isInCluster }) => isInCluster);
  if (inCluster.length === 0)
    return lacking.length === 0
      ? undefined
      : {
          obstacle: "A fix adds no retries for users outside the cluster, because they would hide failures.",
        };
  const callee = nameText(situation.subject);
  return {
    of: `the callers of ${callee}`,
    summary: "retry failed requests",
    topic: "retries",
    edits: inCluster.flatMap(({ path }) => situation.files.set(path, { retries: RETRIES })),
    isWorkByHand: true,
    assumes: `a request is retried ${RETRIES} times`,
    caveats: [`Retries add load when ${callee} is already slow.`],
    questions: [{ text: `Can every request to ${callee} be repeated without harm?` }],
  };
}

/** The subject is the workload whose probe makes a call. */
function independentProbe(kind: ProbeKind): Proposal {
  return ({ files, subject }) => {
    const calls = callsFrom(files, subject).filter((call) => probesOf(call).includes(kind));
    if (calls.length === 0) return undefined;
    const callees = listText(
      calls.map(({ stated }) => nameText(`service/${withNamespace(String(stated.to))}`)),
    );
    return {
      of: nameText(subject),
      summary: `a ${kind}Probe that does not call ${callees}`,
      edits: calls.flatMap((call) =>
        files.set(call.path, { probes: probesOf(call).filter((other) => other !== kind) }),
      ),
      isWorkByHand: true,
      caveats: [`A pod that alone cannot reach ${callees} then keeps getting requests.`],
      questions: [{ text: `Does ${nameText(subject)} reconnect to ${callees} without a restart?` }],
    };
  };
}

/** Whether the workload's probe of this kind calls another Service. */
export function probeMakesCall(files: EditedFiles, workload: string, kind: ProbeKind): boolean {
  return callsFrom(files, workload).some((call) => probesOf(call).includes(kind));
}

/** If no client states that it keeps connections, they have hung in the worse reading of a doubt, in which every call keeps one. */
function clientsThatKeepConnections(situation: Situation): Client[] {
  const clients = clientsOf(situation);
  const keeping = clients.filter(({ stated }) => stated.keepAliveFraction);
  return keeping.length > 0
    ? keeping
    : clients.filter(({ stated }) => "to" in stated && stated.keepAliveFraction === undefined);
}

function detectDeadConnections({ timeSeconds, timeoutSeconds }: (typeof KEEPALIVES)[number]): Proposal {
  const seconds = timeSeconds + timeoutSeconds;
  const timeoutUsOf = ({ stated }: Client) =>
    durationUs(String(stated.deadConnectionTimeout ?? DEAD_CONNECTION_TIMEOUT));
  const slowClients = (situation: Situation): Client[] =>
    clientsThatKeepConnections(situation).filter((client) => timeoutUsOf(client) > seconds * SECOND);
  return (situation) => {
    const { files } = situation;
    const clients = slowClients(situation);
    if (clients.length === 0) return undefined;
    const oldUs = Math.max(...slowClients({ ...situation, files: files.original }).map(timeoutUsOf));
    return {
      of: `the callers of ${nameText(situation.subject)}`,
      summary: `deadConnectionTimeout ${durationText(oldUs)} -> ${seconds}s`,
      topic: "deadConnectionTimeout",
      edits: clients.flatMap(({ path, stated: { keepAliveFraction = 1 } }) =>
        files.set(path, { keepAliveFraction, deadConnectionTimeout: `${seconds}s` }),
      ),
      isWorkByHand: true,
      assumes: `they ping every ${timeSeconds}s with a timeout of ${timeoutSeconds}s, or set a TCP_USER_TIMEOUT of ${seconds}s`,
      caveats: [
        "A short network problem then closes connections. A gRPC server must permit such frequent pings.",
      ],
    };
  };
}

function retryAtMost(retries: number): Proposal {
  return (situation) => {
    const eager = clientsOf(situation).filter(
      ({ stated, isInCluster }) => isInCluster && Number(stated.retries ?? 0) > retries,
    );
    if (eager.length === 0) return undefined;
    return {
      of: `the callers of ${nameText(situation.subject)}`,
      summary: retries === 0 ? "no retries" : `at most ${retries} retry`,
      topic: "retries",
      edits: eager.flatMap(({ path }) => situation.files.set(path, { retries })),
      isWorkByHand: true,
      caveats: ["More requests then fail when a single pod does."],
    };
  };
}

function shorterCallTimeout(seconds: number): Proposal {
  return ({ files, subject }) => {
    const patient = callsFrom(files, subject).filter(
      ({ stated: { blocking, timeout } }) =>
        blocking === true && (timeout === undefined || durationUs(String(timeout)) > seconds * SECOND),
    );
    if (patient.length === 0) return undefined;
    return {
      of: nameText(subject),
      summary: "a short timeout for its blocking calls",
      topic: "callTimeout",
      edits: patient.flatMap(({ path }) => files.set(path, { timeout: `${seconds}s` })),
      isWorkByHand: true,
      assumes: `a call times out after ${seconds}s`,
      caveats: ["A call that needs longer then fails."],
    };
  };
}

function clientsOf(situation: Situation): Client[] {
  const { files, cause } = situation;
  const services = servicesBefore(situation).map(qualifiedName);
  const isCallee = (name: unknown): boolean => services.includes(withNamespace(String(name)));
  // Only the routes say where the requests for a host go.
  const hasUsers = cause !== undefined && services.includes(qualifiedName(cause.of));
  return [
    ...entriesOf(files, "calls").filter(({ stated }) => isCallee(stated.to)),
    ...entriesOf(files, "traffic").filter(({ stated }) =>
      stated.host ? hasUsers : isCallee(stated.service),
    ),
  ];
}

function callsFrom(files: EditedFiles, workload: string): Client[] {
  return entriesOf(files, "calls").filter(({ stated }) => fullReference(String(stated.from)) === workload);
}

function probesOf({ stated }: Client): readonly unknown[] {
  return Array.isArray(stated.probes) ? stated.probes : [];
}

function entriesOf(files: EditedFiles, list: "calls" | "traffic"): Client[] {
  return itemsAt(files.field([]), ["workload", list]).map((stated, index) => ({
    path: ["workload", list, index],
    stated,
    isInCluster: list === "calls" || stated.inCluster === true,
  }));
}
