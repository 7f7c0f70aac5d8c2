/** Adds the proxies of service meshes to a scenario's pods, and states what it assumes about them. */
import { listText } from "../../base/words.ts";
import { ISTIO_INJECT } from "../../kube/api/meshes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isSidecar, type PodSpec } from "../../kube/api/pods.ts";
import { hasDaprSidecar } from "../../kube/read/dapr-sidecar.ts";
import {
  meshIn,
  nativeChoice,
  newlyInjected,
  observedNativeSidecars,
  withMeshProxies,
} from "../../kube/read/mesh-proxies.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { addProblem } from "../shape.ts";
import type { ObjectContext } from "./objects.ts";

/** `cluster` also has the Nodes. */
export function injectProxies(
  objects: readonly KubernetesObject[],
  cluster: readonly KubernetesObject[],
  { place, problems, nativeSidecars }: ObjectContext,
): KubernetesObject[] {
  const injected = withMeshProxies(objects, { cluster, nativeSidecars });
  const changed = newlyInjected(objects, injected);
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
  if (workloads.some(({ template }) => hasDaprSidecar(template.spec))) {
    const text =
      "Dapr's sidecar has only the resources in its annotations, and its control plane never fails";
    addAssumption(place, ["workload", "manifests"], text, problems, KEY);
  }
  const drains = workloads.some(
    ({ template: { spec } }) => spec.meshProxy?.mesh === "Istio" && !spec.meshProxy.outlivesApplication,
  );
  if (drains) {
    const text = "Istio's terminationDrainDuration is not raised for the whole mesh";
    addAssumption(place, ["workload", "manifests"], text, problems, KEY);
  }
  const declined = workloads.filter(
    ({ template, metadata }) =>
      template.annotations[ISTIO_INJECT] === "true" && !meshIn(template.spec) && !controllerOf(metadata),
  );
  if (declined.length > 0) {
    const text = `Istio injects no proxy into ${namesOf(declined)}, in spite of the annotation ${ISTIO_INJECT}`;
    addAssumption(place, ["workload", "manifests"], text, problems, KEY);
  }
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
  return spec.initContainers.some((one) => isSidecar(one) && one.name === meshIn(spec)?.container);
}
