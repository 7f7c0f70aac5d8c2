/** Chooses the remedies that can help with what was diagnosed under each failure. */

import type { CommitFacts } from "../../base/metrics/cause-facts.js";
import type { CauseKindName } from "../../base/metrics/cause-kinds.js";
import { failedIn } from "../../base/metrics/causes.js";
import { isPlacedStore } from "../../base/metrics/subject.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Model } from "../../cluster/model/model.js";
import { hasLostData } from "../../outages/data-losses.js";
import { diagnose, diagnosePending } from "../../outages/diagnosis/diagnose.js";
import type { Diagnosis, Root } from "../../outages/diagnosis/types.js";
import type { FailureOutcome, RecoveryRow } from "../../outages/types.js";
import {
  MORE_MEMBERS,
  MORE_REPLICAS,
  SPREAD_MEMBERS,
  SPREAD_REPLICAS,
  UNBLOCK,
  UNPIN,
} from "../workloads/candidates.js";
import { shorterTolerations } from "../workloads/pods.js";
import { oneMoreReplica } from "../workloads/replicas.js";
import { comparedAs, type VersionResults } from "./effects.js";
import {
  FAILSAFE,
  FASTER_FAILOVER,
  QUORUM_COMMIT,
  SYNCHRONOUS_COPIES,
  SYNCHRONOUS_REPLICAS,
} from "./remedies/data.js";
import { OTHER_ETCD_LAYOUT } from "./remedies/etcd-layout.js";
import { PARALLEL_STEPS } from "./remedies/parallel-steps.js";
import { REROUTING, SERVICE_CHECK } from "./remedies/partitions.js";
import type { Remedy } from "./remedies/remedy.js";
import { LEAVE_SLOW_CENTRE, WEAKER_REPLICATION } from "./remedies/slow-members.js";
import { FASTER_ENTRY, SHORTER_GRACE_PERIOD } from "./remedies/timers.js";
import { LOCAL_TRAFFIC, ofManifests, SPARE_NODES } from "./remedies/workloads.js";

/** A remedy, with the objects that it should change. */
export interface Need {
  readonly remedy: Remedy;
  readonly subjects: readonly string[];
  /** The failures under which its cause occurs. */
  readonly failures: ReadonlySet<string>;
  /** Those under which its cause prolongs an outage. */
  readonly outages: ReadonlySet<string>;
  /** Whether one of its causes occurs under a failure that misses an objective. */
  readonly isMissed: boolean;
}

/** A cause with a smaller fraction of an outage's failed requests is left alone, unless it lasts longest. */
const FRACTION_MIN = 0.02;

/** The needs of the worst failure come first, and among them that of the cause which ends its outage. */
export function needsOf(trial: VersionResults): Need[] {
  const { table, model } = trial;
  const found = table.failures.flatMap((outcome) => {
    const { failure, rows, noQuorum, result, timeline } = outcome;
    const ofOutages = [
      ...((noQuorum?.value ?? 0) > 0 ? [{ remedy: OTHER_ETCD_LAYOUT, subject: "etcd" }] : []),
      ...rows.flatMap((row) => outageRemedies(row, trial)),
      ...(timeline?.stages ?? []).flatMap(({ runbook }) =>
        runbook === undefined ? [] : { remedy: PARALLEL_STEPS, subject: runbook },
      ),
    ];
    return [
      ...ofOutages.map((one) => ({ ...one, outage: [comparedAs(failure, trial)] })),
      ...dataRemedies(outcome, model).map((one) => ({ ...one, outage: [] })),
    ].map((one) => ({ ...one, failure: comparedAs(failure, trial), isMissed: result === "missed" }));
  });
  return Array.from(
    groupedBy(found, ({ remedy }) => remedy),
    ([remedy, own]) => ({
      remedy,
      subjects: [...new Set(own.map(({ subject }) => subject))],
      failures: new Set(own.map(({ failure }) => failure)),
      outages: new Set(own.flatMap(({ outage }) => outage)),
      isMissed: own.some(({ isMissed }) => isMissed),
    }),
  );
}

interface Wanted {
  readonly remedy: Remedy;
  readonly subject: string;
}

/** Diagnoses the worst run of a row. The cause that lasts longest comes first. */
function outageRemedies({ of, rto }: RecoveryRow, { runs, model }: VersionResults): Wanted[] {
  const run = runs.find(({ replication }) => replication === rto?.replication);
  if (run === undefined || rto?.value === 0) return [];
  // A replica that never found a node fails no request itself, but would have kept the Service up.
  const atEnd = (run.conditions ?? []).filter(({ untilUs }) => untilUs === null);
  const pending = atEnd.flatMap(({ of: subject, facts }) => {
    if (facts?.pending === undefined || !run.backends?.[of]?.includes(subject)) return [];
    const { chain } = diagnosePending(atEnd, subject, facts.pending);
    return chain.flatMap((root) => remediesForRoot(root, false)).map((remedy) => ({ remedy, subject }));
  });
  const causes = (run.causes ?? []).filter((row) => row.of === of).sort((a, b) => b.untilUs - a.untilUs);
  const least = FRACTION_MIN * failedIn(causes);
  const main = causes.filter(({ failedRequests }, index) => index === 0 || failedRequests >= least);
  return [...pending, ...main.flatMap((cause) => remediesFor(diagnose(run, cause), model))];
}

