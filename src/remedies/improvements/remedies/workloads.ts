/** Remedies for workloads: the changes to manifests that `seatrial check` has, zone-local routing, and spare nodes. */
import { parseSubject } from "../../../base/metrics/subject.js";
import { counted } from "../../../base/text-table.js";
import { groupedBy } from "../../../base/units/lists.js";
import { valueAt } from "../../../base/units/plain-data.js";
import { listText, nameText } from "../../../base/words.js";
import { clustersOf } from "../../../cluster/model/clusters.js";
import { compileMatchLabels } from "../../../kube/api/selectors.js";
import { untoleratedTaints } from "../../../kube/api/tolerations.js";
import { manifestKey } from "../../manifests/edits.js";
import { questionsOf, type RemedyCombination, stepsOf } from "../../workloads/candidates.js";
import { setMembers } from "../../workloads/remedy.js";
import { changeOf, type Proposal, type Remedy } from "./remedy.js";

const OWN_MANIFESTS = {
  obstacle: "Changes to manifests are not tried if a cluster has manifests of its own.",
};

/** Applies each candidate to all the workloads that it suits, so that their number does not multiply the simulations. */
export function ofManifests(candidates: readonly RemedyCombination[]): Remedy {
  return candidates.map((candidate) => ({ files, model, subjects }) => {
    if (!files.canEditManifests) return OWN_MANIFESTS;
    // The clusters share the manifests, and the one with the most centres has the most to gain from them.
    const [widest] = clustersOf(model).toSorted((a, b) => b.centres.length - a.centres.length);
    const zones = model.topology.centres.flatMap(({ id, name }) =>
      widest?.centres.includes(id) ? name : [],
    );
    const cluster = { zones, knowsNodes: true };
    const results = subjects.flatMap((subject) => {
      const target = files.manifests().target(subject);
      return target === undefined ? [] : [stepsOf(candidate, target, cluster)];
    });
    const steps = results
      .flatMap((one) => ("obstacle" in one ? [] : one))
      .filter(({ isAdvice }) => !isAdvice);
    if (steps.length === 0) return results.find((one) => "obstacle" in one);
    const phrases = [...groupedBy(steps, ({ workload }) => workload)].map(([workload, own]) => ({
      name: nameText(workload),
      phrase: own.map(({ summary }) => summary).join(", "),
    }));
    return {
      summary: [...groupedBy(phrases, ({ phrase }) => phrase)]
        .map(([phrase, own]) => `${phrase} for ${listText(own.map(({ name }) => name))}`)
        .join("; "),
      edits: steps.flatMap(({ edits }) => edits),
      caveats: [...steps.flatMap(({ caveat }) => caveat ?? []), ...questionsOf(steps)],
    };
  });
}

export const LOCAL_TRAFFIC: Remedy = [
  ({ files, subjects }) => {
    if (!files.canEditManifests) return OWN_MANIFESTS;
    const changes = subjects.flatMap((subject) => {
      const { namespace = "", name } = parseSubject(subject);
      const source = files.manifests().written.get(manifestKey("", "Service", namespace, name));
      if (source === undefined || valueAt(source.manifest, ["spec", "trafficDistribution"])) return [];
      return {
        name: nameText(subject),
        edits: setMembers(source, ["spec"], { trafficDistribution: "PreferClose" }),
      };
    });
    return changeOf(
      `trafficDistribution: PreferClose for ${listText(changes.map(({ name }) => name))}`,
      changes.flatMap(({ edits }) => edits),
      "The pods of each zone must then carry all its requests, also at peaks that the scenario does not have.",
    );
  },
];

/** Half as many nodes again replace one of three centres, and twice as many replace one of two. */
export const SPARE_NODES: Remedy = [0, 0.5, 1].map(spareNodes);

/** Grows the pools that can run the workloads by a fraction, and by at least one node. */
function spareNodes(fraction: number): Proposal {
  return ({ files, model, subjects, fullClusters = new Set() }) => {
    const { topology } = model;
    const { parsed, options } = files.opened;
    const specs = subjects.flatMap(
      (subject) => files.manifests().target(subject)?.workload.template.spec ?? [],
    );
    const nodes = clustersOf(model).flatMap((one) =>
      fullClusters.size === 0 || fullClusters.has(one.name) ? one.model.topology.nodes : [],
    );
    const usable = nodes.filter(({ labels, taints }) =>
      specs.some(
        ({ nodeSelector, tolerations }) =>
          compileMatchLabels(nodeSelector)(labels) && untoleratedTaints(tolerations, taints).length === 0,
      ),
    );
    const names = new Set(usable.map(({ centre, pool }) => `${topology.centres[centre]?.name}/${pool}`));
    // `--nodes` would override the edit.
    for (const { pool } of options.nodes ?? []) names.delete(pool);
    const pools = (parsed.scenario.spec.topology?.sites ?? []).flatMap(({ centres }, site) =>
      centres.flatMap(({ name, nodePools = [] }, centre) =>
        nodePools.flatMap((pool, index) => {
          const path = ["topology", "sites", site, "centres", centre, "nodePools", index];
          const added = Math.max(1, Math.ceil(fraction * pool.count));
          return names.has(`${name}/${pool.name}`) ? [{ ...pool, path, added }] : [];
        }),
      ),
    );
    if (pools.length === 0)
      return { obstacle: "Spare nodes need a node pool in spec.topology that can run the Pending pods." };
    const total = pools.reduce((sum, { added }) => sum + added, 0);
    return changeOf(
      `${counted(total, "spare node")} in ${counted(pools.length, "pool")}`,
      pools.flatMap(({ path, count, max, added }) =>
        files.set(path, {
          count: count + added,
          ...(max !== undefined && { max: Math.max(max, count + added) }),
        }),
      ),
      "Fewer nodes may suffice; seatrial plan finds the smallest number.",
    );
  };
}
