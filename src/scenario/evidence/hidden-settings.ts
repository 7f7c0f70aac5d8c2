/** Finds the workloads that can have the address of a store in a Secret or a ConfigMap which the input lacks. */

import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import type { SourceReference } from "../../kube/read/source-references.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { anySign } from "../applications/signs.ts";
import { type HiddenSettings, isMarkedAsHidden } from "./named-services.ts";
import { isDatabase, isDataStore, STORE_WORD } from "./roles.ts";

const STORE_SETTING = new RegExp(
  `(?<![a-z])(?:${STORE_WORD}|dsn|jdbc|sql|connection_?strings?)(?![a-z])|^PG[A-Z]+$`,
  "i",
);
const CACHE = new RegExp(
  anySign(({ store }) => store?.kind === "cache" && store.images),
  "i",
);
/** These have certificates and keys, but no settings. */
const CERTIFICATES =
  /(?<![a-z])(?:tls|ssl|ca|certs?|certificates?|crt|keystore|truststore|ssh|gpg)(?![a-z])/i;

export function hasHiddenSettings(workload: WorkloadObject, configuration: PodConfiguration): boolean {
  const isHidden = (reference: SourceReference): boolean =>
    canNameStore(reference) &&
    !configuration.hasSource(reference.kind, workload.metadata.namespace, reference.name);
  return (
    isMarkedAsHidden(workload, configuration) ||
    configuration.sourceReferencesOf(workload).some(({ references }) => references.some(isHidden))
  );
}

/** Returns the workloads that a reduced copy has to mark, because it lacks their references. Only a database makes that matter. */
export function hiddenSettingsToCopy(
  objects: readonly KubernetesObject[],
  configuration: PodConfiguration | undefined,
): HiddenSettings[] {
  const workloads = objects.filter(isWorkload);
  if (configuration === undefined || !workloads.some(isDatabase)) return [];
  return workloads
    .filter((workload) => !isDataStore(workload) && hasHiddenSettings(workload, configuration))
    .map((from) => ({ from, isHidden: true }));
}

function canNameStore({ kind, name, key = "", by, givenAs, isOptional }: SourceReference): boolean {
  if (by === "variable")
    return [givenAs, key].some((word) => STORE_SETTING.test(word)) && !CACHE.test(`${givenAs} ${key}`);
  // Charts offer optional ConfigMaps for overrides. A repository that used one would have it.
  if (isOptional && kind === "ConfigMap") return false;
  return by === "import" || !CERTIFICATES.test(`${name} ${key} ${givenAs}`);
}
