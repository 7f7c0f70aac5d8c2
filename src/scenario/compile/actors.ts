/** People and runbooks of a scenario: what they name is looked up, their steps become the model's. */
import type { ActorModel, ActorStep, PolicyModel, TriggerKind } from "../../cluster/model.js";
import type { Problems } from "../../kube/read/problems.js";
import {
  isScalable,
  managedBy,
  subjectOf,
  type WorkloadController,
} from "../../kube/rules/workload-kinds.js";
import { keysGiven } from "../fields.js";
import { durationUs, fullReference, variateUs } from "../scalars.js";
import type { ActorWritten, StepWritten } from "../schema/actors.js";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.js";
import { type Estate, struckBy } from "./failures.js";
import type { ScenarioObjects } from "./objects.js";

/** A policy by its name; a mistake is told at `place`. */
export type PolicyLookup = (name: string, place: Place) => PolicyModel | undefined;

/** `place` is the scenario's document at `spec`. */
export function compileActors(
  written: readonly ActorWritten[],
  estate: Estate & { readonly policyOf: PolicyLookup },
  place: Place,
  problems: Problems,
): ActorModel[] {
  const names = new Set<string>();
  return written.map((actor, index) => {
    const at = placeBelow(place, "actors", index);
    if (names.has(actor.name)) {
      addProblem(at, ["name"], { message: "expected each actor's name once", value: actor.name }, problems);
    }
    names.add(actor.name);
    const steps = actor.do.flatMap((step, nth) => {
      const below = placeBelow(at, "do", nth);
      const compiled = stepOf(step, estate, below, problems);
      if (
        compiled !== undefined &&
        (("nodes" in compiled && compiled.nodes === "seen") ||
          ("member" in compiled && compiled.member === "seen")) &&
        actor.when === undefined
      ) {
        addProblem(below, [], { message: 'expected a place: "seen" needs `when`' }, problems);
      }
      return compiled ?? [];
    });
    if (actor.when?.rolloutFailed !== undefined) {
      const written = actor.when.rolloutFailed;
      scalableOf(written, "Deployment", estate.read, placeBelow(at, "when"), "rolloutFailed", problems);
    }
    return { name: actor.name, trigger: triggerOf(actor), afterUs: variateUs(actor.after ?? "0s"), steps };
  });
}

type Sight = Exclude<keyof NonNullable<ActorWritten["when"]>, "rolloutFailed">;

const SIGHTS: Readonly<Record<Sight, TriggerKind>> = {
  nodeNotReadyFor: "nodeNotReady",
  podTerminatingFor: "podTerminating",
  podPendingFor: "podPending",
  noEtcdLeaderFor: "noEtcdLeader",
  etcdMemberDownFor: "etcdMemberDown",
};

function triggerOf({ at, when }: ActorWritten): ActorModel["trigger"] {
  if (when?.rolloutFailed !== undefined)
    return { kind: "rolloutFailed", of: fullReference(when.rolloutFailed) };
  if (when !== undefined) {
    const sight = keysGiven(when)[0] as Sight;
    return { kind: SIGHTS[sight], forUs: durationUs(when[sight] ?? "0s") };
  }
  const moments = typeof at === "string" ? [at] : (at ?? []);
  return { kind: "at", timesUs: moments.map(durationUs).sort((a, b) => a - b) };
}

function stepOf(
  step: StepWritten,
  estate: Estate & { readonly policyOf: PolicyLookup },
  place: Place,
  problems: Problems,
): ActorStep | undefined {
  const key = keysGiven(step)[0] as keyof StepWritten;
  switch (key) {
    case "wait":
      return { kind: "wait", forUs: durationUs(step.wait ?? "0s") };
    case "reconfigure": {
      const { nodeMonitorGracePeriod: grace, policy } = step.reconfigure ?? {};
      if (grace !== undefined) return { kind: key, nodeMonitorGracePeriodUs: durationUs(grace) };
      const found = estate.policyOf(policy ?? "", placeBelow(place, key, "policy"));
      return found && { kind: key, policy: found };
    }
    case "deletePods": {
      const { of, force = false } = step.deletePods ?? {};
      return { kind: "deletePods", of: of === undefined ? undefined : fullReference(of), force };
    }
    case "scale": {
      const { of, replicas } = step.scale ?? { of: "", replicas: 0 };
      const found = scalableOf(of, undefined, estate.read, placeBelow(place, "scale"), "of", problems);
      return found && { kind: "scale", ...found, replicas };
    }
    case "rolloutUndo": {
      const written = step.rolloutUndo ?? "";
      const found = scalableOf(written, "Deployment", estate.read, place, "rolloutUndo", problems);
      return found && { kind: "rolloutUndo", ...found };
    }
    case "upgrade": {
      const { nodes = "seen", takes = "5m", atOnce = 1 } = step.upgrade ?? {};
      const how = { kind: key, takesUs: variateUs(takes), atOnce } as const;
      if (nodes === "seen") return { ...how, nodes };
      const struck = struckBy(nodes, estate, placeBelow(place, key, "nodes"), problems);
      return { ...how, nodes: struck.flatMap(({ targets }) => targets) };
    }
    case "promote":
    case "removeMember":
    case "addMember":
    case "backup":
    case "forceNewCluster": {
      const written = step[key] ?? "";
      if (key === "removeMember" && written === "seen") return { kind: key, member: "seen" };
      const member = memberOf(written, estate, place, [key], problems);
      return member === undefined ? undefined : { kind: key, member };
    }
    case "restore": {
      const found = (step.restore ?? []).flatMap((written, nth) => {
        return memberOf(written, estate, place, [key, nth], problems) ?? [];
      });
      return { kind: key, members: [...new Set(found)] };
    }
    default: {
      const scope = step[key];
      if (scope === "seen") return { kind: key, nodes: "seen" };
      const struck = struckBy(scope ?? {}, estate, placeBelow(place, key), problems);
      return { kind: key, nodes: struck.flatMap(({ targets }) => targets) };
    }
  }
}

/** The member of etcd of that name; a mistake is told at `steps`. */
function memberOf(
  written: string,
  { controlPlane }: Estate,
  place: Place,
  steps: readonly (string | number)[],
  problems: Problems,
): number | undefined {
  const { members } = controlPlane.etcd;
  const member = members.findIndex(({ name }) => name === written);
  if (member >= 0) return member;
  const known = members.map(({ name }) => name);
  addUnknown(place, steps, { what: "an etcd member", value: written, known }, problems);
  return undefined;
}

/** Finds the scalable workload that `written` names, optionally only among those of one controller. Reports errors at `field`. */
function scalableOf(
  written: string,
  controller: WorkloadController | undefined,
  { objects, complete }: ScenarioObjects,
  place: Place,
  field: string,
  problems: Problems,
): Pick<Extract<ActorStep, { kind: "scale" }>, "workload" | "namespace" | "name"> | undefined {
  const of = fullReference(written);
  const known = objects.filter(isScalable).flatMap((object) => {
    if (controller !== undefined && managedBy(controller, object) === undefined) return [];
    const { namespace, name } = object.metadata;
    return [{ workload: object.kind, namespace, name, key: subjectOf(object) }];
  });
  const found = known.find(({ key }) => key === of);
  if (found !== undefined) {
    const { workload, namespace, name } = found;
    return { workload, namespace, name };
  }
  const what = controller === undefined ? "a workload with replicas" : `a ${controller}`;
  if (complete) addUnknown(place, [field], { what, value: of, known: known.map(({ key }) => key) }, problems);
  return undefined;
}
