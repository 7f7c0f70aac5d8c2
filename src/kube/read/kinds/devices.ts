/** Reads DeviceClasses and ResourceSlices (resource.k8s.io/v1, v1beta2 and v1beta1). */
import type { Quantity } from "../../../base/units/quantity.ts";
import {
  type Device,
  type DeviceAttribute,
  type DeviceCapacity,
  type DeviceClass,
  qualifiedName,
  type ResourceSlice,
} from "../../api/devices.ts";
import type { ResourceList } from "../../api/metadata.ts";
import { parseSemver } from "../../devices/semver.ts";
import type { Field } from "../field.ts";
import { expectKeys, expectOneOf, readNodeSelection } from "./device-fields.ts";
import { readSelectors } from "./device-selectors.ts";
import { readMetadata } from "./metadata.ts";

export function readDeviceClass(object: Field): DeviceClass {
  const spec = object.at("spec");
  expectKeys(spec, "selectors config extendedResourceName");
  const extendedResourceName = spec.at("extendedResourceName").stringOr("");
  return {
    kind: "DeviceClass",
    metadata: readMetadata(object, "cluster"),
    selectors: readSelectors(spec.at("selectors")),
    ...(extendedResourceName !== "" && { extendedResourceName }),
  };
}

export function readResourceSlice(object: Field): ResourceSlice {
  const spec = object.at("spec");
  expectKeys(
    spec,
    "driver pool nodeName nodeSelector allNodes perDeviceNodeSelection devices sharedCounters",
  );
  expectOneOf(spec, ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"]);
  const driver = spec.at("driver").string();
  const pool = spec.at("pool");
  const counters = spec.at("sharedCounters");
  return {
    kind: "ResourceSlice",
    metadata: readMetadata(object, "cluster"),
    driver,
    pool: {
      name: pool.at("name").string(),
      generation: pool.at("generation").integerOr(0, { min: 0 }),
      resourceSliceCount: pool.at("resourceSliceCount").integer({ min: 1 }),
    },
    ...readNodeSelection(spec),
    devices: spec
      .at("devices")
      .list()
      .map((device) => readDevice(device, driver)),
    ...(counters.present && { sharedCounters: readCounters(counters, "name") }),
  };
}

function readDevice(device: Field, driver: string): Device {
  // In v1beta1, everything but the name is below `basic`.
  const field = device.at("basic").present ? device.at("basic") : device;
  expectKeys(
    field,
    "name attributes capacity nodeName nodeSelector allNodes taints consumesCounters allowMultipleAllocations",
  );
  const qualified = <Value>(key: string, read: (member: Field) => Value): Record<string, Value> =>
    Object.fromEntries(
      field
        .at(key)
        .entries()
        .map(([name, member]) => [qualifiedName(name, driver), read(member)]),
    );
  const taints = field.at("taints").list().flatMap(readTaint);
  const counters = field.at("consumesCounters");
  return {
    name: device.at("name").string(),
    attributes: qualified("attributes", readAttribute),
    capacity: qualified("capacity", readCapacity),
    ...readNodeSelection(field),
    ...(taints.length > 0 && { taints }),
    ...(counters.present && { consumesCounters: readCounters(counters, "counterSet") }),
    ...(field.at("allowMultipleAllocations").booleanOr(false) && { allowMultipleAllocations: true }),
  };
}

const ATTRIBUTE_TYPES = ["int", "bool", "string", "version"] as const;

function readAttribute(field: Field): DeviceAttribute {
  if (!field.requireMapping("a value such as {string: A100}")) return { type: "string", text: "" };
  expectKeys(field, ATTRIBUTE_TYPES.join(" "));
  const type = ATTRIBUTE_TYPES.find((key) => field.at(key).present) ?? "string";
  const value = field.at(type);
  if (type === "bool") return { type, text: String(value.booleanOr(false)) };
  if (type === "int")
    return { type, text: String(typeof value.value === "bigint" ? value.value : BigInt(value.integer())) };
  const text = value.stringOr("");
  if (type === "version" && parseSemver(text) === undefined)
    value.problem("expected a semantic version such as 1.2.0");
  return { type, text };
}

function readCapacity(field: Field): DeviceCapacity {
  if (!field.requireMapping("a capacity such as {value: 80Gi}")) return { value: 0n };
  const value = amountOf(field.at("value"));
  const policy = field.at("requestPolicy");
  if (!policy.checkMapping()) return { value };
  const range = policy.at("validRange");
  const [max, step] = [range.at("max"), range.at("step")];
  const validRange = range.checkMapping() && {
    validRange: {
      min: amountOf(range.at("min")),
      ...(max.present && { max: amountOf(max) }),
      ...(step.present && { step: amountOf(step) }),
    },
  };
  const requestPolicy = {
    ...(policy.at("default").present && { default: amountOf(policy.at("default")) }),
    validValues: policy.at("validValues").list().map(amountOf),
    ...validRange,
  };
  return { value, requestPolicy };
}

/** A taint with the effect None, or with an unknown effect, does not affect allocation. */
function readTaint(taint: Field): NonNullable<Device["taints"]> {
  const effect = taint.at("effect").string();
  if (effect !== "NoSchedule" && effect !== "NoExecute") return [];
  return [{ key: taint.at("key").string(), value: taint.at("value").stringOr(""), effect }];
}

function readCounters(sets: Field, nameKey: string): ResourceList {
  return Object.fromEntries(
    sets.list().flatMap((set) => {
      const name = set.at(nameKey).string();
      return set
        .at("counters")
        .entries()
        .map(([counter, field]) => [`${name}/${counter}`, amountOf(field.at("value"))]);
    }),
  );
}

function amountOf(field: Field): Quantity {
  return field.quantity() ?? 0n;
}
