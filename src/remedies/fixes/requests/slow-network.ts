/** A runbook for a slow or lossy network, which neither Kubernetes nor a health check reacts to. */
import { qualifiedName } from "../../../base/metrics/subject.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, failuresBehind, type Proposal, RANK } from "../fix.ts";
import { REACTION } from "../slow-members.ts";

export const FIXES = defineFixes({
  /** A link has two ends, and only a simulation shows which of them the users should leave. */
  leaveSlowNetwork: { rank: RANK.setting, alternatives: eachOf(leaveCentre(0), leaveCentre(1)) },
});

function leaveCentre(nth: number): Proposal {
  return (situation) => {
    const { files, model, cause } = situation;
    const ids = failuresBehind(situation)
      .filter(({ kind }) => kind === "slow")
      .flatMap(({ targets }) => targets)
      .flatMap((target) => {
        if (target.kind === "link") return [target.from, target.to];
        return target.kind === "centre" ? target.centre : [];
      });
    const centre = model.topology.centres[[...new Set(ids)][nth] ?? -1]?.name;
    const actors = itemsAt(files.field([]), ["actors"]);
    const name = `leave-${centre}`;
    if (cause === undefined || centre === undefined || actors.some((actor) => actor.name === name))
      return undefined;
    return {
      summary: `a runbook that takes the traffic out of ${centre} when its network is slow`,
      edits: files.set(["actors", actors.length], {
        name,
        when: { serviceDown: { service: qualifiedName(cause.of), for: REACTION } },
        after: REACTION,
        do: [{ shiftTrafficFrom: centre }],
      }),
      isWorkByHand: true,
      assumes: `the alert and the decision take ${REACTION} each`,
      caveats: ["The other locations must carry all the traffic."],
    };
  };
}
