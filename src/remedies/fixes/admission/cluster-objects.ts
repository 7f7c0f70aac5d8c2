/**
 * Finds the objects of the cluster in which a workload has failed. A standby often has manifests of its own, and admission
 * is where it differs from the main cluster. Those that the scenario lists inline are edited there.
 */
import { parseSubject } from "../../../base/metrics/subject.ts";
import { valueAt } from "../../../base/units/plain-data.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { hasOwnObjects } from "../../../scenario/compile/cluster-specs.ts";
import type { Edit } from "../../manifests/edits.ts";
import { itemsAt, type Obstacle, setMembers } from "../../workloads/remedy.ts";
import type { Situation } from "../fix.ts";
import { OWN_MANIFESTS } from "../workloads.ts";

interface EditableObject {
  readonly manifest: Mapping;
  /** Continues the object's name in a message, such as " in cluster dr". It is "" if all clusters share the object. */
  readonly inCluster: string;
  /** Returns the edits that give a mapping of the manifest these members. */
  readonly set: (path: YamlPath, members: Mapping) => Edit[];
}

/** `wanted` is a subject, such as `resourcequota/shop/compute` or `namespace/shop`. */
export function editableObject(situation: Situation, wanted: string): EditableObject | Obstacle | undefined {
  const { files, cause, run, subject } = situation;
  const isWanted = (manifest: Mapping): boolean => {
    const { kind, namespace = "default", name } = parseSubject(wanted);
    const written = (key: string) => valueAt(manifest, ["metadata", key]);
    return (
      String(manifest.kind).toLowerCase() === kind &&
      written("name") === name &&
      (written("namespace") || "default") === namespace
    );
  };
  if (files.canEditManifests) {
    const source = files
      .manifests()
      .written.all()
      .findLast(({ manifest }) => isWanted(manifest));
    return (
      source && {
        manifest: source.manifest,
        inCluster: "",
        set: (path, members) => setMembers(source, path, members),
      }
    );
  }
  const name =
    cause?.cluster ?? run.conditions?.find(({ of, cluster }) => of === subject && cluster)?.cluster;
  const { clusters = [] } = files.opened.parsed.scenario.spec;
  const list = [
    "clusters",
    clusters.findIndex((cluster) => cluster.name === name && hasOwnObjects(cluster)),
    "workload",
    "objects",
  ];
  const objects = itemsAt(files.field(list), []);
  const index = objects.findLastIndex(isWanted);
  const manifest = objects[index];
  if (manifest === undefined) return OWN_MANIFESTS;
  return {
    manifest,
    inCluster: ` in cluster ${name}`,
    set: (path, members) => files.set([...list, index, ...path], members),
  };
}