const REPLICAS = ofManifests(MORE_REPLICAS);
const SPARE_REPLICA = ofManifests([[oneMoreReplica]]);
const TOLERATIONS = ofManifests([[shorterTolerations]]);
const MORE_ZONES = ofManifests(UNPIN);
const REPLICAS_APART = ofManifests(SPREAD_REPLICAS);
const MEMBERS_APART = ofManifests(SPREAD_MEMBERS);
const MEMBERS = ofManifests(MORE_MEMBERS);
const FEWER_RULES = ofManifests(UNBLOCK);

const LOST_PODS: readonly CauseKindName[] = ["nodeFailure", "allReplicasLost", "nodeNotReady", "partition"];
const SLOW_ENTRY: readonly CauseKindName[] = [
  "entryFailover",
  "noHealthyCentre",
  "entryPoint",
  "deadTarget",
  "nodeWithoutPod",
];

const COMMIT_REMEDIES: Readonly<Record<CommitFacts["delayedBy"], Remedy>> = {
  primary: LEAVE_SLOW_CENTRE,
  anyMember: LEAVE_SLOW_CENTRE,
  member: LEAVE_SLOW_CENTRE,
  standby: QUORUM_COMMIT,
  everyPath: WEAKER_REPLICATION,
  distance: WEAKER_REPLICATION,
};

function remediesFor({ cause, object, chain, field }: Diagnosis, { applications = [] }: Model): Wanted[] {
  const { kind, effect, of, via, facts: { outage, canStayLocal, usersMoveBy } = {} } = cause;
  const last = chain.at(-1);
  if (last?.kind === "slow" && last.by === "commit")
    return "centre" in last || last.setting
      ? [{ remedy: COMMIT_REMEDIES[last.delayedBy], subject: last.of }]
      : [];
  const root = last?.kind;
  const application = applications.find(({ members }) => members.some(({ workload }) => workload === object));
  const isLost = LOST_PODS.includes(kind) && !isPlacedStore(object);
  const waitsForNode = isLost && !(cause.facts?.hasDirectClients && effect === "deadEndpoint");
  const waitsForOperator = outage === "failover" && application?.election === "operator";
  const ofWorkload = [
    ...chain.flatMap((root) => remediesForRoot(root, application !== undefined)),
    (SLOW_ENTRY.includes(kind) || (root === "usersCutOff" && usersMoveBy === "ownCheck")) && FASTER_ENTRY,
    (waitsForNode || waitsForOperator) && SHORTER_GRACE_PERIOD,
    isLost && (effect === "noReadyPod" || effect === "overload") && TOLERATIONS,
    (kind === "overloaded" || (isLost && effect === "overload")) && SPARE_REPLICA,
  ];
  const lacksLock = outage === "noApiAccess" || outage === "noEtcdAccess";
  const ofApplication = [outage === "failover" && FASTER_FAILOVER, lacksLock && FAILSAFE];
  return [
    ...(field?.setting === "trafficDistribution" || canStayLocal
      ? [{ remedy: LOCAL_TRAFFIC, subject: via ?? of }]
      : []),
    ...(root === "usersCutOff" && (usersMoveBy === "newName" || usersMoveBy === "newCheck")
      ? [{ remedy: SERVICE_CHECK, subject: of }]
      : []),
    ...ofApplication.flatMap((remedy) =>
      remedy && application ? { remedy, subject: application.name } : [],
    ),
    ...ofWorkload.flatMap((remedy) => (remedy ? { remedy, subject: object } : [])),
  ];
}

function remediesForRoot(root: Root, isApplication: boolean): Remedy[] {
  switch (root.kind) {
    case "oneReplica":
      return [REPLICAS];
    case "pinned":
    case "drawnTogether":
      return [MORE_ZONES];
    case "noRule":
    case "notKeptApart":
      return [isApplication ? MEMBERS_APART : REPLICAS_APART];
    case "tooFewMembers":
      return root.over?.domain === "site" ? [] : [MEMBERS];
    case "blockedMirror":
      return [WEAKER_REPLICATION];
    case "notRerouted":
      return [REROUTING];
    case "rejected": {
      const isFull = root.reasons.some(({ code }) => code === "resource" || code === "pods");
      return isFull ? [SPARE_NODES] : [FEWER_RULES];
    }
    default:
      return [];
  }
}

function dataRemedies({ rows }: FailureOutcome, { data = [] }: Model): Wanted[] {
  return rows.filter(hasLostData).flatMap(({ store: subject }) => {
    if (subject === null || subject === "etcd") return [];
    return {
      remedy: data.some(({ of }) => of === subject) ? SYNCHRONOUS_COPIES : SYNCHRONOUS_REPLICAS,
      subject,
    };
  });
}
