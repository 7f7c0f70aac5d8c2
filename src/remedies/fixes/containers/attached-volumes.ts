/** Changes for pods that wait for a volume which is attached to another node. */
import { LABEL_HOSTNAME } from "../../../topology/topology.ts";
import { holdsData } from "../../manifests/replication.ts";
import { itemsAt, selectorOf, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, RANK } from "../fix.ts";
import { ofWorkload } from "../workloads.ts";

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

/** Pods on one node can share a ReadWriteOnce volume. */
const SAME_NODE = eachOf(
  ofWorkload((target) => {
    const { source, paths, workload } = target;
    if (source === undefined || paths.pod === undefined || workload.kind !== "Deployment") return undefined;
    const path = [...paths.pod, "affinity", "podAffinity"];
    const terms = itemsAt(source.manifest, [...path, REQUIRED]);
    if (terms.some(({ topologyKey }) => topologyKey === LABEL_HOSTNAME)) return undefined;
    const term = { labelSelector: selectorOf(target), topologyKey: LABEL_HOSTNAME };
    return {
      summary: "a required pod affinity to its own node",
      edits: setMembers(source, path, { [REQUIRED]: [...terms, term] }),
      caveat: "All its pods then fail together.",
      question: {
        text: `Can two pods of ${target.name} use the same files at once?`,
        objection: holdsData(target) ? "It holds data, which two writers can corrupt." : undefined,
      },
    };
  }),
);

export const FIXES = defineFixes({
  sameNode: { rank: RANK.costly, alternatives: SAME_NODE },
});
