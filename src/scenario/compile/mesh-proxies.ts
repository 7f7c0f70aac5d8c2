/** Adds the proxies of service meshes to a scenario's pods, and states what it assumes about them. */
import { listText } from "../../base/words.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isSidecar, type PodSpec } from "../../kube/api/pods.ts";
import {
  meshIn,
  nativeChoice,
  newlyInjected,
  observedNativeSidecars,
  withMeshProxies,
} from "../../kube/read/mesh-proxies.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { addProblem } from "../shape.ts";
import { MESH_FACETS } from "./mesh-policies.ts";
import type { ObjectContext } from "./objects.ts";

/** `cluster` also has the Nodes. */
export function injectProxies(
  objects: readonly KubernetesObject[],
  cluster: readonly KubernetesObject[],
  { place, problems, nativeSidecars }: ObjectContext,
): KubernetesObject[] {
  const { meshes } = KNOWN_PRODUCTS;
  const injected = withMeshProxies(objects, meshes, { cluster, nativeSidecars });
  const changed = newlyInjected(objects, injected, meshes);
  for (const [mesh, own] of changed) {
    const text = `${mesh.name} injects its proxy with the default settings, except those in annotations`;
    addAssumption(place, ["workload", "manifests"], text, problems, KEY);
    const isChosen = own.every(
      (one) => nativeChoice(mesh, (isWorkload(one) ? one.template : one.metadata).annotations) !== undefined,
    );
    if (isChosen || (nativeSidecars ?? observedNativeSidecars(cluster, mesh)) !== undefined) continue;
    const native = `${mesh.name}'s proxy is a native sidecar, as since ${mesh.nativeSince} (workload.nativeSidecars)`;
    addAssumption(place, ["workload", "nativeSidecars"], native, problems, KEY);
  }
  const workloads = injected.filter(isWorkload);
  const withoutProxy = workloads.filter(({ template }) => !meshIn(template.spec, meshes));
  for (const text of MESH_FACETS.flatMap(
    (facet) => facet.assumptions?.({ all: workloads, withoutProxy }) ?? [],
  ))
    addAssumption(place, ["workload", "manifests"], text, problems, KEY);
  const endless = changed
    .flatMap(([, own]) => own)
    .filter((one) => one.kind === "Job" && !hasNativeProxy(one.template.spec));
  if (endless.length > 0) {
    const message = `a proxy that is no native sidecar keeps a Job running unless the Job stops it; ${namesOf(endless)} is simulated as if it did`;
    addProblem(place, ["workload"], { message, warning: "unsimulatedHelp" }, problems);
  }
  return injected;
}

function namesOf(objects: readonly KubernetesObject[]): string {
  return listText(objects.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`));
}

function hasNativeProxy(spec: PodSpec): boolean {
  const proxy = meshIn(spec, KNOWN_PRODUCTS.meshes)?.container;
  return spec.initContainers.some((container) => isSidecar(container) && container.name === proxy);
}
