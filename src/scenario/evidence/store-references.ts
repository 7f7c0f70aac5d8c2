/**
 * Finds the custom resources that name a store which the manifests lack, as is usual after a migration to a new name.
 *
 * Most of them then only have no effect. A Pooler has no server, though its pods are simulated as serving. backups.ts reports
 * the store that is left without its ScheduledBackup. Strimzi's resources get their warning from the manifest reader.
 */
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import type { Field } from "../../kube/read/field.ts";
import { namespaceOf } from "../../kube/read/operators/custom-resources.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { addProblem } from "../shape.ts";
import { nameIn, type RawManifest, textIn } from "./manifests.ts";
import type { TimerContext } from "./timers.ts";

interface Reference {
  readonly kinds: readonly string[];
  /** The field of `spec` with the `name` of the store, and perhaps its `namespace`. */
  readonly field: string;
  readonly store: string;
  /** What the store's Service adds to its name. A snapshot can have the Service without the resource. */
  readonly serviceSuffix: string;
}

/** By API group. */
const REFERENCES: ReadonlyMap<string, Reference> = new Map([
  [
    "postgresql.cnpg.io",
    {
      kinds: ["ScheduledBackup", "Backup", "Database", "Pooler"],
      field: "cluster",
      store: "Cluster",
      serviceSuffix: "-rw",
    },
  ],
  [
    "rabbitmq.com",
    {
      kinds: ["Queue", "Policy", "Vhost", "Exchange", "Binding", "User", "Permission"],
      field: "rabbitmqClusterReference",
      store: "RabbitmqCluster",
      serviceSuffix: "",
    },
  ],
]);

export function checkStoreReferences(
  manifests: readonly RawManifest[],
  objects: readonly KubernetesObject[],
  { place, problems }: TimerContext,
): void {
  const referring = manifests.flatMap(({ kind, field }) => {
    const reference = REFERENCES.get(groupOf(field.at("apiVersion").value));
    return reference?.kinds.includes(kind) ? { kind, field, reference } : [];
  });
  if (referring.length === 0) return;
  const known = new Set([
    ...manifests.map(({ kind, field }) => `${kind}/${qualified(field)}`),
    ...objects.map(subjectOf),
  ]);
  for (const { kind, field, reference } of referring) {
    const name = textIn(field, "spec", reference.field, "name");
    const store = `${textIn(field, "spec", reference.field, "namespace") || namespaceOf(field)}/${name}`;
    const signs = [`${reference.store}/${store}`, `service/${store}${reference.serviceSuffix}`];
    if (name === "" || signs.some((sign) => known.has(sign))) continue;
    const message = `${kind} ${qualified(field)} names ${reference.store} ${store}, which is not in the manifests`;
    const problem =
      kind === "Pooler"
        ? ({ warning: "missingStore", doubt: { subjects: [`deployment/${qualified(field)}`] } } as const)
        : ({ warning: "noEffect" } as const);
    addProblem(place, ["workload"], { message, ...problem }, problems);
  }
}

function qualified(manifest: Field): string {
  return `${namespaceOf(manifest)}/${nameIn(manifest)}`;
}
