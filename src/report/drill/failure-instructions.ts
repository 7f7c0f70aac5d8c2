/** How people cause and undo each kind of failure. */
import { present } from "../../base/assert.ts";
import type { FailureKindName } from "../../base/failures/failure-kinds.ts";
import { isMachine } from "../../base/failures/targets.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import { placesOf } from "../../cluster/applications/rules/places.ts";
import { centresOf, locationsOf, nameOf, processesIn } from "../../cluster/failures/failure-targets.ts";
import { locationText } from "../../cluster/manual-actions/step-text.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { estimateOf } from "../../drill/expected.ts";
import { stageId } from "../../drill/stages.ts";
import type { Prediction } from "../../drill/types.ts";
import { mean } from "../../engine/variates.ts";
import { type Exercise, nodeNames } from "../../outages/exercises.ts";
import { targetTexts } from "../incidents.ts";
import { command, type Filter, NODES_LISTED_MAX } from "./commands.ts";
import { LINKS } from "./links.ts";
import { pretendedDamage, REMOVE_SYSTEM, separateTarget } from "./separate-system.ts";

export interface FailureInstructions {
  readonly target: string;
  readonly cause: string;
  readonly undo: string;
  /** For a network fault: the time of the drill at which it removes itself. */
  readonly expiresUs?: Micros;
}

interface Fault {
  readonly failure: FailureModel;
  readonly nodes: readonly string[];
  /** The time from its beginning until people undo it. */
  readonly lengthUs: Micros;
  readonly filter: Filter;
  readonly prediction: Prediction;
}

type Texts = readonly [cause: string, undo: string];

const POWER: Texts = [
  "Cut the power of all these machines at once, from their management controllers or the provider's console. That can corrupt file systems, and a normal shutdown is a milder failure. " +
    `See ${LINKS.shutdown}`,
  "Power the machines on.",
];
const KEEP_DOWN = `Keep it from restarting; for a static pod, move its manifest away. See ${LINKS.staticPods}`;
const RESTART = "Let it start again; for a static pod, move its manifest back.";
const REPLACE = "A terminated instance cannot return. Let its node group replace it, or add a node.";

const TABLE: Readonly<Record<Exclude<FailureKindName, "dataDamage">, (fault: Fault) => Texts>> = {
  power: () => POWER,
  shutdown: () => [`Shut the nodes down normally. See ${LINKS.shutdown}`, "Power the nodes on."],
  isolate: ({ filter }) =>
    filtered(
      `On each of these machines, run ${command("isolate", filter)}. OTHER_ADDRESSES lists the IPv4 ranges of the nodes, pods and users outside the target, with commas. IPv6, and a network plugin that bypasses netfilter, need a filter at the routers.`,
      filter,
    ),
  linkDown: ({ failure, filter }) =>
    failure.targets.some((one) => one.kind === "link" && one.losesCarrier)
      ? [
          `Shut the link's port down at its router. ${rollback(filter)} On Linux, that deletes the static routes of the port, so save them first. See ${LINKS.ipLink}`,
          "Enable the port, and check that all its routes are back.",
        ]
      : filtered(
          `Leave the port up, and drop all packets at the sending end of each direction. On a Linux router whose INTERFACE carries only this link, run ${command("blockLink", filter)}. On another router, use its timed rollback.`,
          filter,
        ),
  slow: ({ failure, filter, prediction }) =>
    failure.targets.every(({ kind }) => kind === "etcdMember")
      ? [
          `Throttle the disk until etcd_disk_wal_fsync_duration_seconds is ${failure.slow?.latency} times as high. See ${LINKS.ioLimits}`,
          "Remove the disk's limit.",
        ]
      : [
          `${degradationText(failure, prediction.model)} Filter by destination, so that other traffic stays as it is. ${rollback(filter)} See ${LINKS.netem}`,
          "Remove the delay and the loss.",
        ],
  crash: ({ failure: { targets } }) => {
    const [target] = targets;
    if (target?.kind === "store")
      return ["Stop these members with the store's own tools, without a handover.", "Start them again."];
    if (targets.some(isMachine)) return POWER;
    if (target?.kind !== "podsOf") return [`Send the process SIGKILL. ${KEEP_DOWN}`, RESTART];
    return [
      `On each pod's node, stop its ${target.what === "containers" ? "containers" : "sandbox"} through the container runtime, without a grace period${target.untilRepair ? ", and again after every start" : ""}. See ${LINKS.runtime}`,
      "Let the kubelet restart them.",
    ];
  },
  terminate: () => [`Send the process SIGTERM. ${KEEP_DOWN}`, RESTART],
  pause: () => [`Send the process SIGSTOP. See ${LINKS.signals}`, "Send the process SIGCONT."],
  apiUnreachable: ({ filter }) =>
    filtered(
      `On each node, run ${command("blockApi", filter)}. API_ADDRESSES lists the IPv4 addresses that its kubelet uses, with commas.`,
      filter,
    ),
  notReady: () => [
    `Stop the container runtime's service on each node, and leave the containers running. See ${LINKS.runtimes}`,
    "Start the container runtime.",
  ],
  drain: ({ nodes, lengthUs, prediction }) => [
    `${drainInstruction(nodes, lengthUs, prediction)}${nodes.length > 1 ? " It empties the nodes in turn. To drain them all at once, as the model does, start it once for each node instead." : ""}`,
    `Interrupt the drain. ${drainUndo(nodes, prediction)}`,
  ],
  clock: ({ failure: { clock } }) => [
    `On each node, turn time synchronisation off, and ${clock?.byUs ? `set the clock back by ${durationText(-clock.byUs)}` : `let the clock run at ${clock?.rate} times its speed`}. See ${LINKS.clock}`,
    "Turn time synchronisation on, and check that the clocks are right.",
  ],
  certificate: () => [
    `Keep a copy of the certificate and its key, and install one that expires when the drill begins. See ${LINKS.certificates}`,
    "Restore the certificate and its key, and restart the component.",
  ],
  terminateInstance: () => [
    `Terminate the instances at the provider, without a drain. Their local disks are lost. For AWS, see ${LINKS.faultInjection}`,
    REPLACE,
  ],
  spotInterruption: () => [
    `Send the instances an interruption notice with the provider's fault injection service. Their local disks are lost. For AWS, see ${LINKS.faultInjection}`,
    REPLACE,
  ],
  provider: () => [
    `Deny the node autoscaler, the CSI controllers and the load balancer controller access to the provider's API. For AWS, see ${LINKS.faultInjection}`,
    "Restore their access.",
  ],
};

