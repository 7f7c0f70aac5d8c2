/** The steps of a design's runbook for the external services and the replicated storage, which no design moves. */
import { type PlacedStoreModel, ruleOf } from "../../cluster/applications/rules/places.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import type { StoreLoss } from "../../cluster/applications/rules/recovery-steps.ts";
import type { RunbookPart } from "../applications/runbook-steps.ts";
import type { StepInput } from "../schema/actors.ts";
import type { LostPlace } from "./arrangement.ts";
import type { DesignInput } from "./input.ts";
import { recoveryPart } from "./recovery-part.ts";
import { stepsBeforeRepair } from "./times.ts";

/** The user's own steps for this loss are kept, because the store is the same in every design. */
export function placedSteps(loss: LostPlace, input: DesignInput): RunbookPart[] {
  return fixedStores(input).flatMap((store) => {
    const declared = ownSteps(store.name, loss, input);
    return declared.length > 0 ? { steps: declared, wayBack: [] } : (neededSteps(store, loss, input) ?? []);
  });
}

/** A StorageClass without declared centres is not among them, because its replicas are on the nodes of each design. */
export function fixedStores({ model: { placedStores = [], storage = [] } }: DesignInput): PlacedStoreModel[] {
  return placedStores.filter(({ name }) => storage.every(({ of, isShared }) => isShared || of !== name));
}

function ownSteps(of: string, loss: LostPlace, { spec, model: { topology } }: DesignInput): StepInput[] {
  const centresAt = (location: string | undefined): string[] =>
    topology.centres.flatMap(({ name, site }) =>
      [name, topology.sites[site]?.name].includes(location) ? name : [],
    );
  const steps = (spec.actors ?? [])
    .filter(({ when }) => centresAt(when?.unreachable?.location).join() === loss.centres.join())
    .flatMap(stepsBeforeRepair)
    .filter((step) => targetOf(step)?.of === of);
  // A design does not have today's clusters.
  const namesCluster = steps
    .map(targetOf)
    .some((target) => target?.in !== undefined && centresAt(target.in).length === 0);
  return namesCluster ? [] : steps.map(({ cluster: _, ...step }) => step);
}

function targetOf(step: StepInput): { readonly of: string; readonly in?: string } | undefined {
  return step.fence ?? step.promoteReplica ?? step.forceQuorum ?? step.restoreData ?? step.relaxReplication;
}

function neededSteps(store: PlacedStoreModel, loss: LostPlace, input: DesignInput): RunbookPart | undefined {
  const { centres, witnesses, election, replication, standby } = store;
  const left = (ids: readonly number[]): string[] =>
    ids
      .flatMap((id) => input.model.topology.centres[id]?.name ?? [])
      .filter((centre) => !loss.centres.includes(centre));
  const [replicas, voters, standbys] = [
    left(centres),
    [...centres, ...witnesses],
    left(standby?.centres ?? []),
  ];
  const partFor = (damage: StoreLoss, [successor]: readonly string[]): RunbookPart | undefined =>
    successor === undefined ? undefined : recoveryPart(ruleOf(store), damage, loss, successor, input);
  const { confirmations: stated, timeoutUs, promoteAsync } = replication;
  const confirmations =
    stated === "majority" ? majorityOf(centres.length) - 1 : Math.min(stated, centres.length - 1);
  const blocks = timeoutUs === Infinity && confirmations > 0 && replicas.length <= confirmations;
  const lacksQuorum = election === "quorum" && left(voters).length < majorityOf(voters.length);
  const keepsPrimary = left(centres.slice(0, 1)).length > 0;
  const hasSuccessor =
    election !== "none" && (promoteAsync || centres.length - replicas.length <= confirmations);
  const lacks = lacksQuorum ? "quorum" : keepsPrimary || hasSuccessor ? undefined : "primary";
  // A standby has no replica of its own to wait for.
  return (
    partFor({ lacks, writes: blocks ? "blocked" : undefined }, replicas) ??
    partFor({ lacks: "cluster" }, standbys)
  );
}
