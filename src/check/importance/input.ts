/** Gives a check's input to the rules of importance, which it shares with scenarios. */
import { Field } from "../../kube/read/field.ts";
import { Problems } from "../../kube/read/problems.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { ownerFinder } from "../../remedies/manifests/owners.ts";
import { serviceGraph } from "../../scenario/evidence/service-graph.ts";
import type { ImportanceInput } from "../../scenario/importance/input.ts";
import { annotatedImportance } from "../../scenario/importance/stated.ts";
import type { CheckedCluster } from "../cluster.ts";
import type { Grouping } from "../groups.ts";
import { manifestsIn } from "../unread.ts";

export function importanceInput(
  documents: readonly YamlDocument[],
  cluster: CheckedCluster,
  backends: Grouping["backends"],
): ImportanceInput {
  const { objects, configuration, applications, own } = cluster.facts;
  return {
    objects,
    manifests: documents.flatMap((document) => manifestsIn(Field.root(document, new Problems()))),
    fields: fieldsBySubject(cluster),
    // The graph is only needed once an outage has to be weighed.
    settings: configuration && {
      configuration,
      get graph() {
        return serviceGraph(objects, configuration, applications);
      },
    },
    statedCalls: own.cluster.workload?.calls ?? [],
    backends,
    requested: cluster.model.traffic.map(({ namespace, service }) => `service/${namespace}/${service}`),
  };
}

/** If a snapshot lacks a controller, its pods have the annotations of its template. */
export function fieldsBySubject({ fields }: CheckedCluster): Map<string, Field> {
  const bySubject = new Map([...fields].map(([object, field]) => [subjectOf(object), field]));
  const pods = [...fields].filter(
    ([{ kind }, field]) => kind === "Pod" && annotatedImportance(field) !== undefined,
  );
  const ownerOf = pods.length > 0 ? ownerFinder([...fields.keys()]) : subjectOf;
  for (const [pod, field] of pods) if (!bySubject.has(ownerOf(pod))) bySubject.set(ownerOf(pod), field);
  return bySubject;
}
