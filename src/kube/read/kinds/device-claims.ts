/** Reads ResourceClaims and ResourceClaimTemplates. */

import { closestOf } from "../../../base/spelling.ts";
import type {
  AllocatedDevice,
  DeviceAlternative,
  DeviceClaimSpec,
  DeviceConstraint,
  DeviceRequest,
  ResourceClaim,
  ResourceClaimTemplate,
} from "../../api/devices.ts";
import type { Field } from "../field.ts";
import { readToleration } from "./affinity.ts";
import { expectKeys, expectOneOf, readNodeSelection } from "./device-fields.ts";
import { readSelectors } from "./device-selectors.ts";
import { readMetadata, readResourceList } from "./metadata.ts";

export function readResourceClaim(object: Field): ResourceClaim {
  const allocation = object.in("status", "allocation");
  const devices = allocation.in("devices", "results").list().map(readAllocatedDevice);
  return {
    kind: "ResourceClaim",
    metadata: readMetadata(object, "namespaced"),
    spec: readClaimSpec(object.at("spec")),
    ...(allocation.checkMapping() && { allocation: { ...readNodeSelection(allocation), devices } }),
    reservedFor: object
      .in("status", "reservedFor")
      .list()
      .map((consumer) => consumer.at("name").string()),
  };
}

export function readResourceClaimTemplate(object: Field): ResourceClaimTemplate {
  const spec = object.in("spec", "spec");
  spec.requireMapping("the spec of a ResourceClaim");
  return {
    kind: "ResourceClaimTemplate",
    metadata: readMetadata(object, "namespaced"),
    spec: readClaimSpec(spec),
  };
}

function readClaimSpec(spec: Field): DeviceClaimSpec {
  const devices = spec.at("devices");
  expectKeys(spec, "devices");
  expectKeys(devices, "requests constraints config");
  const requests = devices.at("requests").list().map(readRequest);
  const names = requests.flatMap(({ name, alternatives }) => [name, ...alternatives.map((one) => one.name)]);
  return {
    requests,
    constraints: devices
      .at("constraints")
      .list()
      .map((field) => readConstraint(field, names)),
  };
}

const ALTERNATIVE_KEYS = "deviceClassName selectors allocationMode count adminAccess tolerations capacity";

function readRequest(field: Field): DeviceRequest {
  const name = field.at("name").string();
  const list = field.at("firstAvailable").list();
  // In v1beta1, the fields of `exactly` are in the request itself.
  if (list.length === 0 && field.at("deviceClassName").present)
    return { name, alternatives: [readAlternative(field, name)] };
  expectKeys(field, "name exactly firstAvailable");
  expectOneOf(field, ["exactly", "firstAvailable"]);
  if (field.at("exactly").present)
    return { name, alternatives: [readAlternative(field.at("exactly"), name)] };
  if (field.at("firstAvailable").present && list.length === 0)
    field.at("firstAvailable").problem("expected at least one alternative");
  return {
    name,
    alternatives: list.map((one) => readAlternative(one, `${name}/${one.at("name").string()}`)),
  };
}

function readAlternative(field: Field, name: string): DeviceAlternative {
  expectKeys(field, `name ${ALTERNATIVE_KEYS}`);
  const mode = field.at("allocationMode").oneOf(["ExactCount", "All"], "ExactCount");
  const tolerations = field.at("tolerations").list().map(readToleration);
  const capacity = field.in("capacity", "requests");
  return {
    name,
    deviceClassName: field.at("deviceClassName").string(),
    selectors: readSelectors(field.at("selectors")),
    count: mode === "All" ? "All" : field.at("count").integerOr(1, { min: 0 }) || 1,
    ...(field.at("adminAccess").booleanOr(false) && { adminAccess: true }),
    ...(tolerations.length > 0 && { tolerations }),
    ...(capacity.present && { capacity: readResourceList(capacity) }),
  };
}

function readConstraint(field: Field, requestNames: readonly string[]): DeviceConstraint {
  expectKeys(field, "requests matchAttribute distinctAttribute");
  expectOneOf(field, ["matchAttribute", "distinctAttribute"]);
  const type = field.at("distinctAttribute").present ? "distinctAttribute" : "matchAttribute";
  const attribute = field.at(type).stringOr("");
  if (attribute !== "" && !attribute.includes("/"))
    field.at(type).problem("expected a name with a domain, such as gpu.example.com/numa");
  for (const request of field.at("requests").list()) {
    const name = String(request.value);
    if (!requestNames.includes(name))
      request.problem("expected a request of this claim", { suggestion: closestOf(name, requestNames) });
  }
  return { type, attribute, requests: field.at("requests").strings() };
}

function readAllocatedDevice(field: Field): AllocatedDevice {
  const consumed = field.at("consumedCapacity");
  return {
    request: field.at("request").string(),
    driver: field.at("driver").string(),
    pool: field.at("pool").string(),
    device: field.at("device").string(),
    ...(field.at("adminAccess").booleanOr(false) && { adminAccess: true }),
    ...(consumed.present && { consumedCapacity: readResourceList(consumed) }),
  };
}
