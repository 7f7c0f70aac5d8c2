/**
 * Writes a runbook for each site or centre from whose loss the cluster does not recover by itself. A store gets only
 * the steps that are in its product's table of procedures.
 */
import { counted } from "../../../base/text-table.js";
import type { Micros } from "../../../base/units/time.js";
import { nameText } from "../../../base/words.js";
import { evenSpread, keepsQuorum, majorityOf } from "../../../cluster/applications/rules/quorum.js";
import {
  hasPromotableReplica,
  recoverySteps,
  type StoreLoss,
} from "../../../cluster/applications/rules/recovery-steps.js";
import type { Model } from "../../../cluster/model/model.js";
import { mean } from "../../../engine/variates.js";
import {
  allSteps,
  etcdPart,
  FENCE_TIME,
  firstMemberIn,
  joinedParts,
  NO_STEPS,
  type RunbookPart,
  restartSteps,
  safeToRestart,
  storePart,
  withNewPods,
} from "../../applications/runbook-steps.js";
import { INHERIT } from "../../extends/inherited-times.js";
import { variateUs } from "../../scalars.js";
import type { ActorInput, StepInput } from "../../schema/actors.js";
import { type Contribution, combined } from "../part.js";
import { inline } from "../text.js";
import type { EtcdMembers } from "./infrastructure.js";
import { itemPaths, marked, onOneLine } from "./placeholder.js";
import { PLACEHOLDERS } from "./placeholder-table.js";
import { centresOf, type Site } from "./sites.js";
import { BACKUP, hasWriteLog, type Store } from "./stores.js";

/** A lost site or centre. */
interface Loss extends Site {
  /** The centres that are left, the nearest first. */
  readonly left: readonly string[];
  /** The site or centre that takes over. */
  readonly successor: string;
  readonly hasPrimary: boolean;
}

export interface Runbook extends RunbookPart {
  readonly loss: Loss;
  /** The stores that stop, and whose products document no way out. */
  readonly stuck: readonly Store[];
  /** With several clusters: the one that the steps use. */
  readonly cluster?: string;
}

/** The placeholders for the times that people need. */
export const TIMES = { decide: "25m", etcd: "12m", promote: "4m" } as const;
const WAITS: Readonly<Record<"for" | "after", string>> = { for: "0s", after: TIMES.decide };

export function runbooksOf(sites: readonly Site[], etcd: EtcdMembers, stores: readonly Store[]): Runbook[] {
  const losses = lossesOf(sites);
  // The backups are where the first runbook restores them.
  const backupIn = losses[0]?.successor ?? "";
  return losses.map((loss) => {
    const keepsBackups = ![loss.name, ...loss.centres].includes(backupIn);
    const survivor = etcdSurvivor(loss, etcd);
    const ofEtcd =
      survivor === undefined ? NO_STEPS : etcdPart(loss.name, firstMemberIn(survivor), TIMES.etcd);
    // A step that finds no member stops the runbook, so the stores that are not in every centre come last.
    const isSparse = ({ replicas }: Store): number => Number(replicas < centresOf(sites).length);
    const ofStores = stores
      .toSorted((a, b) => isSparse(a) - isSparse(b))
      .map((store) => {
        const recovery = recoverySteps(
          store.application,
          store.replicas < 2
            ? singleLossOf(store, keepsBackups)
            : lossOf(store, loss, survivor !== undefined),
        );
        const places = { lost: loss.name, successor: loss.successor };
        return { store, part: recovery && storePart(recovery, store.of, places, TIMES.promote) };
      });
    const joined = joinedParts([ofEtcd, ...ofStores.flatMap(({ part }) => part ?? [])]);
    const { steps, wayBack } = withNewPods(
      joined,
      stores.filter(({ replicas }) => replicas < 2),
      loss,
    );
    return {
      loss,
      steps: withFenceTimes(steps),
      wayBack,
      stuck: ofStores.flatMap(({ store, part }) => (part ? [] : store)),
    };
  });
}

/** Ends the way back after the loss of a site with a restart, because the pods would otherwise stay outside it. */
export function withRestarts(runbooks: readonly Runbook[], sites: readonly Site[], model: Model): Runbook[] {
  return runbooks.map((runbook) => {
    const { loss, wayBack } = runbook;
    if (wayBack.length === 0 || !sites.some(({ name }) => name === loss.name)) return runbook;
    return { ...runbook, wayBack: [...wayBack, ...restartSteps(loss.name, safeToRestart(model))] };
  });
}

