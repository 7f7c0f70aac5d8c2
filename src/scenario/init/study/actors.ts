/** Writes the runbooks of a study as actors, with a placeholder for each time, and says which stores they may not recover. */
import { counted } from "../../../base/text-table.ts";
import type { Micros } from "../../../base/units/time.ts";
import { nameText } from "../../../base/words.ts";
import { hasPromotableReplica, recoverySteps } from "../../../cluster/applications/rules/recovery-steps.ts";
import { mean } from "../../../engine/variates.ts";
import { allSteps, FENCE_TIME } from "../../applications/runbook-steps.ts";
import { type DesignRunbook, triggerOf } from "../../designs/runbooks.ts";
import type { DesignStore } from "../../designs/stores.ts";
import { INHERIT } from "../../extends/inherited-times.ts";
import { variateUs } from "../../scalars.ts";
import type { ActorInput, StepInput } from "../../schema/actors.ts";
import { type Contribution, combined } from "../part.ts";
import { inline } from "../text.ts";
import { itemPaths, marked, onOneLine } from "./placeholder.ts";
import { PLACEHOLDERS } from "./placeholder-table.ts";
import { BACKUP, type Store } from "./stores.ts";

/** The placeholders for the times that people need. */
export const TIMES = { decide: "25m", etcd: "12m", promote: "4m" } as const;
const WAITS: Readonly<Record<"for" | "after", string>> = { for: "0s", after: TIMES.decide };

/** The time that people need for a runbook, with the placeholders. */
export function runbookUs({ steps }: DesignRunbook): Micros {
  const times = steps.map(({ duration = "0s", restoreData }) => (restoreData ? BACKUP.restore : duration));
  return steps.length === 0
    ? 0
    : [TIMES.decide, ...times].reduce((sum, time) => sum + mean(variateUs(time)), 0);
}

export function actorOf(runbook: Omit<DesignRunbook, "stuck">, waits = WAITS): ActorInput {
  const { location } = runbook.loss;
  return {
    name: `recover-${location}`,
    when: triggerOf(runbook, waits.for),
    after: waits.after,
    do: allSteps(runbook, location),
  };
}

export function actors(
  all: readonly DesignRunbook[],
  { waits = WAITS, wayBackComment = "the way back, which way-back.yaml tries" } = {},
): Contribution {
  const runbooks = all.filter(({ steps }) => steps.length > 0);
  if (runbooks.length === 0) return {};
  const paths = itemPaths("actors", runbooks);
  const stepsWith = (time: string, ...actions: (keyof StepInput)[]): string[] =>
    runbooks.flatMap(({ steps }, index) =>
      itemPaths(
        `actors[${index}].do`,
        steps,
        (step) => step.duration === time && actions.some((action) => action in step),
      ),
    );
  const promotion = runbooks.some(({ steps }) => steps.some((step) => step.promoteReplica))
    ? "promoteReplica"
    : "forceQuorum";
  return combined([
    {
      spec: { actors: runbooks.map((runbook) => actorOf(runbook, waits)) },
      comments: {
        actors: "the runbooks; one team performs the steps in turn",
        ...Object.fromEntries(
          runbooks.flatMap(({ steps, wayBack }, index) =>
            wayBack.length === 0 ? [] : [[`actors[${index}].do[${steps.length}]`, wayBackComment]],
          ),
        ),
      },
      formats: Object.fromEntries(
        runbooks.map((runbook, index) => [
          `actors[${index}].do[${runbook.steps.length - 1}]`,
          { notes: stuckNotes(runbook) },
        ]),
      ),
    },
    onOneLine(...paths.map((path) => `${path}.when`)),
    marked(waits.after === TIMES.decide ? paths.map((path) => `${path}.after`) : [], PLACEHOLDERS.decide, {
      text: `${TIMES.decide} to decide`,
      value: TIMES.decide,
      ...(paths.length > 1 && { anchor: "decide" }),
    }),
    marked(stepsWith(FENCE_TIME, "fence"), PLACEHOLDERS.fence, {
      text: `${FENCE_TIME} to fence`,
      value: FENCE_TIME,
      key: "duration",
      anchor: "fence",
    }),
    marked(stepsWith(TIMES.etcd, "forceNewCluster"), PLACEHOLDERS.etcd, {
      text: `${TIMES.etcd} to restore etcd`,
      value: TIMES.etcd,
    }),
    marked(stepsWith(TIMES.promote, "promoteReplica", "forceQuorum"), PLACEHOLDERS.promote, {
      text: `${TIMES.promote} to promote a store`,
      field: `actors[].do[${promotion}].duration`,
      value: TIMES.promote,
      key: "duration",
      anchor: "promote",
    }),
    // Where nothing is promoted, the step that ends a primary's wait takes as long as a promotion.
    ...(["relaxReplication", "fence"] as const).map((action) =>
      marked(stepsWith(TIMES.promote, action), PLACEHOLDERS.relax, {
        asks: "the time to let a primary write without its lost replicas",
        text: `${TIMES.promote} to let a store write without its lost ${action === "fence" ? "standby cluster" : "replicas"}`,
        field: `actors[].do[${action}].duration`,
        value: TIMES.promote,
        key: "duration",
        anchor: action === "fence" ? "fence-standby" : "relax",
      }),
    ),
  ]);
}

/** Names the stores that the runbooks may not recover, each with the first such loss. */
export function runbookWarnings(runbooks: readonly DesignRunbook[], stores: readonly Store[]): string[] {
  return stores.flatMap((store) => {
    const { of, replicas } = store;
    const isRestored = runbooks.some(({ steps }) => steps.some(({ restoreData }) => restoreData?.of === of));
    if (replicas < 2 && (store.isCache || isRestored)) return [];
    const total = runbooks.find(({ loss }) => replicas <= loss.centres.length);
    const first = runbooks.find(({ stuck }) => stuck.some((other) => other.of === of));
    if (total !== undefined && (first === undefined || hasPromotableReplica(store.application)))
      return `warning: ${nameText(of)} has ${counted(replicas, "replica")}, so none may be left to take over when ${total.loss.location} is lost`;
    return first === undefined ? [] : `warning: ${stuckText(store, first.loss.location)}`;
  });
}

function stuckText({ of, application }: Pick<DesignStore, "of" | "application">, lost: string): string {
  return `${nameText(of)} can stay down while ${lost} is lost: ${stuckReason(application, lost)}`;
}

function stuckReason(store: Store["application"], lost: string): string {
  if (!hasPromotableReplica(store))
    return "its Service selects only the primary's workload, so no replica can take over";
  return recoverySteps(store, { lacks: "quorum", hasBackup: true })?.steps.includes("restoreData")
    ? `only a restore would recover it, for which it needs a backup outside ${lost}`
    : `Seatrial knows no documented step with which the rest of ${store.profile ?? "its rule"} takes over`;
}

/** Offers the step for a procedure of the user's own, unless the product rules it out. */
function stuckNotes({ stuck, loss, survivor, steps }: DesignRunbook): string[] {
  const isUsed = (time: string): boolean => steps.some(({ duration }) => duration === time);
  const timeText = (time: string, anchor: string): string =>
    isUsed(time) ? `*${anchor}` : isUsed(INHERIT) ? INHERIT : time;
  return stuck.flatMap((store) => {
    const { of, application } = store;
    const reason = `${stuckText(store, loss.location)}.`;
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
      `- { fence: ${inline({ of, in: loss.location })}, duration: ${timeText(FENCE_TIME, "fence")} }`,
      `- { ${step}: ${inline({ of, in: survivor })}, duration: ${timeText(TIMES.promote, "promote")} }`,
    ];
  });
}
