/**
 * Reads the plain parts of the Secrets that a controller completes. The template of such a Secret often has the address of a
 * database, as in `postgres://{{ .user }}:{{ .password }}@db-rw/shop`, and only the credentials come from elsewhere.
 */

import { mappingAt } from "../../base/units/plain-data.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { Field } from "../../kube/read/field.ts";
import { namespaceOf } from "../../kube/read/operators/custom-resources.ts";
import type { PodConfiguration, Setting } from "../../kube/read/pod-configuration.ts";
import { nameIn, textIn } from "./manifests.ts";

/** Returns a function that lists the entries of these templates which a workload is given. */
export function templateSettings(configuration: PodConfiguration): (workload: WorkloadObject) => Setting[] {
  const templates = templatesIn(configuration);
  if (templates.size === 0) return () => [];
  return (workload) =>
    configuration.sourceReferencesOf(workload).flatMap(({ isInit, references }) =>
      references.flatMap(({ kind, name, key, by, givenAs }) => {
        const source = `${kind}/${workload.metadata.namespace}/${name}`;
        const template = templates.get(source);
        if (template === undefined) return [];
        const entries = Object.keys(mappingAt(template.value)).filter((entry) => (key ?? entry) === entry);
        return entries.map((entry) => ({
          name: by === "variable" ? givenAs : entry,
          text: textIn(template, entry),
          field: template.at(entry),
          isForStart: isInit,
          ...(by !== "variable" && { source }),
        }));
      }),
    );
}

/** Returns undefined unless a SealedSecret creates the Secret. Only its values are encrypted. */
export function sealedKeysOf(
  namespace: string,
  name: string,
  configuration: PodConfiguration,
): string[] | undefined {
  const sealed = configuration
    .resources("bitnami.com", "SealedSecret")
    .find((resource) => nameIn(resource) === name && namespaceOf(resource) === namespace);
  return sealed && Object.keys(mappingAt(sealed.value, "spec", "encryptedData"));
}

/** The keys are those of `Setting.source`. The fields follow the API references of External Secrets and Sealed Secrets. */
function templatesIn(configuration: PodConfiguration): Map<string, Field> {
  const external = configuration.resources("external-secrets.io", "ExternalSecret").map((resource) => ({
    resource,
    secret: textIn(resource, "spec", "target", "name") || nameIn(resource),
    entries: resource.in("spec", "target", "template", "data"),
  }));
  const sealed = configuration.resources("bitnami.com", "SealedSecret").map((resource) => ({
    resource,
    secret: nameIn(resource),
    entries: resource.in("spec", "template", "data"),
  }));
  return new Map(
    [...external, ...sealed]
      .filter(({ entries }) => entries.present)
      .map(({ resource, secret, entries }) => [`Secret/${namespaceOf(resource)}/${secret}`, entries]),
  );
}
