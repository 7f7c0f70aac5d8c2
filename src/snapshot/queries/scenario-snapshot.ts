/**
 * Converts a scenario into a cluster snapshot. The snapshot holds the scenario's nodes and the pods of its
 * manifests, which are either Pending or already scheduled.
 */

import { assumptionPhrases } from "../../base/released-assumptions.ts";
import { decodeText } from "../../base/units/text.ts";
import { formatDuration, type Micros } from "../../base/units/time.ts";
import { objectsAt } from "../../cluster/store/objects-at.ts";
import { BadInput, stopOrWarn, type Warn } from "../../experiments/input/bad-input.ts";
import { chosenCluster } from "../../experiments/input/cluster-choice.ts";
import { declaredKind } from "../../experiments/input/file-kind.ts";
import { writtenManifests } from "../../experiments/input/written-manifests.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { DEFAULT_KUBERNETES_VERSION, type KubernetesVersion } from "../../kube/api/version.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { storageAssumptions } from "../../kube/rules/storage-assumptions.ts";
import { PlanCluster } from "../../placement/pools/plan-cluster.ts";
import type { ProfileSpec } from "../../policies/framework/profile-spec.ts";
import { assumedDisks } from "../../scenario/compile/assumed-disks.ts";
import { loadScenario } from "../../scenario/compile/compile.ts";
import type { ScenarioFile } from "../../scenario/scenario.ts";
import { movedPod } from "../changes.ts";
import type { RawObject, ReadObjects } from "../read.ts";

/**
 * Whether the file is a Scenario. Only the start of the file is read, because it may instead be a cluster
 * snapshot that is too large to read twice.
 */
export function isScenario(path: string, from: FileSource): boolean {
  if (path === "-" || from.list(path) !== undefined) return false;
  for (const chunk of from.readChunks?.(path, { offset: 0, length: HEAD_BYTES }) ?? []) {
    return declaredKind(decodeText(chunk)) === "Scenario";
  }
  return false;
}
const HEAD_BYTES = 1 << 14;

export interface OpenedSnapshot {
  readonly snapshot: ReadObjects;
  /** Manifests to apply to the snapshot. */
  readonly added: ReadObjects;
  readonly profiles: readonly ProfileSpec[];
  readonly kubernetesVersion: KubernetesVersion;
  /**
   * Whether the snapshot is known to contain all PersistentVolumeClaims and PersistentVolumes. If so, volume
   * constraints are checked even if it has none.
   */
  readonly volumes?: boolean;
}

export interface ScenarioState {
  /** If true, the scenario's first policy has placed the pods. Otherwise they are Pending. */
  readonly isSettled: boolean;
  /** Whether the caller will schedule with the profiles of the first policy. */
  readonly usesProfiles?: boolean;
  /**
   * The simulated time at which the snapshot is taken, in the scenario's first replication. If it is
   * undefined, nothing is simulated.
   */
  readonly atUs: Micros | undefined;
  /** Replaces the scenario's version. */
  readonly kubernetesVersion?: KubernetesVersion | undefined;
  readonly cluster?: string | undefined;
  /** The objects that the caller will add. */
  readonly addedObjects?: readonly KubernetesObject[];
}

export function scenarioSnapshot(
  file: string,
  from: FileSource,
  {
    isSettled,
    usesProfiles,
    atUs,
    kubernetesVersion: given,
    cluster: wanted,
    addedObjects = [],
  }: ScenarioState,
  warn: Warn,
): OpenedSnapshot {
  const { compiled, scenario, problems } = loadScenario(file, from, {
    addedObjects,
    ...(given && { kubernetesVersion: given }),
  });
  stopOrWarn(problems, warn);
  const profiles = compiled?.policies[0]?.profiles ?? [];
  const kubernetesVersion = compiled?.model.kubernetesVersion ?? DEFAULT_KUBERNETES_VERSION;
  const empty = {
    objects: [],
    raw: new Map<KubernetesObject, RawObject>(),
    leftOut: new Map<string, number>(),
  };
  if (compiled === undefined || scenario === undefined)
    return { snapshot: empty, added: empty, profiles, kubernetesVersion };
  const { name, model } = chosenCluster(compiled.model, wanted);
  const aboutDisks = assumptionPhrases(assumedDisks(compiled.assumptions));
  for (const text of [...storageAssumptions(model.objects), ...aboutDisks]) warn(`assumed: ${text}`);
  const [policy] = compiled.policies;
  if (policy?.file !== undefined && (usesProfiles || isSettled || atUs !== undefined))
    throw new BadInput([
      `${file}: expected a first policy without a file, got ${policy.name}; questions about a snapshot do not load policy files`,
    ]);
  if (atUs !== undefined && policy !== undefined) {
    const { horizonUs } = compiled.model;
    if (atUs > horizonUs)
      throw new BadInput([
        `--at: expected a time within the run, which ends at ${formatDuration(horizonUs)}, got ${formatDuration(atUs)}`,
      ]);
    const objects = objectsAt(compiled.model, policy, 0, atUs, undefined, model.cluster);
    return { snapshot: { ...empty, objects }, added: empty, profiles, kubernetesVersion, volumes: true };
  }
  const cluster = new PlanCluster(model, {
    profiles,
    seed: compiled.model.seed,
    survive: [],
    keepsFileOrder: true,
  });
  const { objects } = cluster.expand({});
  const raw = manifestsOf(model.objects, scenario, from, name);
  if (!isSettled) return { snapshot: { ...empty, objects, raw }, added: empty, profiles, kubernetesVersion };
  const placed = cluster.place({});
  const pods = Array.from(placed.pods, ({ object, node }) =>
    node === undefined ? object : movedPod(object, node),
  );
  const { volumeObjects } = placed;
  const replaced = new Set(["Pod", ...volumeObjects.map(({ kind }) => kind)]);
  const others = [...objects.filter(({ kind }) => !replaced.has(kind)), ...volumeObjects];
  return {
    snapshot: { ...empty, objects: [...others, ...pods], raw },
    added: empty,
    profiles,
    kubernetesVersion,
  };
}

/** Pairs each compiled object with the manifest that it came from. */
function manifestsOf(
  objects: readonly KubernetesObject[],
  scenario: ScenarioFile,
  from: FileSource,
  cluster: string,
): Map<KubernetesObject, RawObject> {
  const keyOf = ({ kind, metadata }: KubernetesObject): string =>
    `${kind}/${metadata.namespace}/${metadata.name}`;
  const written = new Map(
    Array.from(writtenManifests(scenario, from, cluster), ([object, raw]) => [keyOf(object), raw]),
  );
  return new Map(
    objects.flatMap((object) => {
      const raw = written.get(keyOf(object));
      return raw === undefined ? [] : [[object, raw] as const];
    }),
  );
}
