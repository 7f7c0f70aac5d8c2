/** Replaces an arbiter that has a workload of its own. It cannot confirm writes, so they stop when a member is lost. */
import { applicationOf } from "../manifests/replication.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { ifChanged, setMembers } from "../workloads/remedy.ts";
import { minimumOf, scaleTo } from "../workloads/scaling.ts";
import type { Alternative, Proposal } from "./fix.ts";
import { ofWorkload } from "./workloads.ts";

const moreMembers = ofWorkload((target) => {
  const arbiter = arbiterOf(target);
  return arbiter && scaleTo(target, (minimumOf(target) ?? 0) + arbiter.replicas);
});

const noArbiter: Proposal = (situation) => {
  const target = situation.files.manifests().target(situation.subject);
  const arbiter = target && arbiterOf(target);
  if (arbiter === undefined) return undefined;
  const change = ofWorkload(
    ({ source }) =>
      source &&
      ifChanged({
        summary: `replicas ${arbiter.replicas} -> 0`,
        edits: setMembers(source, ["spec"], { replicas: 0 }),
        caveat: "The new member stores and copies all data.",
        question: undefined,
      }),
  )({ ...situation, subject: arbiter.subject });
  const manualSteps = ["Remove the arbiter from the replica set's configuration, with rs.remove()."];
  return change && "edits" in change ? { ...change, manualSteps } : change;
};

export const REPLACE_ARBITER: Alternative = [moreMembers, noArbiter];

function arbiterOf(target: FixTarget) {
  const { workload } = applicationOf(target)?.members.find(({ role }) => role === "arbiter") ?? {};
  const { source, manager } = (workload && target.manifests.target(workload.subject)) ?? {};
  return source !== undefined && manager === undefined && workload?.replicas ? workload : undefined;
}
