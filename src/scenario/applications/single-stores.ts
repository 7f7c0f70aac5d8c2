/**
 * Finds the databases that have one pod and no serving rule. Any running pod of theirs serves, so the end of a run shows
 * what they lost (cluster/volumes/stored-data.ts). Only a backup, a step or damage makes one an application, whose pod waits
 * for its data.
 */
import { qualifiedName } from "../../base/metrics/subject.ts";
import { namePattern } from "../../base/name-pattern.ts";
import { type ApplicationModel, DATA_STEPS } from "../../cluster/applications/rules/model.ts";
import type { SingleStore } from "../../cluster/model/data.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { isScalable, podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { addAssumption } from "../assumptions.ts";
import { damagedStores } from "../compile/data-damage.ts";
import type { ObjectContext } from "../compile/objects.ts";
import { fullReference, ratePerSecond } from "../scalars.ts";
import type { ApplicationProfile } from "../schema/applications.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { dataStorageOf, dataVolumesOf } from "./data-storage.ts";
import { dataStoreKind, isDataStorePort, isProductImage } from "./data-stores.ts";
import type { FoundApplication } from "./detect.ts";
import { exactly } from "./mechanism.ts";
import { proceduresOf } from "./procedure-table.ts";
import { hasImage, type Workload, workloadsOf } from "./workloads.ts";

/** Detection does not try it, because it stands for many products. */
export const STANDALONE: ApplicationProfile = {
  name: "standalone",
  title: "a database with one pod",
  sources: [],
  workloads: [],
  rule: { serves: "primary", election: "none" },
  procedures: [
    {
      step: "restoreData",
      command: "Load the backup into the new pod with the product's own tool, such as `pg_restore`",
      leftOut: "continue",
      source: "https://www.postgresql.org/docs/current/backup-dump.html",
    },
  ],
};

interface Manifests {
  readonly objects: readonly KubernetesObject[];
  readonly configuration: PodConfiguration;
}

export function singleStoresOf(
  { applications, data = [], objectives = [] }: ScenarioSpec,
  { objects, configuration }: Manifests,
  found: readonly FoundApplication[],
  { place, problems }: Pick<ObjectContext, "place" | "problems">,
): SingleStore[] {
  if (applications?.detect === false || !objects.some(kindOfSingle)) return [];
  const members = new Set(found.flatMap((one) => one.members.map(({ workload }) => workload.subject)));
  const bounded = storesWithObjective(objectives);
  return workloadsOf(objects, configuration).flatMap((workload): SingleStore | [] => {
    const { subject: of, object } = workload;
    const kind = kindOfSingle(object);
    const item = data.find((one) => fullReference(one.of) === of);
    if (!kind || !holdsData(workload) || members.has(of) || item?.copies || hasImage(workload, "memcached"))
      return [];
    const storage = dataStorageOf(workload) ?? "none";
    const isNamed = bounded.includes(of);
    const isCache = item?.cache ?? (kind === "cache" && storage !== "volume" && !isNamed);
    if (isCache && item?.cache === undefined) {
      const text = `${qualifiedName(of)} is a cache and may lose its data, because it has one pod and no claim`;
      addAssumption(place, ["data"], text, problems);
    }
    const isBounded = isNamed || (!isCache && bounded.some((one) => namePattern(one).test(of)));
    return {
      of,
      storage,
      reportsData: storage !== "none" || isBounded || item !== undefined,
      ...(isCache && { isCache }),
      ...(item?.writes !== undefined && { writesPerSecond: ratePerSecond(item.writes) }),
    };
  });
}

/** Returns the stores whose lost writes an objective bounds, as names or patterns. */
export function storesWithObjective(objectives: ScenarioSpec["objectives"] = []): string[] {
  return objectives.flatMap(({ metric, of }) =>
    (metric === "rpo" || metric === "writesLost") && of ? (of.includes("*") ? of : fullReference(of)) : [],
  );
}

/** A cache in a sidecar does not make its pod a data store, but a database does, wherever it is listed. */
function kindOfSingle(object: KubernetesObject): "database" | "cache" | undefined {
  if (!isScalable(object) || object.replicas !== 1) return undefined;
  const containers = podSpecOf(object)?.containers ?? [];
  const kind = dataStoreKind({ containers: containers.slice(0, 1) });
  if (kind === "database" || kind === "cache") return kind;
  const products = containers.slice(1).filter(({ image }) => isProductImage(image));
  return products.some((one) => dataStoreKind({ containers: [one] }) === "database") ? "database" : undefined;
}

/** A word in an image's name is not enough, since a product's clients are often named after it too. */
function holdsData(workload: Workload): boolean {
  const containers = podSpecOf(workload.object)?.containers ?? [];
  return (
    containers.some(
      ({ image, ports }) =>
        isProductImage(image) || ports.some(({ containerPort }) => isDataStorePort(containerPort)),
    ) || dataVolumesOf(workload).some((one) => one.claimName ?? one.volumeClaimTemplate)
  );
}

/** Whether the scenario describes how the store gets its data back, or damages that data. */
export function isRecovered({ of }: SingleStore, spec: ScenarioSpec): boolean {
  const { data = [], actors = [] } = spec;
  const steps = actors
    .flatMap((actor) => actor.do)
    .flatMap((step) => DATA_STEPS.flatMap((kind) => step[kind] ?? []));
  const items = data.filter(({ backup, size, delayedReplica }) => backup ?? size ?? delayedReplica);
  return [...steps, ...items].some((one) => fullReference(one.of) === of) || damagedStores(spec).includes(of);
}

export function standaloneApplication(
  { of, storage, isCache }: SingleStore,
  objects: readonly KubernetesObject[],
): ApplicationModel {
  const services = objects
    .filter(isScalable)
    .flatMap((workload) =>
      subjectOf(workload) !== of
        ? []
        : objects.flatMap((one) =>
            one.kind === "Service" &&
            one.metadata.namespace === workload.metadata.namespace &&
            Object.keys(one.selector ?? {}).length > 0 &&
            compileMatchLabels(one.selector ?? {})(workload.template.labels)
              ? one.metadata
              : [],
          ),
    );
  return {
    name: of,
    profile: STANDALONE.name,
    members: [{ workload: of, role: "member", replicas: 1, storage }],
    serves: "primary",
    election: "none",
    operators: [],
    detectionUs: exactly(0),
    promotionUs: exactly(0),
    stepDownUs: exactly(Infinity),
    handover: true,
    failsafe: false,
    primaryIn: [],
    replication: { confirmations: 0, timeoutUs: Infinity, lagUs: 0, promoteAsync: true },
    reportsData: true,
    ...(isCache && { isCache }),
    procedures: proceduresOf(STANDALONE, STANDALONE.rule),
    services: services.map(({ namespace, name }) => ({
      namespace,
      name,
      needs: "running",
      endpoints: "all",
    })),
  };
}
