/** Turns the devices of node pools into ResourceSlices and DeviceClasses, and checks the pods' claims. */

import { closestOf } from "../../base/spelling.ts";
import type { ArrivalModel } from "../../cluster/model/workload.ts";
import {
  ANNOTATION_PER_NODE,
  type Device,
  type DeviceAttribute,
  type DeviceClass,
  describesDevices,
  isDeviceObject,
  LABEL_DEVICES,
  qualifiedName,
  type ResourceSlice,
  withClaimsReleased,
} from "../../kube/api/devices.ts";
import { newMetadata } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import { quantityOf } from "../scalars.ts";
import type { PoolDevicesInput } from "../schema/devices.ts";
import type { TopologyInput } from "../schema/topology.ts";
import { addProblem, type Place } from "../shape.ts";

/**
 * Returns the label that gives a pool's nodes their devices. It depends only on the declaration, so equal pools in
 * different zones stay equal, and a copy of a node has the same devices.
 */
export function deviceLabels(devices: readonly PoolDevicesInput[] = []): Record<string, string> {
  if (devices.length === 0) return {};
  // FNV-1a
  let hash = 0x811c9dc5;
  for (const character of JSON.stringify(devices))
    hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193);
  return { [LABEL_DEVICES]: (hash >>> 0).toString(36) };
}

/**
 * Returns the objects with the devices of the node pools. A claim from a snapshot loses its allocation if none of its
 * pods runs in the scenario, because nothing would ever release it.
 */
export function withDevices(
  objects: readonly KubernetesObject[],
  { sites = [] }: TopologyInput = {},
): readonly KubernetesObject[] {
  const pools = sites.flatMap(({ centres }) => centres).flatMap(({ nodePools = [] }) => nodePools);
  const declarations = new Map(
    pools.map(({ devices = [] }) => [deviceLabels(devices)[LABEL_DEVICES] ?? "", devices]),
  );
  const slices = [...declarations].flatMap(([label, devices]) =>
    Array.from(
      Map.groupBy(devices, ({ driver }) => driver),
      ([driver, groups]) => sliceOf(label, driver, groups),
    ),
  );
  if (slices.length === 0 && !objects.some(isDeviceObject)) return objects;
  const defined = new Set(
    objects.flatMap(({ kind, metadata }) => (kind === "DeviceClass" ? [metadata.name] : [])),
  );
  const classes = [...new Set(slices.map(({ driver }) => driver))]
    .filter((driver) => !defined.has(driver))
    .map(classOf);
  const pods = new Set(
    objects.flatMap(({ kind, metadata }) =>
      kind === "Pod" ? [`${metadata.namespace}/${metadata.name}`] : [],
    ),
  );
  return [...withClaimsReleased(objects, (pod) => !pods.has(pod)), ...classes, ...slices];
}

/** Warns about claims, templates and classes that are named but do not exist. */
export function checkClaims(
  objects: readonly KubernetesObject[],
  arrivals: readonly ArrivalModel[],
  place: Place,
  problems: Problems,
): void {
  const pods = [
    ...objects.map((object) => ({ namespace: object.metadata.namespace, spec: podSpecOf(object) })),
    ...arrivals
      .flatMap(({ classes }) => classes)
      .map(({ namespace, template }) => ({ namespace, spec: template.spec })),
  ];
  const references = pods.flatMap(({ namespace, spec }) =>
    (spec?.resourceClaims ?? []).map(({ source, sourceName }) => `${source} ${namespace}/${sourceName}`),
  );
  if (references.length === 0) return;
  const warn = (message: string, suggestion?: string): void =>
    addProblem(place, ["workload"], { message, suggestion, warning: "unschedulablePod" }, problems);
  const own = objects.filter(isDeviceObject);
  if (!own.some(describesDevices)) {
    const message =
      "no node has devices, so pods are placed as if they claimed none; add devices to a node pool, or ResourceSlices and DeviceClasses";
    addProblem(place, ["workload"], { message, warning: "unsimulatedField" }, problems);
    return;
  }
  const names = own.map(
    ({ kind, metadata: { namespace, name } }) =>
      `${kind} ${namespace === "" ? name : `${namespace}/${name}`}`,
  );
  const known = new Set(names);
  const classes = own.flatMap((object) =>
    "spec" in object
      ? object.spec.requests
          .flatMap(({ alternatives }) => alternatives)
          .map(({ deviceClassName }) => `DeviceClass ${deviceClassName}`)
      : [],
  );
  for (const reference of new Set([...references, ...classes]))
    if (!known.has(reference))
      warn(`${reference} does not exist, so new pods that need it stay Pending`, closestOf(reference, names));
  if (!own.some(({ kind }) => kind === "ResourceSlice"))
    warn(
      "no node has devices, so pods with claims stay Pending; add ResourceSlices, or devices to a node pool",
    );
}

function sliceOf(label: string, driver: string, groups: readonly PoolDevicesInput[]): ResourceSlice {
  const name = `${label}-${driver}`;
  const devices = groups.flatMap((group) =>
    new Array<Omit<Device, "name">>(group.count).fill(deviceOf(group)),
  );
  return {
    kind: "ResourceSlice",
    metadata: { ...newMetadata(name), annotations: { [ANNOTATION_PER_NODE]: "true" } },
    driver,
    pool: { name, generation: 1, resourceSliceCount: 1 },
    nodeSelector: [
      { matchExpressions: [{ key: LABEL_DEVICES, operator: "In", values: [label] }], matchFields: [] },
    ],
    devices: devices.map((device, index) => ({ name: `device-${index}`, ...device })),
  };
}

function deviceOf({ driver, attributes = {}, capacity = {} }: PoolDevicesInput): Omit<Device, "name"> {
  return {
    attributes: Object.fromEntries(
      Object.entries(attributes).map(([name, value]) => [qualifiedName(name, driver), attributeOf(value)]),
    ),
    capacity: Object.fromEntries(
      Object.entries(capacity).map(([name, value]) => [
        qualifiedName(name, driver),
        { value: quantityOf(value) },
      ]),
    ),
  };
}

function attributeOf(value: NonNullable<PoolDevicesInput["attributes"]>[string]): DeviceAttribute {
  if (typeof value === "object") return { type: "version", text: value.version };
  if (typeof value === "string") return { type: "string", text: value };
  return { type: typeof value === "number" ? "int" : "bool", text: String(value) };
}

function classOf(driver: string): DeviceClass {
  return { kind: "DeviceClass", metadata: newMetadata(driver), selectors: [`device.driver == "${driver}"`] };
}
