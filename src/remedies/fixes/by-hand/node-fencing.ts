/**
 * Kubernetes detaches a volume from a lost node only after six minutes, and never replaces a StatefulSet's pod there. The taint
 * `out-of-service` ends both waits. It is safe only on a node that is off, so people must set up an automation that makes sure of
 * that (Kubernetes, "Non-graceful node shutdown handling").
 */

import { durationText } from "../../../base/units/duration-text.ts";
import { formatDuration, MINUTE, SECOND } from "../../../base/units/time.ts";
import { durationUs } from "../../../scenario/scalars.ts";
import { hasClaimTemplate, whyVolumeIsExclusive } from "../../manifests/replication.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";

const ACTOR = "fence-lost-nodes";
/** The pods are deleted and their volumes detached by then, and the taint must not keep pods off the repaired node. */
const TAINTED_FOR = "1m";

/** The time for which a node is NotReady, and the time to power it off. */
const USUAL = { waitUs: MINUTE, powerOffUs: MINUTE };
/** For an RTO that the usual times and the start of the new pod would miss. */
const FAST = { waitUs: 10 * SECOND, powerOffUs: 20 * SECOND };
const USUAL_RTO_MIN = 5 * MINUTE;

export const FIXES = defineFixes({
  outOfService: { rank: RANK.setting, alternatives: [[outOfService]] },
});

function outOfService({ files, model, subject, cause }: Situation): ReturnType<Proposal> {
  const target = files.manifests().target(subject);
  const hasVolume = target && (hasClaimTemplate(target) || whyVolumeIsExclusive(target) !== undefined);
  // A pod without a volume has milder remedies, such as shorter tolerations.
  if (!hasVolume && cause?.kind !== "volume") return undefined;
  const actors = itemsAt(files.field(["actors"]), []);
  if (actors.some(({ name }) => String(name).startsWith(ACTOR))) return undefined;
  const isUrgent = files.opened.parsed.scenario.spec.objectives?.some(
    ({ metric, atMost }) =>
      metric === "rto" && typeof atMost === "string" && durationUs(atMost) < USUAL_RTO_MIN,
  );
  const { waitUs, powerOffUs } = isUrgent ? FAST : USUAL;
  const actor = {
    name: ACTOR,
    when: { nodeNotReadyFor: formatDuration(waitUs) },
    after: formatDuration(powerOffUs),
    do: [{ outOfService: "observed" }, { wait: TAINTED_FOR }, { inService: "observed" }],
  };
  const added = model.clusters?.map(({ name }) => ({
    ...actor,
    name: `${ACTOR}-${name}`,
    cluster: name,
  })) ?? [actor];
  return {
    summary: "power off lost nodes and taint them out-of-service, automatically",
    topic: ACTOR,
    edits: added.flatMap((members, offset) => files.set(["actors", actors.length + offset], members)),
    isWorkByHand: true,
    assumes: `it takes ${durationText(waitUs + powerOffUs)} from NotReady`,
    caveats: [
      `A node is then also powered off if it is only cut off, once it is NotReady for ${durationText(waitUs)}.`,
    ],
    manualSteps: [
      "Install an operator that powers nodes off through their provider or their management controller, and then sets the taint node.kubernetes.io/out-of-service. On a node that still runs, the taint can corrupt its volumes.",
    ],
  };
}
