/** Short forms of the objects of Dynamic Resource Allocation. */
import { type Json, podJson } from "../snapshot/support.ts";

export const DRIVER = "gpu.example.com";
const apiVersion = "resource.k8s.io/v1";

export function deviceClassJson(more: Json = {}): Json {
  const selectors = [{ cel: { expression: `device.driver == "${DRIVER}"` } }];
  return { apiVersion, kind: "DeviceClass", metadata: { name: "gpu" }, spec: { selectors, ...more } };
}

/** The devices are named `gpu-0`, `gpu-1` and so on. */
export function sliceJson(node: string, devices: readonly Json[], more: Json = {}): Json {
  const pool = { name: node, generation: 1, resourceSliceCount: 1 };
  const named = devices.map((device, index) => ({ name: `gpu-${index}`, ...device }));
  const spec = { driver: DRIVER, nodeName: node, pool, devices: named, ...more };
  return { apiVersion, kind: "ResourceSlice", metadata: { name: node }, spec };
}

export function exactly(fields: Json = {}, name = "gpu"): Json {
  return { name, exactly: { deviceClassName: "gpu", ...fields } };
}

export function where(expression: string): Json {
  return { selectors: [{ cel: { expression } }] };
}

export function templateJson(
  name: string,
  requests: readonly Json[],
  constraints: readonly Json[] = [],
): Json {
  const spec = { spec: { devices: { requests, constraints } } };
  return { apiVersion, kind: "ResourceClaimTemplate", metadata: { name }, spec };
}

export function claimJson(name: string, requests: readonly Json[], status: Json = {}): Json {
  return { apiVersion, kind: "ResourceClaim", metadata: { name }, spec: { devices: { requests } }, status };
}

export function claimingPod(name: string, template: string, more: Parameters<typeof podJson>[1] = {}): Json {
  const resourceClaims = [{ name: "own", resourceClaimTemplateName: template }];
  return podJson(name, { ...more, spec: { resourceClaims, ...more.spec } });
}
