/**
 * The third centre of "two sites, three centres" often has only a tainted node, for the quorum. A required spread that ignores
 * taints counts it as a zone without pods, so every other zone may have only one. `nodeTaintsPolicy: Honor` would also stop
 * counting a zone that is down. A node affinity takes just the tainted zone out of the count.
 */
import { sortTexts } from "../../base/units/lists.ts";
import { listText } from "../../base/words.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import { type ConstrainedPod, Placements } from "../../cluster/results/placement.ts";
import type { Toleration } from "../../kube/api/tolerations.ts";
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { itemsAt, setMembers } from "../workloads/remedy.ts";
import type { Proposal, Situation } from "./fix.ts";
import { ofWorkload } from "./workloads.ts";

const EVERY_TAINT: Toleration = { key: "", operator: "Exists", value: "", effect: "" };

export const skipTaintedZones: Proposal = (situation) =>
  ofWorkload((target) => {
    const { source, paths, workload } = target;
    const countsZones = workload.template.spec.topologySpreadConstraints.some(
      ({ topologyKey, whenUnsatisfiable }) =>
        topologyKey === LABEL_ZONE && whenUnsatisfiable === "DoNotSchedule",
    );
    const zones = countsZones ? taintedZones(situation, target) : [];
    if (source === undefined || paths.affinity === undefined || zones.length === 0) return undefined;
    const path = [...paths.affinity, "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"];
    const written = itemsAt(source.manifest, [...path, "nodeSelectorTerms"]);
    // A node needs to match only one term, so each gets the expression.
    const nodeSelectorTerms = (written.length > 0 ? written : [{}]).map((term) => ({
      ...term,
      matchExpressions: [
        ...itemsAt(term, ["matchExpressions"]),
        { key: LABEL_ZONE, operator: "NotIn", values: zones },
      ],
    }));
    const names = `${zones.length === 1 ? "zone" : "zones"} ${listText(zones)}`;
    return {
      summary: `without the tainted ${names}`,
      edits: setMembers(source, path, { nodeSelectorTerms }),
      caveat: `A nodeAffinity then keeps the pods out of ${names}, even if workers are added there.`,
      question: {
        text: `Do the tainted nodes have the zone label ${listText(zones)}, as in the scenario?`,
        detail: `If not, correct the value of ${LABEL_ZONE} in the patch, or pods of ${target.name} stay Pending.`,
      },
    };
  })(situation);

/** Returns the zones that the pod's node selector and affinity allow, but in which it tolerates no node. */
function taintedZones({ model }: Situation, { workload }: FixTarget): string[] {
  const pod = { namespace: workload.metadata.namespace, ...workload.template };
  const tolerant = { ...pod, spec: { ...pod.spec, tolerations: [EVERY_TAINT] } };
  const zonesOf = (candidate: ConstrainedPod): string[] =>
    clustersOf(model).flatMap((cluster) =>
      new Placements(cluster.model)
        .eligibleNodes(candidate)
        .flatMap(({ labels }) => labels[LABEL_ZONE] ?? []),
    );
  const usable = new Set(zonesOf(pod));
  return sortTexts([...new Set(zonesOf(tolerant))].filter((zone) => !usable.has(zone)));
}