export function withFenceTimes(steps: readonly StepInput[]): StepInput[] {
  return steps.map((step) => (step.fence ? { ...step, duration: FENCE_TIME } : step));
}

export function lossesOf(sites: readonly Site[]): Loss[] {
  const [primary = ""] = centresOf(sites);
  return sites.flatMap((site) => {
    const others = sites.filter((other) => other !== site);
    const parts = site.centres.length > 1 ? site.centres.map((name) => ({ name, centres: [name] })) : [];
    return [site, ...parts].flatMap((place) => {
      const near = site.centres.filter((centre) => !place.centres.includes(centre));
      const successor = near[0] ?? others[0]?.name;
      if (successor === undefined) return [];
      return {
        ...place,
        successor,
        left: [...near, ...centresOf(others)],
        hasPrimary: place.centres.includes(primary),
      };
    });
  });
}

/** The centre from whose member etcd is restored, if it has lost its quorum. */
export function etcdSurvivor({ centres, left }: Loss, etcd: EtcdMembers): string | undefined {
  return keepsQuorum(etcd, centres) ? undefined : left.find((centre) => etcd[centre]);
}

function singleLossOf(store: Store, hasBackup: boolean): StoreLoss {
  return hasBackup && store.mayHaveBackup && !store.isCache && hasWriteLog(store)
    ? { lacks: "data", hasBackup }
    : {};
}

/** The loss takes as many members as an even spread allows. */
function lossOf(store: Store, loss: Loss, losesEtcd: boolean): StoreLoss {
  const { application, replicas, replication } = store;
  const { serves, election, quorum = majorityOf(replicas) } = application;
  const [lostAtLeast, lost] = evenSpread(
    replicas,
    loss.centres.length,
    loss.centres.length + loss.left.length,
  );
  const confirmations = (replication?.mode ?? "async") === "async" ? 0 : (replication?.replicas ?? 1);
  const blocks = replication?.mode === "sync" && replicas - lost <= confirmations;
  const writes = blocks ? "blocked" : confirmations > 0 ? "synchronous" : undefined;
  if ((serves !== "primary" || election === "members") && replicas - lost < quorum) {
    // A restore would discard the writes of a main site that may still have its quorum.
    const isNeeded = loss.hasPrimary || replicas - lostAtLeast < quorum;
    return { lacks: "quorum", writes, keepsHome: !loss.hasPrimary, hasBackup: isNeeded };
  }
  // The brokers of a Kafka on ZooKeeper do not vote, but need as many in-sync replicas.
  if (replicas - lost < (application.partitions?.minInSync ?? 0)) return { lacks: "quorum" };
  const mayLackCandidate = confirmations > 0 && lost > confirmations;
  const isManual = election === "none" || (election !== "members" && (losesEtcd || mayLackCandidate));
  return { lacks: serves === "primary" && loss.hasPrimary && isManual ? "primary" : undefined, writes };
}

/** The time that people need for a runbook, with the placeholders. */
export function runbookUs({ steps }: Runbook): Micros {
  const times = steps.map(({ duration = "0s", restoreData }) => (restoreData ? BACKUP.restore : duration));
  return steps.length === 0
    ? 0
    : [TIMES.decide, ...times].reduce((sum, time) => sum + mean(variateUs(time)), 0);
}

export function actorOf(
  runbook: RunbookPart & Pick<Runbook, "cluster"> & { readonly loss: Pick<Loss, "name" | "successor"> },
  waits = WAITS,
): ActorInput {
  const {
    loss: { name, successor },
    cluster,
  } = runbook;
  const when = { unreachable: { location: name, unless: successor, for: waits.for } };
  return {
    name: `recover-${name}`,
    ...(cluster && { cluster }),
    when,
    after: waits.after,
    do: allSteps(runbook, name),
  };
}

