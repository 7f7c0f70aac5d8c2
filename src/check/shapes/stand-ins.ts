/** Chooses the values that replace a job's own, so that jobs which differ only in those become equal. */
import { sortTexts } from "../../base/units/lists.ts";
import type { Container } from "../../kube/api/containers.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { METRICS_PROXY, selectsOnePod, tellingSuffix } from "../../kube/rules/service-clients.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { isDataStorePort, isNamedAfterDataStore } from "../../scenario/applications/data-stores.ts";
import { TCP_PORTS } from "../../scenario/compile/mesh-policies.ts";
import type { TrialJob } from "../trials/types.ts";
import { type Role, visitJob } from "./slots.ts";

type Value = string | number;

/** For each role, the stand-in of each value that has one. */
export type StandIns = ReadonlyMap<Role, ReadonlyMap<Value, Value>>;

/** Matches the start of every stand-in for a text. A job that has such a text keeps all its names. */
export const STAND_IN = /zq\d+qz/i;
const STAND_IN_DIGITS = 6;
const FIRST_PORT = 61_001;

/** The trials sort these names or join them to others, so replacing only some of them could change a result. */
const REPLACED_TOGETHER: readonly Role[] = ["name", "namespace", "host"];

export function standInsFor(job: TrialJob, objects: readonly KubernetesObject[]): StandIns {
  const { values, isMentioned } = survey(job);
  const standIns = new Map<Role, Map<Value, Value>>();
  let count = 0;
  for (const [role, all] of values) {
    if (isRoleRead(role, job, objects) || (role === "namespace" && all.size > 1)) continue;
    const free = [...all].filter((value) => !isMentioned(value) && !isValueRead(role, value, objects));
    if (free.length < all.size && REPLACED_TOGETHER.includes(role)) continue;
    // The stand-ins for names sort like the names.
    const ordered = role === "name" ? sortTexts(free.map(String)) : free;
    const pairs = ordered.map((value, index): [Value, Value] => {
      if (typeof value === "number") return [value, FIRST_PORT + index];
      const suffix = role === "name" ? tellingSuffix(value) : "";
      return [value, `zq${String(count++).padStart(STAND_IN_DIGITS, "0")}qz${suffix}`];
    });
    if (!pairs.some(([, standIn]) => all.has(standIn) || isMentioned(standIn)))
      standIns.set(role, new Map(pairs));
  }
  return standIns;
}

/** Lists the values in the slots, and tells whether a value also occurs anywhere else, as `web` does in `data-web-0`. */
function survey(job: TrialJob) {
  const values = new Map<Role, Set<Value>>();
  const mentions: string[] = [];
  visitJob(job, {
    replace(role, value) {
      values.set(role, (values.get(role) ?? new Set()).add(value));
      // A port's number may be written as text.
      if (role === "port" && typeof value === "string" && /^\d+$/.test(value)) mentions.push(value);
      return value;
    },
    mention(value, key) {
      if (typeof value === "string" || /port|number/i.test(key)) mentions.push(String(value));
    },
  });
  const words = (text: string): string => ` ${text.toLowerCase().replace(/[^a-z\d]+/g, " ")} `;
  const mentioned = words(mentions.join(" "));
  return { values, isMentioned: (value: Value) => mentioned.includes(words(String(value))) };
}

/** Whether the trials read more than the equality of this role's values in this job. */
function isRoleRead(role: Role, { longLived }: TrialJob, objects: readonly KubernetesObject[]): boolean {
  switch (role) {
    case "name":
      return (
        mayMeetGeneratedClaim(objects) || objects.some((one) => one.kind === "Service" && selectsOnePod(one))
      );
    case "volume":
      return mayMeetGeneratedClaim(objects);
    case "port":
      return (
        // The finding about long-lived connections states the port.
        longLived.some(({ port }) => port !== undefined) ||
        containersIn(objects).some(
          ({ name, ports }) =>
            KNOWN_PRODUCTS.meshes.injectors.has(name) || ports.some(({ hostPort }) => hostPort > 0),
        )
      );
    default:
      return false;
  }
}

/** A claim that is named `data-web-0` belongs to the volume `data` of the first pod of `web`. */
function mayMeetGeneratedClaim(objects: readonly KubernetesObject[]): boolean {
  const volumes = objects.flatMap((object) => podSpecOf(object)?.volumes ?? []);
  return (
    volumes.some((volume) => volume.volumeClaimTemplate ?? volume.ephemeral) &&
    (objects.some(({ kind }) => kind === "PersistentVolumeClaim") ||
      volumes.some(({ claimName }) => claimName))
  );
}

/** Whether the trials recognise this value. */
function isValueRead(role: Role, value: Value, objects: readonly KubernetesObject[]): boolean {
  // These mean that the field is not set, as in `targetPort: 0`.
  if (value === "" || value === 0) return true;
  if (typeof value === "number") return role !== "port" || isDataStorePort(value) || TCP_PORTS.has(value);
  switch (role) {
    case "port":
      return true;
    case "namespace":
      // An object without a namespace is in `default`.
      return value === "default" || value.startsWith("kube-") || isExemptFromInjection(value);
    case "container":
      return KNOWN_PRODUCTS.meshes.injectors.has(value);
    case "host":
      return value.includes("*");
    case "image":
      return isImageRead(value, objects);
    default:
      return false;
  }
}

function isExemptFromInjection(namespace: string): boolean {
  return KNOWN_PRODUCTS.meshes.simulated.some(({ ignoredNamespaces }) =>
    ignoredNamespaces.includes(namespace),
  );
}

function isImageRead(image: string, objects: readonly KubernetesObject[]): boolean {
  // The image tells whether a proxy is still to be injected, and whether a port belongs to a data store or its exporter.
  const decides = ({ name, ports }: Container): boolean =>
    KNOWN_PRODUCTS.meshes.injectors.has(name) ||
    ports.some(({ containerPort }) => isDataStorePort(containerPort));
  return (
    isNamedAfterDataStore(image) ||
    image.includes(METRICS_PROXY) ||
    KNOWN_PRODUCTS.meshes.simulated.some(({ oldControlPlane }) => oldControlPlane.test(image)) ||
    containersIn(objects).some((one) => one.image === image && decides(one))
  );
}

function containersIn(objects: readonly KubernetesObject[]): Container[] {
  return objects
    .flatMap((object) => podSpecOf(object) ?? [])
    .flatMap(({ initContainers, containers }) => [...initContainers, ...containers]);
}
