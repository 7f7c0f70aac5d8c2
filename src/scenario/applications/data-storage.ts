/** Finds where the pods of a store keep its data. */

import type { DataStorage } from "../../cluster/applications/rules/model.ts";
import type { Volume } from "../../kube/api/pods.ts";
import { ANNOTATION_OPERATOR } from "../../kube/api/well-known.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import { anySign, STORE_SIGNS } from "./signs.ts";
import { hasImage, type Workload } from "./workloads.ts";

const REMOTE_STORAGE = STORE_SIGNS.flatMap(({ remoteStorage }) => remoteStorage ?? []);
/** These brokers keep no messages unless they are configured to. */
const MAY_STORE_NOTHING = `(^|/)${anySign(({ store }) => store?.storesNothingByDefault && store.images)}$`;
/** These match a mount path, or the name of a volume whose mounts are unknown, as in a reduced copy of the manifests. */
const NEVER_DATA = /^\/(dev|etc|proc|run|sys|var\/run)(\/|$)|backup|dump|initdb|localtime/;
/** Where the official images of the most common products keep their data. */
const DATA_DIRECTORY = new RegExp(`^${anySign(({ store }) => store?.dataDirectories)}(/|$)`);
const SCRATCH =
  /^\/opt\/bitnami\/|(^|[-/])(te?mp|d?shm|run|pid|sockets?|log|cache|conf|config|conf\.d|scripts|plugins|certs|tls)(-(dir|volume))?\/?$/;

/** Returns undefined if the manifests do not show it, as with some operators. */
export function dataStorageOf(workload: Workload): DataStorage | undefined {
  const { object, reader } = workload;
  const text = reader.textOf(object);
  if (REMOTE_STORAGE.some((setting) => text.has(setting))) return undefined;
  const volumes = dataVolumesOf(workload);
  if (volumes.some((one) => one.claimName ?? one.volumeClaimTemplate ?? one.disk)) return "volume";
  // Operators use an emptyDir if their resource names no other storage.
  if (ANNOTATION_OPERATOR in object.metadata.annotations)
    return text.has(/hostPath|claimName/) || !text.has(/^spec\./) ? undefined : "pod";
  if (volumes.some(({ local, emptyDir }) => local && !emptyDir)) return "hostPath";
  const lasting = reader.configuration.lastingVolumes(object);
  if (lasting === undefined) return undefined;
  if (volumes.some(({ name }) => lasting.includes(name))) return "volume";
  // A manifest that lists an emptyDir for scratch files has left out no volume, so the data is in the container.
  const listed = hasImage(workload, MAY_STORE_NOTHING) ? volumes : (podSpecOf(object)?.volumes ?? []);
  return listed.some(isTransient) ? "pod" : "none";
}

export function endsWithPod(workload: Workload): boolean {
  const storage = dataStorageOf(workload);
  return storage === "pod" || storage === "none";
}

/** Leaves out the volumes for sockets, settings, backups and the like. */
export function dataVolumesOf({ object, reader }: Workload): Volume[] {
  const pathsOf = ({ name }: Volume): string[] => {
    const paths = reader.configuration.mountPathsOf(object, name);
    return paths.length > 0 ? paths : [name];
  };
  const volumes = (podSpecOf(object)?.volumes ?? []).filter((volume) =>
    pathsOf(volume).some((path) => !NEVER_DATA.test(path) && !(isTransient(volume) && SCRATCH.test(path))),
  );
  if (!volumes.some((volume) => pathsOf(volume).some((path) => DATA_DIRECTORY.test(path)))) return volumes;
  // The directory can be moved, but then the other volume says so.
  return volumes.filter((volume) =>
    pathsOf(volume).some((path) => DATA_DIRECTORY.test(path) || /data/.test(path)),
  );
}

function isTransient({ emptyDir, inMemory, ephemeral }: Volume): boolean {
  return (emptyDir ?? inMemory ?? ephemeral) !== undefined;
}