export function actors(all: readonly Runbook[], waits = WAITS): Contribution {
  const runbooks = all.filter(({ steps }) => steps.length > 0);
  if (runbooks.length === 0) return {};
  const paths = itemPaths("actors", runbooks);
  const stepsWith = (time: string): string[] =>
    runbooks.flatMap(({ steps }, index) =>
      itemPaths(`actors[${index}].do`, steps, ({ duration }) => duration === time),
    );
  const promotion = runbooks.some(({ steps }) => steps.some((step) => step.promoteReplica))
    ? "promoteReplica"
    : "forceQuorum";
  return combined([
    {
      spec: { actors: runbooks.map((one) => actorOf(one, waits)) },
      comments: {
        actors: "the runbooks; one team performs the steps in turn",
        ...Object.fromEntries(
          runbooks.flatMap(({ steps, wayBack }, index) =>
            wayBack.length === 0
              ? []
              : [[`actors[${index}].do[${steps.length}]`, "the way back, which way-back.yaml tries"]],
          ),
        ),
      },
      formats: Object.fromEntries(
        runbooks.map((one, index) => [
          `actors[${index}].do[${one.steps.length - 1}]`,
          { notes: stuckNotes(one) },
        ]),
      ),
    },
    onOneLine(...paths.map((path) => `${path}.when`)),
    marked(waits.after === TIMES.decide ? paths.map((path) => `${path}.after`) : [], PLACEHOLDERS.decide, {
      text: `${TIMES.decide} to decide`,
      value: TIMES.decide,
      ...(paths.length > 1 && { anchor: "decide" }),
    }),
    marked(stepsWith(FENCE_TIME), PLACEHOLDERS.fence, {
      text: `${FENCE_TIME} to fence`,
      value: FENCE_TIME,
      key: "duration",
      anchor: "fence",
    }),
    marked(stepsWith(TIMES.etcd), PLACEHOLDERS.etcd, {
      text: `${TIMES.etcd} to restore etcd`,
      value: TIMES.etcd,
    }),
    marked(stepsWith(TIMES.promote), PLACEHOLDERS.promote, {
      text: `${TIMES.promote} to promote a store`,
      field: `actors[].do[${promotion}].duration`,
      value: TIMES.promote,
      key: "duration",
      anchor: "promote",
    }),
  ]);
}

/** Names the stores that the runbooks may not recover, each with the first such loss. */
export function runbookWarnings(runbooks: readonly Runbook[], stores: readonly Store[]): string[] {
  return stores.flatMap((store) => {
    const { of, replicas } = store;
    const isRestored = runbooks.some(({ steps }) => steps.some(({ restoreData }) => restoreData?.of === of));
    if (replicas < 2 && (store.isCache || isRestored)) return [];
    const total = runbooks.find(({ loss }) => replicas <= loss.centres.length);
    const first = runbooks.find(({ stuck }) => stuck.includes(store));
    if (total !== undefined && (first === undefined || hasPromotableReplica(store.application)))
      return `warning: ${nameText(of)} has ${counted(replicas, "replica")}, so none may be left to take over when ${total.loss.name} is lost`;
    return first === undefined ? [] : `warning: ${stuckText(store, first.loss)}`;
  });
}

function stuckText({ of, application }: Store, { name }: Site): string {
  return `${nameText(of)} can stay down while ${name} is lost: ${stuckReason(application, name)}`;
}

function stuckReason(store: Store["application"], lost: string): string {
  if (!hasPromotableReplica(store))
    return "its Service selects only the primary's workload, so no replica can take over";
  return recoverySteps(store, { lacks: "quorum", hasBackup: true })?.steps.includes("restoreData")
    ? `only a restore would recover it, for which it needs a backup outside ${lost}`
    : `Seatrial knows no documented step with which the rest of ${store.profile ?? "its rule"} takes over`;
}

/** Offers the step for a procedure of the user's own, unless the product rules it out. */
function stuckNotes({ stuck, loss, steps }: Runbook): string[] {
  const isUsed = (time: string): boolean => steps.some(({ duration }) => duration === time);
  const timeText = (time: string, anchor: string): string =>
    isUsed(time) ? `*${anchor}` : isUsed(INHERIT) ? INHERIT : time;
  return stuck.flatMap((store) => {
    const { of, application } = store;
    const reason = `${stuckText(store, loss)}.`;
    if (
      application.shards ||
      application.procedures?.forceQuorum?.refusal ||
      !hasPromotableReplica(application)
    )
      return reason;
    const step = application.serves === "primary" ? "promoteReplica" : "forceQuorum";
    return [
      reason,
      "If you have rehearsed one, uncomment these steps:",
      `- { fence: ${inline({ of, in: loss.name })}, duration: ${timeText(FENCE_TIME, "fence")} }`,
      `- { ${step}: ${inline({ of, in: loss.successor })}, duration: ${timeText(TIMES.promote, "promote")} }`,
    ];
  });
}
