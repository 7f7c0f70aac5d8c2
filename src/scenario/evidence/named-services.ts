/**
 * Keeps the calls that variables, arguments and files suggest in a reduced copy, which lacks their text.
 *
 * Such a call is a doubt (dependencies.ts), and a copy without it could get a PASS where the original gets a WARN. The copy of
 * the caller therefore has an annotation with the name of each setting and the address of its Service. Results show both anyway.
 *
 * For example, the variable `DB_URL=postgres://app:s3cret@db/shop` becomes the line `DB_URL=db.default.svc`. The same calls
 * are inferred from these lines as from the settings. An init container that waits for a Service (init-waits.ts) has a line too,
 * and so has a workload with settings that the input lacks (hidden-settings.ts).
 */
import { mappingAt, textAt } from "../../base/units/plain-data.ts";
import type { Service } from "../../kube/api/services.ts";
import { ANNOTATION_NAMED_SERVICES } from "../../kube/api/well-known.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { PodConfiguration, Setting } from "../../kube/read/pod-configuration.ts";

interface NamingSetting {
  readonly from: WorkloadObject;
  readonly to: Service;
  readonly setting: Setting;
}

export interface InitWait {
  readonly from: WorkloadObject;
  readonly to: Service;
  readonly container: string;
}

export interface HiddenSettings {
  readonly from: WorkloadObject;
  readonly isHidden: true;
}

/** What the annotation records about a workload. */
export type CopiedEvidence = NamingSetting | InitWait | HiddenSettings;

/** The whole line of a workload with hidden settings. */
const HIDDEN = "hidden:";
/** It starts the line of an init container that waits. */
const WAIT = "wait:";
/** It starts the line of a setting that only an init container has. */
const FOR_START = "init:";

/** Returns the manifests, with the annotation on each that makes one of the calls. */
export function withNamedServices(
  manifests: readonly Mapping[],
  calls: readonly CopiedEvidence[],
): Mapping[] {
  const byCaller = Map.groupBy(calls, ({ from: { kind, metadata } }) =>
    [kind, metadata.namespace, metadata.name].join("/"),
  );
  return manifests.map((manifest) => {
    const metadata = mappingAt(manifest, "metadata");
    const key = [manifest.kind, textAt(metadata, "namespace") || "default", metadata.name].join("/");
    const lines = byCaller.get(key)?.map(lineOf);
    if (lines === undefined) return manifest;
    const annotations = {
      ...mappingAt(metadata, "annotations"),
      [ANNOTATION_NAMED_SERVICES]: [...new Set(lines)].join("\n"),
    };
    return { ...manifest, metadata: { ...metadata, annotations } };
  });
}

function lineOf(call: CopiedEvidence): string {
  if ("isHidden" in call) return HIDDEN;
  const { name, namespace } = call.to.metadata;
  const key =
    "setting" in call
      ? `${call.setting.isForStart ? FOR_START : ""}${call.setting.name}`
      : `${WAIT}${call.container}`;
  return `${key}=${name}.${namespace}.svc`;
}

/** Returns the settings that the annotation of a workload stands for. */
export function namedServicesOf(workload: WorkloadObject, configuration: PodConfiguration): Setting[] {
  return annotatedLines(workload, configuration).filter(
    ({ name }) => !name.startsWith(WAIT) && name !== HIDDEN,
  );
}

export function isMarkedAsHidden(workload: WorkloadObject, configuration: PodConfiguration): boolean {
  return annotatedLines(workload, configuration).some(({ name }) => name === HIDDEN);
}

/** Returns the init containers that the annotation names, each with the address for which it waits. */
export function namedWaitsOf(workload: WorkloadObject, configuration: PodConfiguration): Setting[] {
  return annotatedLines(workload, configuration)
    .filter(({ name }) => name.startsWith(WAIT))
    .map((line) => ({ ...line, name: line.name.slice(WAIT.length) }));
}

function annotatedLines(workload: WorkloadObject, configuration: PodConfiguration): Setting[] {
  const field = configuration.manifestOf(workload)?.in("metadata", "annotations", ANNOTATION_NAMED_SERVICES);
  if (typeof field?.value !== "string") return [];
  return field.value.split("\n").map((line) => {
    const isForStart = line.startsWith(FOR_START);
    const [name = "", text = ""] = line.slice(isForStart ? FOR_START.length : 0).split("=");
    return { name, text, field, isForStart };
  });
}
