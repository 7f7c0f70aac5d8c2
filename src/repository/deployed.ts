/** What the releases of one environment put into their cluster, and what is missing from that. */

import type { Omission, OmissionType } from "../base/problem.ts";
import { isDeepEqual, isMapping } from "../base/units/plain-data.ts";
import { isMeshObject } from "../kube/api/meshes.ts";
import { deployedChartOf } from "../kube/read/deployed-chart.ts";
import { Field } from "../kube/read/field.ts";
import { omissionAt, omittedPath } from "../kube/read/omissions.ts";
import { Problems } from "../kube/read/problems.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { workloadKindOf } from "../kube/rules/workload-kinds.ts";
import { keyOfManifest } from "../remedies/manifests/edits.ts";
import { isManifest } from "../scenario/init/manifests.ts";
import { textAt } from "./deployers/context.ts";
import { readerOf } from "./deployers/registry.ts";
import { isWorkload, sourceFolder } from "./environments.ts";
import { type Blocked, uncheckedDeployer } from "./expand.ts";
import type { Release } from "./types.ts";

export interface Deployed {
  /** Each object once, without the deployers. */
  readonly documents: readonly YamlDocument[];
  /** The sources, and the parts of them, that could not be rendered. */
  readonly gaps: readonly Omission[];
  /** The objects that a later definition has replaced. */
  readonly replaced: readonly Omission[];
}

/** `blockedAround` are further deployers that the releases do not contain. */
export function deployedBy(
  releases: readonly Release[],
  blocked: readonly Blocked[],
  blockedAround: readonly Blocked[] = [],
): Deployed {
  const { distinct, replaced } = lastDefinitions(
    releases
      .flatMap(({ documents }) => documents)
      .filter((document) => isManifest(document) && !readerOf(document.data)),
  );
  const gaps = [
    ...releases.flatMap(gapsOf),
    ...blocked
      .filter((deployer) => releases.includes(deployer.parent) || blockedAround.includes(deployer))
      .map(({ document, reason }) => unrenderedDeployer(document, reason)),
  ];
  return { documents: distinct, gaps, replaced };
}

/** Whether the releases have a workload for their own cluster, or lack a part that could be one. */
export function hasWorkloads(releases: readonly Release[], blocked: readonly Blocked[]): boolean {
  const local = blocked.filter(({ destination }) => destination?.cluster === undefined);
  const { documents, gaps } = deployedBy(releases, local);
  return documents.some(({ data }) => isWorkload(data)) || gaps.some(({ affectsVerdict }) => affectsVerdict);
}

/**
 * Returns the deployers that could not be followed, and may deploy into a remote cluster of the releases. They belong to
 * the environment of the cluster in which Argo CD runs, so a scenario of the remote one would not miss them otherwise.
 */
export function blockedInto(releases: readonly Release[], blocked: readonly Blocked[]): Blocked[] {
  const clusters = new Set(releases.flatMap(({ cluster }) => cluster ?? []));
  return blocked.filter(({ destination, document }) =>
    destination === undefined
      ? clusters.size > 0 && textAt(document.data, "kind") === "ApplicationSet"
      : destination.cluster !== undefined && clusters.has(destination.cluster),
  );
}

function gapsOf({ failure, gaps, deployer, source }: Release): readonly Omission[] {
  if (failure === undefined) return gaps;
  if (deployer !== undefined) return [unrenderedDeployer(deployer.document, failure)];
  const values = source.kind === "chart" ? source.values.findLast((item) => item.type === "file") : undefined;
  const entry = omittedPath(sourceFolder(source), failure);
  return [values === undefined ? entry : { ...entry, subject: `${entry.subject} with ${values.file}` }];
}

function unrenderedDeployer(document: YamlDocument, reason: string): Omission {
  const absentChart = deployedChartOf(document.data);
  return { ...uncheckedDeployer(document, reason), ...(absentChart !== undefined && { absentChart }) };
}

/** As in a cluster, an object that is applied twice has its last definition. */
function lastDefinitions(documents: readonly YamlDocument[]) {
  const byKey = new Map<unknown, YamlDocument>();
  const replaced: Omission[] = [];
  for (const document of documents) {
    const { data } = document;
    // The reader needs all definitions of Istio's objects, to name the Services that they disagree about.
    const isKept = textAt(data, "metadata", "name") === "" || isMeshObject({ kind: textAt(data, "kind") });
    const key = isMapping(data) && !isKept ? keyOfManifest(data) : document;
    const earlier = byKey.get(key);
    byKey.set(key, document);
    if (earlier === undefined || omissionTypeOf(earlier) === "feature" || isDeepEqual(earlier.data, data))
      continue;
    const reason = `it is defined twice, and only the definition in ${document.file} was checked`;
    replaced.push(omissionAt(nameField(earlier), reason));
  }
  return { distinct: [...byKey.values()], replaced };
}

export function nameField(document: YamlDocument): Field {
  return Field.root(document, new Problems()).in("metadata", "name");
}

export function omissionTypeOf({ data }: YamlDocument): OmissionType {
  const kind = textAt(data, "kind");
  if (kind === "Service") return "service";
  return workloadKindOf(kind) === undefined ? "feature" : "workload";
}
