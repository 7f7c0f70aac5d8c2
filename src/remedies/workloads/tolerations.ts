/**
 * The remedy for a pod that tolerates every taint, and so is never evicted from a lost node.
 *
 * A further toleration with a limit would not do: the pod would still tolerate the NoSchedule taint of the lost node, and its
 * replacement could be scheduled there. The toleration without a key is therefore replaced by one for each taint that the
 * cluster's nodes have by design. The pod keeps the nodes that it can use, and the API server adds its usual limit of 300s.
 */

import { listText } from "../../base/words.ts";
import { type Taint, type Toleration, toleratesTaint } from "../../kube/api/tolerations.ts";
import { questionAboutOverlap } from "../manifests/evidence.ts";
import { whyVolumeIsExclusive } from "../manifests/replication.ts";
import { itemsAt, orNothing, type Remedy, setMembers } from "./remedy.ts";

const HOST_NETWORK_SIGN =
  "It uses the host's network, as a component does that must run before its node is Ready.";

function toleratesEveryEviction({ key, effect, tolerationSeconds }: Toleration): boolean {
  return key === "" && (effect === "" || effect === "NoExecute") && tolerationSeconds === undefined;
}

/** `taints` are those of the cluster's healthy nodes. */
export function namedTolerations(taints: readonly Taint[]): Remedy {
  return (target) => {
    const { source, paths, workload, name } = target;
    const { tolerations, hostNetwork } = workload.template.spec;
    if (source === undefined || paths.pod === undefined || !tolerations.some(toleratesEveryEviction))
      return undefined;
    // These pods are bound to their node, or their controller waits for it.
    if (workload.kind === "DaemonSet" || workload.kind === "StatefulSet") return undefined;
    if (whyVolumeIsExclusive(target) !== undefined) return undefined;

    const keyless = tolerations.filter(({ key }) => key === "");
    const needed = taints.filter((taint) => keyless.some((toleration) => toleratesTaint(toleration, taint)));
    const neededKeys = [...new Set(needed.map(({ key }) => key))];
    const kept = itemsAt(source.manifest, [...paths.pod, "tolerations"]).filter(({ key }) => key);
    const named = [...kept, ...neededKeys.map((key) => ({ key, operator: "Exists" }))];
    const overlap = questionAboutOverlap(target);
    return {
      summary:
        neededKeys.length === 0 ? "no toleration of every taint" : `tolerates only ${listText(neededKeys)}`,
      edits: setMembers(source, paths.pod, { tolerations: orNothing(named) }),
      question: {
        text: `Does ${name} work without its toleration of every taint?`,
        detail: hostNetwork ? HOST_NETWORK_SIGN : undefined,
        isObjectionInDetail: hostNetwork,
        objection: hostNetwork ? HOST_NETWORK_SIGN : overlap?.objection,
      },
      caveat: "Its pods then no longer start on a node that is cordoned or not Ready.",
    };
  };
}
