/** Decides which pods a Service selects when its selector has a label that moves with the primary. */
import type { ApplicationModel, ApplicationService } from "./model.ts";

export function isSelected(
  endpoints: ApplicationService["endpoints"] | undefined,
  hasPrimaryLabel: boolean,
): boolean {
  return endpoints !== (hasPrimaryLabel ? "replicaLabel" : "primaryLabel");
}

/** Whether a Ready pod of a snapshot is an endpoint of one of its Services when the run starts. */
export function startsAsEndpoint(
  {
    applications,
    cluster,
  }: { readonly applications?: readonly ApplicationModel[]; readonly cluster?: number },
  service: Pick<ApplicationService, "namespace" | "name">,
  pod: { readonly name: string; readonly node: string },
): boolean {
  return (applications ?? []).every((application) => {
    const { services, firstPrimary, instances } = application;
    const { primaryOn = [] } = instances?.find((one) => one.cluster === cluster) ?? application;
    const own = services.find(
      ({ namespace, name }) => name === service.name && namespace === service.namespace,
    );
    return isSelected(
      own?.endpoints,
      primaryOn.length > 0 ? primaryOn.includes(pod.node) : pod.name === firstPrimary,
    );
  });
}