/** `one` is the drill's exercise, or one of its later failures. */
export function failureInstructions(one: Exercise, prediction: Prediction): FailureInstructions {
  const { model, exercise, expectation } = prediction;
  const { failure, name } = one;
  if (failure === undefined) {
    const target = listText(one.nodes, NODES_LISTED_MAX) || "planned work without a failure";
    return { target, cause: `Follow the steps of "${name}".`, undo: "" };
  }
  if (failure.kind === "dataDamage")
    return { target: separateTarget(failure), cause: pretendedDamage(failure), undo: REMOVE_SYSTEM };
  const nodes = nodeNames(model, failure.targets);
  const position = (exercise.later?.indexOf(one) ?? -1) + 1;
  const repair = present(
    estimateOf(expectation, stageId("repair", position === 0 ? "" : name)),
    "every failure is undone",
  );
  const lengthUs = repair.maxUs - (one.atUs - exercise.atUs);
  const filter = {
    table: `seatrial${position + 1}`,
    forUs: Math.ceil((lengthUs + SPARE_US) / MINUTE) * MINUTE,
  };
  const [cause, undo] = TABLE[failure.kind]({ failure, nodes, lengthUs, filter, prediction });
  const stores = listText(storesIn(failure, model), NODES_LISTED_MAX);
  const isOnNetwork =
    ["isolate", "linkDown", "apiUnreachable", "slow"].includes(failure.kind) &&
    failure.targets.every(({ kind }) => kind !== "etcdMember");
  return {
    target: targetText(failure, nodes, model),
    cause: stores
      ? `${cause} The model also loses ${stores}, so cut that off at the same moment, with the provider's test for the loss of a location. For AWS, see ${LINKS.faultInjection}`
      : cause,
    undo: stores ? `${undo} End the provider's test for ${stores}.` : undo,
    ...(isOnNetwork && { expiresUs: one.atUs - exercise.atUs + filter.forUs }),
  };
}

/** The other kinds of failure affect only the nodes of a location. */
function takesAll({ kind }: FailureModel): boolean {
  return kind === "power" || kind === "crash" || kind === "isolate";
}

