/** Copies the manifests that `seatrial init` reads from standard input, because the scenario needs them in a file. */

import { isMapping } from "../../base/units/plain-data.ts";
import { batchKindOf } from "../../kube/read/batch-kinds.ts";
import { Field } from "../../kube/read/field.ts";
import { isModelled } from "../../kube/read/kind-readers.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { Problems } from "../../kube/read/problems.ts";
import {
  isReadByOperator,
  reducedByProduct,
  reducedManifest,
  reducedYaml,
  stubOf,
} from "../../kube/read/reduce/reduce.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { policyIn } from "../compile/descheduler-policy.ts";
import { type CopiedEvidence, withNamedServices } from "../evidence/named-services.ts";
import { isCopiedGaps } from "../inventory/copied-gaps.ts";

export function reducedCopy(
  documents: readonly YamlDocument[],
  evidence: readonly CopiedEvidence[] = [],
): string {
  return reducedYaml(withNamedServices(reducedManifests(documents), evidence));
}

/** An object that is not simulated keeps its kind and name, so that a run still warns about it. */
export function reducedManifests(documents: readonly YamlDocument[]): Mapping[] {
  return documents.flatMap((document) => {
    const { itemOf } = document;
    const root = Field.root(document, new Problems());
    return reducedObjects(itemOf === undefined ? root : asItem(root, itemOf.kind ?? "", itemOf.apiVersion));
  });
}

function reducedObjects(object: Field): Mapping[] {
  const { value } = object;
  // The caller audits the new copy, and lists its gaps anew.
  if (!isMapping(value) || isCopiedGaps(value)) return [];
  const { apiVersion } = value;
  const kind = String(value.kind);
  if (kind.endsWith("List") && "items" in value)
    return object
      .at("items")
      .list()
      .flatMap((item) => reducedObjects(asItem(item, kind, apiVersion)));
  const policy = policyIn(object, kind)?.data;
  if (isMapping(policy)) {
    const { metadata, metricsCollector, metricsProviders, ...simulated } = policy;
    return [simulated];
  }
  const ofProduct = reducedByProduct(value, KNOWN_PRODUCTS);
  if (ofProduct !== undefined) return [ofProduct];
  if (
    isModelled(kind, object.at("apiVersion"), KNOWN_PRODUCTS) ||
    batchKindOf(object, kind) ||
    isReadByOperator(value, KNOWN_PRODUCTS)
  )
    return [reducedManifest(value, KNOWN_PRODUCTS)];
  return [stubOf(value, KNOWN_PRODUCTS)];
}

/** The items of a typed list such as `PodList` may omit their kind. */
function asItem(item: Field, listKind: string, apiVersion: unknown): Field {
  return item.withDefaults({ apiVersion, kind: listKind.slice(0, -"List".length) });
}
