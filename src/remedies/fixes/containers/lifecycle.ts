/** Changes to when the pods of a workload start and stop. */

import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { nameText } from "../../../base/words.ts";
import { mean } from "../../../engine/variates.ts";
import { preStopSeconds } from "../../../kube/api/pods.ts";
import { ifChanged, itemsAt, setMembers } from "../../workloads/remedy.ts";
import { minimumOf, scaleTo } from "../../workloads/scaling.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { ofBackend } from "../requests/services.ts";
import { ofWorkload } from "../workloads.ts";

const GRACE_SECONDS = [60, 120, 300, 600] as const;
const MIN_READY_SECONDS = [15, 60, 180] as const;

export const FIXES = defineFixes({
  longerTermination: { rank: RANK.setting, alternatives: eachOf(...GRACE_SECONDS.map(longerTermination)) },
  minReady: { rank: RANK.setting, alternatives: ofBackend(eachOf(...MIN_READY_SECONDS.map(minReady))) },
  gracefulStop: { rank: RANK.setting, alternatives: [[gracefulStop]] },
  firstReplica: { rank: RANK.setting, alternatives: [[firstReplica]] },
  distinctPorts: { rank: RANK.setting, alternatives: [[distinctPorts]] },
});

/** The application finishes its requests during the grace period that its preStop hook leaves, minus one second. */
function gracefulStop({ files, model: { kubelet }, subject }: Situation): ReturnType<Proposal> {
  const spec = files.manifests().target(subject)?.workload.template.spec;
  if (spec === undefined) return undefined;
  const hookSeconds = Math.max(...spec.containers.map(({ preStop }) => preStopSeconds(preStop)));
  const seconds = Math.floor(spec.terminationGracePeriodSeconds - hookSeconds) - 1;
  const timings = itemsAt(files.field([]), ["workload", "timings"]);
  const entry = { of: subject, stop: `${seconds}s` };
  const isStated = timings.some(({ of, stop }) => of === entry.of && stop === entry.stop);
  if (isStated || seconds * SECOND <= mean((kubelet.timings?.get(subject) ?? kubelet).terminationUs))
    return undefined;
  return {
    of: nameText(subject),
    summary: "finish its requests after SIGTERM",
    topic: "stop",
    edits: files.set(["workload"], { timings: [...timings, entry] }),
    isWorkByHand: true,
    assumes: `it exits ${durationText(seconds * SECOND)} after SIGTERM`,
    caveats: ["Pods take longer to stop, so rollouts and drains do too."],
  };
}

function firstReplica(situation: Situation): ReturnType<Proposal> {
  const change = ofWorkload((target) => (minimumOf(target) === 0 ? scaleTo(target, 1) : undefined))(
    situation,
  );
  if (change === undefined || "obstacle" in change) return change;
  const question = {
    text: `May ${nameText(situation.subject)} run?`,
    detail: "Its manifest asks for no pod.",
  };
  return { ...change, caveats: [...change.caveats, "The pod needs capacity."], questions: [question] };
}

/** The application must listen on the other port too, which no patch can make it do. */
function distinctPorts(situation: Situation): ReturnType<Proposal> {
  const change = ofWorkload(({ source, paths: { pod }, workload }) => {
    if (source === undefined || pod === undefined) return undefined;
    const { containers, initContainers } = workload.template.spec;
    const listed = [
      ...containers.map((container, index) => ({ container, path: ["containers", index] })),
      ...initContainers.flatMap((container, index) =>
        container.restartPolicy === "Always" ? { container, path: ["initContainers", index] } : [],
      ),
    ];
    const ports = listed.flatMap(({ container, path }) =>
      container.ports.map((port, index) => ({
        ...port,
        owner: container.name,
        path: [...pod, ...path, "ports", index],
      })),
    );
    const repeated = ports.filter((port, index) =>
      ports
        .slice(0, index)
        .some(
          ({ containerPort, protocol }) => containerPort === port.containerPort && protocol === port.protocol,
        ),
    );
    const firstFree = Math.max(...ports.map(({ containerPort }) => containerPort)) + 1;
    return ifChanged({
      summary: repeated
        .map(({ owner }, index) => `container ${owner} listens on port ${firstFree + index}`)
        .join(", "),
      edits: repeated.flatMap(({ path }, index) =>
        setMembers(source, path, { containerPort: firstFree + index }),
      ),
      caveat: "The probes and the clients of that container must use the new port.",
      question: undefined,
    });
  })(situation);
  return change && "edits" in change ? { ...change, isWorkByHand: true } : change;
}

function longerTermination(seconds: number): Proposal {
  return (situation) => {
    const original = situation.files.original.manifests().target(situation.subject);
    const old = original?.workload.template.spec.terminationGracePeriodSeconds;
    return ofWorkload(({ source, paths: { pod }, workload }) =>
      source && pod && workload.template.spec.terminationGracePeriodSeconds < seconds
        ? {
            summary: `terminationGracePeriodSeconds ${old} -> ${seconds}`,
            topic: "terminationGracePeriodSeconds",
            edits: setMembers(source, pod, { terminationGracePeriodSeconds: seconds }),
            caveat: "A pod that hangs then delays rollouts and drains for that long.",
            question: undefined,
          }
        : undefined,
    )(situation);
  };
}

function minReady(seconds: number): Proposal {
  return ofWorkload(({ source, manager, workload }) =>
    source && manager === undefined && "minReadySeconds" in workload && workload.minReadySeconds < seconds
      ? {
          summary: `minReadySeconds: ${seconds}`,
          topic: "minReadySeconds",
          edits: setMembers(source, ["spec"], { minReadySeconds: seconds }),
          caveat: "Each step of a rollout takes that much longer.",
          question: undefined,
        }
      : undefined,
  );
}