/** Names the members of the stores outside the cluster that fail with a centre or site. */
function storesIn(failure: FailureModel, { placedStores = [], topology }: Model): string[] {
  const lost = takesAll(failure) ? failure.targets.flatMap((target) => centresOf(topology, target)) : [];
  return placedStores.flatMap((store) => {
    const centres = placesOf(store).filter((centre) => lost.includes(centre));
    return centres.length === 0 ? [] : `${nameText(store.name)} in ${locationText(centres, topology)}`;
  });
}

/** A network fault removes itself this long after people should have undone it. */
const SPARE_US = 5 * MINUTE;

function targetText(failure: FailureModel, nodes: readonly string[], model: Model): string {
  const { targets } = failure;
  const { controlPlane } = model;
  const processes = (takesAll(failure) && !controlPlane.isManaged ? targets : [])
    .flatMap((target) => locationsOf(model, target))
    .flatMap((location) => processesIn(controlPlane, location))
    .flatMap((one) => (one.kind === "etcdMember" || one.kind === "apiServer" ? nameOf(model, one).name : []));
  const parts = [
    ...(nodes.length > 0 && targets.some((one) => one.kind !== "node")
      ? [`the nodes ${listText(nodes, NODES_LISTED_MAX)}`]
      : []),
    ...(processes.length > 0
      ? [`the control plane machines of ${listText([...new Set(processes)], NODES_LISTED_MAX)}`]
      : []),
    ...storesIn(failure, model),
  ];
  const scope = listText(
    [
      ...targetTexts(
        targets.map((target) => nameOf(model, target)),
        model.terms,
      ),
      ...targets.flatMap((one) =>
        one.kind === "nodeOf" ? `the node of the oldest pod of ${nameText(one.workload)}` : [],
      ),
    ],
    NODES_LISTED_MAX,
  );
  return parts.length === 0 ? scope : `${scope}, with ${parts.join(", and ")}`;
}

function filtered(cause: string, { table, forUs }: Filter): Texts {
  return [
    `${cause} The filter stops dropping packets by itself after ${durationText(forUs)}. Keep a console that it does not cut off.`,
    `On each machine with the filter, run ${command("removeFilter", table)}, even if it has expired.`,
  ];
}

function rollback({ forUs }: Filter): string {
  return `Before you do, schedule an automatic rollback after ${durationText(forUs)}, and keep a console that does not use this network.`;
}

function degradationText({ slow, targets }: FailureModel, { topology }: Model): string {
  const { latency, loss } = present(slow, "a slow failure has its values");
  const centres = targets.flatMap((target) => centresOf(topology, target));
  const delays = topology.links
    .filter(
      ({ from, to }) =>
        centres.includes(from) ||
        centres.includes(to) ||
        targets.some((one) => one.kind === "link" && one.from === from && one.to === to),
    )
    .map(({ from, to, oneWayUs }) => {
      const [sender, receiver] = [topology.centres[from]?.name, topology.centres[to]?.name];
      return `${durationText((latency - 1) * mean(oneWayUs))} ${from === to ? `inside ${sender}` : `from ${sender} to ${receiver}`}`;
    });
  return [
    ...(latency > 1 ? [`Delay each packet by a further ${listText(delays, delays.length)}.`] : []),
    ...(loss > 0
      ? [`Drop ${Number((loss * 100).toPrecision(3))} % of the packets in each direction of the target.`]
      : []),
  ].join(" ");
}

/** The simulated drain deletes pods without a controller. The printed one does so only if the runs have named them. */
export function drainInstruction(
  nodes: readonly string[],
  timeoutUs: Micros,
  prediction: Prediction,
): string {
  const bare = barePodsOf(prediction);
  const force = bare !== "";
  const loss = force ? `, and pods without a controller, such as ${bare}, so save their manifests first` : "";
  return `Check beforehand that ${command("tryDrain", nodes, force)} succeeds. Then run ${command("drain", nodes, force, timeoutUs)}. It deletes the data in emptyDir volumes${loss}. If it gives up, the nodes stay cordoned.`;
}

export function drainUndo(nodes: readonly string[], prediction: Prediction): string {
  const again = barePodsOf(prediction) && " Create the pods without a controller again.";
  return `Run ${command("uncordon", nodes)}.${again}`;
}

function barePodsOf({ expectation }: Prediction): string {
  return listText([...expectation.affected].filter((of) => of.startsWith("pod/")).map(nameText));
}
