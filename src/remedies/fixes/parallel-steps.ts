/**
 * Gives each store of a runbook a team of its own. A step loses its place in the order only if it is known to be
 * independent, because a wrong order, such as a promotion before its fence, can pass a simulation of a power failure.
 *
 * - The steps on one store keep their order.
 * - A store waits for the steps that prepare the cluster, unless those only restore etcd and it needs no Kubernetes API.
 * - The first other step after the stores, such as a shift of traffic or the way back, waits for all teams.
 */
import { parseSubject } from "../../base/metrics/subject.ts";
import { listText } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { ActorInput, StepInput } from "../../scenario/schema/actors.ts";
import { changeOf, defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { scenarioOnlyStep, withManualSteps } from "./manual-steps.ts";

export const FIXES = defineFixes({
  parallelSteps: {
    rank: RANK.setting,
    alternatives: [[parallelSteps]],
    limit: "Seatrial divides only a runbook with slow steps for several independent stores",
  },
});

/** The subject is the name of a runbook. */
function parallelSteps({ files, model, subject }: Situation): ReturnType<Proposal> {
  const { actors = [] } = files.edited().parsed.scenario.spec;
  // Another actor that waits for a runbook would otherwise wait for only a part of it.
  const awaited = actors.flatMap((actor) => actor.do.flatMap((step) => step.waitUntil?.finished ?? []));
  if (actors.some(({ name }) => name === `${subject}-team-2`)) return undefined;
  const split = actors.flatMap((actor, index) => {
    const isWanted = actor.name === subject && !awaited.includes(actor.name);
    const [first, ...others] = isWanted ? inTeams(actor, model) : [];
    return first ? { index, first, others } : [];
  });
  const { length } = [files.field(["actors"]) ?? []].flat();
  const change = changeOf(
    `a team for each store in runbook ${listText(split.map(({ first }) => first.name))}`,
    [
      ...split.flatMap(({ index, first }) => files.set(["actors", index], { do: first.do })),
      ...split
        .flatMap(({ others }) => others)
        .flatMap((one, nth) => files.set(["actors", length + nth], one)),
    ],
    "Each team needs its own people on call.",
  );
  const worksWithoutEtcd = split.some(
    ({ first, others }) =>
      first.do.some(isOnEtcd) && others.some((team) => !team.do.some((step) => step.waitUntil?.finished)),
  );
  const access = `Give each team of runbook ${subject} that does not wait for etcd a way to reach its store without kubectl.`;
  return withManualSteps(change, [
    ...(worksWithoutEtcd ? [access] : []),
    scenarioOnlyStep(`Split the runbook ${subject} among the teams, and put each of them on call`),
  ]);
}

/** Returns the actors that replace the runbook, or none if they would save no time. The first keeps its name. */
export function inTeams(actor: ActorInput, model: Model): ActorInput[] {
  const storeOf = (step: StepInput) => independentStore(step, model);
  const recovers = (step: StepInput): boolean => storeOf(step) !== undefined && !step.fence;
  const start = actor.do.findIndex(recovers);
  if (start < 0 || actor.when === undefined) return [];
  const end = actor.do.findIndex((step, index) => index > start && !storeOf(step) && !isOnEtcd(step));
  const steps = end < 0 ? actor.do : actor.do.slice(0, end);
  const waits = steps.slice(
    0,
    steps.findIndex(({ wait }) => wait === undefined),
  );
  const onlyEtcd = steps.slice(waits.length).every((step) => storeOf(step) ?? isOnEtcd(step));
  const startsAtOnce = (store: string): boolean => {
    const own = steps.filter((step) => storeOf(step) === store);
    return onlyEtcd && own.some(recovers) && !needsApi(store, own, model);
  };
  // A store can fail over as soon as the cluster is back, so its earlier steps remain part of the preparation.
  const prepared = steps.findLastIndex((step) => !storeOf(step));
  const isShared = (step: StepInput, index: number): boolean =>
    index <= prepared && !startsAtOnce(storeOf(step) ?? "");
  const shared = steps.filter(isShared);
  const byStore = [
    ...Map.groupBy(
      steps.filter((step, index) => !isShared(step, index)),
      (step) => storeOf(step) ?? "",
    ),
  ];
  const slow = byStore.filter(([, own]) => own.some(takesTime)).map(([store]) => store);
  if (slow.length < 2 && !(slow.some(startsAtOnce) && shared.some(takesTime))) return [];
  const teams = [
    ...(shared.length > 0 ? [shared] : []),
    ...byStore.map(([store, own]) => [
      ...(startsAtOnce(store) || shared.length === 0 ? waits : [waitFor(actor)]),
      ...own,
    ]),
  ].map((own, nth) => ({
    ...actor,
    name: nth === 0 ? actor.name : `${actor.name}-team-${nth + 1}`,
    do: own,
  }));
  if (end < 0) return teams;
  return [
    ...teams,
    { ...actor, name: `${actor.name}-end`, do: [...teams.map(waitFor), ...actor.do.slice(end)] },
  ];
}

/** Other stores may need a StorageClass, and a store that calls a Service may need another store. */
function independentStore(step: StepInput, { applications, discovery }: Model): string | undefined {
  const target =
    step.fence ?? step.promoteReplica ?? step.forceQuorum ?? step.restoreData ?? step.relaxReplication;
  if (target === undefined || target.of === "etcd") return undefined;
  const of = fullReference(target.of);
  if (parseSubject(of).kind === "external") return of;
  const application = applications?.find(({ members }) => members.some(({ workload }) => workload === of));
  const calls = application?.members.some(({ workload }) =>
    discovery?.calls.some(({ from }) => from === workload),
  );
  return calls ? undefined : application?.name;
}

function needsApi(store: string, steps: readonly StepInput[], { applications }: Model): boolean {
  const application = applications?.find(({ name }) => name === store);
  if (application === undefined) return false;
  const { election, operators } = application;
  return (
    election === "lease" ||
    election === "operator" ||
    operators.length > 0 ||
    steps.some((step) => step.restoreData)
  );
}

function isOnEtcd({ fence, forceNewCluster, restore, waitUntil }: StepInput): boolean {
  return fence?.of === "etcd" || (forceNewCluster ?? restore ?? waitUntil?.etcdHasLeader) !== undefined;
}

function takesTime({ duration, restoreData }: StepInput): boolean {
  return (duration ?? restoreData) !== undefined;
}

function waitFor({ name }: ActorInput): StepInput {
  return { waitUntil: { finished: name } };
}
