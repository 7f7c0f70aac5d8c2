/** Recognises programs whose pods each keep their own data unless they are set up as a cluster. */

import type { PodSpec } from "../../kube/api/pods.ts";
import { anySign, type DataStoreKind, STORE_SIGNS } from "./signs.ts";

/** The images, by their last path segment, and the default ports of each kind. A name such as `redis-db` is of the first that matches. */
const KINDS = (["cache", "database", "other"] as const).map((kind) => ({
  kind,
  image: new RegExp(`(^|[-_])${anySign(({ store }) => store?.kind === kind && store.images)}($|[-_\\d])`),
  ports: STORE_SIGNS.flatMap((store) => (store.kind === kind && store.ports) || []),
}));
/** Stateless companions that are named after a data store. */
const COMPANIONS =
  /exporter|operator|proxy|bouncer|pgpool|router|client|[-_](ui|api|meta|box|cli|tools|backup|admin|express|commander|dashboards?|adapter|reloader|injector|k8s)$/;

/** The words that follow a product's name in the names of its own images. */
const EDITION =
  /([-_](server|stack|community|enterprise|oss|ha|local|native|xe|free|broker|(c\d+s|v?\d+|centos\d|rhel\d)))+$/;

/** Programs that store nothing durable, but that run as one instance unless they are configured for more. */
export const SINGLE_INSTANCE = /^(dex|external-dns|prometheus-operator)$/;

type Containers = Pick<PodSpec, "containers">;

/** Returns the evidence that a container is a data store, such as "image postgres" or "port 5432". */
export function dataStoreOf(spec: Containers): string | undefined {
  return recognise(spec)?.evidence;
}

export function dataStoreKind(spec: Containers): DataStoreKind | undefined {
  return recognise(spec)?.kind;
}

/** Whether the product's name ends that of the image, as in `cp-kafka`, but not in `cp-kafka-connect`. */
export function isProductImage(image: string): boolean {
  const words = imageName(image).replace(EDITION, "").split(/[-_]/);
  return KINDS.some((kind) => kind.image.test(words.at(-1) ?? ""));
}

export function isNamedAfterDataStore(image: string): boolean {
  return KINDS.some((kind) => kind.image.test(imageName(image)));
}

/** Whether the name ends in a product whose data its clients need, or in a cache. */
export function isDataStoreName(name: string): boolean {
  const last = name.split("-").at(-1) ?? "";
  return KINDS.some(({ kind, image }) => kind !== "other" && image.test(last));
}

export function isDataStorePort(port: number): boolean {
  return KINDS.some(({ ports }) => ports.includes(port));
}

/** Returns the last path segment of an image, without its tag and digest. */
export function imageName(image: string): string {
  return image.replace(/(:[^:/@]*)?(@.*)?$/, "").replace(/^.*\//, "");
}

function recognise({ containers }: Containers): { kind: DataStoreKind; evidence: string } | undefined {
  for (const container of containers) {
    const name = imageName(container.image);
    if (COMPANIONS.test(name)) continue;
    const byImage = KINDS.find(({ image }) => image.test(name));
    if (byImage !== undefined) return { kind: byImage.kind, evidence: `image ${name}` };
    for (const { containerPort } of container.ports) {
      const byPort = KINDS.find(({ ports }) => ports.includes(containerPort));
      if (byPort !== undefined) return { kind: byPort.kind, evidence: `port ${containerPort}` };
    }
  }
  return undefined;
}
