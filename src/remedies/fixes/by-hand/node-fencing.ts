/**
 * Kubernetes detaches a volume from a lost node only after six minutes, and never replaces a StatefulSet's pod there. The taint
 * `out-of-service` ends both waits. It is safe only on a node that is off, so people must set up an automation that makes sure of
 * that (Kubernetes, "Non-graceful node shutdown handling").
 */

import { durationText } from "../../../base/units/duration-text.js";
import { durationUs } from "../../../scenario/scalars.js";
import { hasClaimTemplate, whyVolumeIsExclusive } from "../../manifests/replication.js";
import { itemsAt } from "../../workloads/remedy.js";
import { fixOf } from "../fix.js";

const NAME = "node-fencing";
const NOT_READY_FOR = "10s";
const POWER_OFF = "20s";
/** The pods are deleted and their volumes detached by then, and the taint must not keep pods off the repaired node. */
const TAINTED_FOR = "1m";

export const NODE_FENCING = fixOf(({ files, model, subject }) => {
  const target = files.manifests().target(subject);
  // A pod without a volume has milder remedies, such as shorter tolerations.
  if (target && !hasClaimTemplate(target) && whyVolumeIsExclusive(target) === undefined) return undefined;
  const actors = itemsAt(files.field(["actors"]), []);
  if (actors.some(({ name }) => String(name).startsWith(NAME))) return undefined;
  const actor = {
    name: NAME,
    when: { nodeNotReadyFor: NOT_READY_FOR },
    after: POWER_OFF,
    do: [{ outOfService: "observed" }, { wait: TAINTED_FOR }, { inService: "observed" }],
  };
  const added = model.clusters?.map(({ name }) => ({ ...actor, name: `${NAME}-${name}`, cluster: name })) ?? [
    actor,
  ];
  return {
    summary: "power off lost nodes and taint them out-of-service, automatically",
    topic: NAME,
    edits: added.flatMap((members, index) => files.set(["actors", actors.length + index], members)),
    isWorkByHand: true,
    assumes: `it takes ${durationText(durationUs(NOT_READY_FOR) + durationUs(POWER_OFF))} from NotReady`,
    caveats: ["A node is then also powered off after a short loss of its connection."],
    manualSteps: [
      "Install an operator that fences nodes through their provider or their management controller, and then sets the taint node.kubernetes.io/out-of-service. On a node that still runs, the taint can damage data.",
    ],
  };
});
