/** Gives pods the placement rules that spread them evenly over some centres, in place of their own rules on zones. */
import type { PodAffinityTerm } from "../../kube/api/affinity.ts";
import type { LabelSelector } from "../../kube/api/metadata.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../topology/topology.ts";

/** `labelSelector` selects the pods of the workload. */
export function spreadOver(centres: readonly string[], spec: PodSpec, labelSelector: LabelSelector): PodSpec {
  const { nodeAffinity, podAntiAffinity } = spec.affinity ?? {};
  const inCentres = { key: LABEL_ZONE, operator: "In", values: centres } as const;
  const required = (nodeAffinity?.required ?? [{ matchExpressions: [], matchFields: [] }]).map((term) => ({
    ...term,
    matchExpressions: [...term.matchExpressions.filter(({ key }) => !isPlace(key)), inCentres],
  }));
  const betweenNodes = (term: PodAffinityTerm): PodAffinityTerm =>
    isPlace(term.topologyKey) ? { ...term, topologyKey: LABEL_HOSTNAME } : term;
  return {
    ...spec,
    nodeSelector: Object.fromEntries(Object.entries(spec.nodeSelector).filter(([key]) => !isPlace(key))),
    affinity: {
      ...spec.affinity,
      nodeAffinity: { required, preferred: nodeAffinity?.preferred ?? [] },
      ...(podAntiAffinity && {
        podAntiAffinity: { ...podAntiAffinity, required: podAntiAffinity.required.map(betweenNodes) },
      }),
    },
    topologySpreadConstraints: [
      ...spec.topologySpreadConstraints.filter(({ topologyKey }) => !isPlace(topologyKey)),
      {
        maxSkew: 1,
        topologyKey: LABEL_ZONE,
        whenUnsatisfiable: "DoNotSchedule",
        labelSelector,
        // Without it, a centre that has no suitable node would be left out.
        minDomains: new Set(centres).size,
        nodeAffinityPolicy: "Honor",
        nodeTaintsPolicy: "Ignore",
        matchLabelKeys: [],
      },
    ],
  };
}

function isPlace(label: string): boolean {
  return label === LABEL_ZONE || label === LABEL_REGION;
}
