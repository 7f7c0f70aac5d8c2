/** Writes what admission added to a workload's pods into its manifest, for a copy of a snapshot that lacks the pods. */
import { isMapping, mappingAt, valueAt } from "../../base/units/plain-data.ts";
import { formatQuantity } from "../../base/units/quantity.ts";
import type { ResourceRequirements } from "../api/containers.ts";
import type { ResourceList } from "../api/metadata.ts";
import { type PodSpec, preStopSeconds } from "../api/pods.ts";
import { withPodAdditions } from "../rules/snapshot/pod-additions.ts";
import { topControllers } from "../rules/snapshot/workloads.ts";
import { isWorkload } from "../rules/workload-kinds.ts";
import type { Mapping } from "./operators/manifest.ts";
import type { KnownProducts } from "./products.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * The copy has no ReplicaSets of Deployments either, so it compares their pods with the Deployment's template. During
 * a rollout, the copy's pods are then as large as the old pods and as the new ones.
 */
export function withWrittenAdditions({ objects, raw }: Snapshot, products: KnownProducts): Snapshot {
  const controllerAbove = topControllers(objects);
  const evidence = objects.filter((object) => object.kind === "Pod" || !controllerAbove(object));
  const changed = withPodAdditions(objects, evidence, products.meshes.injectors);
  const written = raw.map((manifest, index) => {
    const object = changed[index];
    const template = valueAt(manifest, ["spec", "template"]);
    if (!object || object === objects[index] || !isWorkload(object) || !isMapping(template)) return manifest;
    const spec = writtenSpec(object.template.spec, mappingAt(template.spec));
    return {
      ...manifest,
      metadata: { ...mappingAt(manifest.metadata), annotations: object.metadata.annotations },
      spec: { ...mappingAt(manifest.spec), template: { ...template, spec } },
    };
  });
  return { objects, raw: written };
}

function writtenSpec(spec: PodSpec, written: Mapping): Mapping {
  const containers = (list: "containers" | "initContainers"): Mapping[] =>
    spec[list].map(({ name, image, restartPolicy, ports, resources, preStop }) => ({
      name,
      image,
      ...(restartPolicy && { restartPolicy }),
      ...(ports.length > 0 && { ports: ports.map(withoutEmpty) }),
      ...(preStop && {
        lifecycle: { preStop: { exec: { command: ["sleep", String(preStopSeconds(preStop))] } } },
      }),
      ...[written[list]]
        .flat()
        .map((one) => mappingAt(one))
        .find((own) => own.name === name),
      resources: writtenResources(resources),
    }));
  return withoutEmpty({
    ...written,
    containers: containers("containers"),
    initContainers: containers("initContainers"),
    overhead: quantities(spec.overhead),
    ...(spec.resources && { resources: writtenResources(spec.resources) }),
    nodeSelector: spec.nodeSelector,
    tolerations: spec.tolerations.map(withoutEmpty),
  });
}

function writtenResources({ requests, limits }: ResourceRequirements): Mapping {
  return withoutEmpty({ requests: quantities(requests), limits: quantities(limits) });
}

function quantities(amounts: ResourceList): Mapping {
  return Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, formatQuantity(amount)]));
}

function withoutEmpty(fields: object): Mapping {
  const isEmpty = (value: unknown): boolean =>
    typeof value === "object" ? Object.keys(value ?? {}).length === 0 : value === "" || value === undefined;
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmpty(value)));
}
