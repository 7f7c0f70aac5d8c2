/**
 * Decides what each Service of an application is for. A label that moves between pods, such as the primary's,
 * is in no pod template. It is therefore removed from the Service's selector here, and applied during the run.
 */
import { type ApplicationService, ROLES } from "../../cluster/applications/rules/model.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { Service } from "../../kube/api/services.ts";
import { type FoundApplication, settingsOf } from "./detect.ts";
import { keyOfAny } from "./workloads.ts";

export interface ResolvedServices {
  /** All objects, with the Services changed as the simulation needs them. */
  readonly objects: readonly KubernetesObject[];
  readonly services: ReadonlyMap<FoundApplication, readonly ApplicationService[]>;
}

/** A Service that selects pods of an application. */
interface Selection {
  readonly service: Service;
  /** The selector without the label that moves. */
  readonly selector: Labels;
  readonly label: "primaryLabel" | "replicaLabel" | undefined;
  readonly members: FoundApplication["members"];
}

export function resolveServices(
  found: readonly FoundApplication[],
  objects: readonly KubernetesObject[],
): ResolvedServices {
  if (found.length === 0) return { objects, services: new Map() };
  const all = objects.filter((object) => object.kind === "Service");
  const changed = new Map<KubernetesObject, Service>();
  const unpublished = new Map<KubernetesObject, Service>();
  const services = new Map<FoundApplication, ApplicationService[]>();
  for (const application of found) {
    const selections = selectionsOf(
      application,
      all.filter((service) => !changed.has(service)),
    );
    const useOf = usesIn(application, selections);
    const uses = selections.map((selection) => {
      const { service, selector } = selection;
      const use = useOf(selection);
      // Clients that ask the application for its members do not wait for DNS caches to expire.
      const headless = service.headless && use.endpoints !== "direct";
      // A driver that resolves a headless Service connects to a member that answers.
      const publishNotReadyAddresses = service.publishNotReadyAddresses && !service.headless;
      if (use.endpoints !== "all")
        changed.set(service, { ...service, selector, headless, publishNotReadyAddresses });
      else if (service.headless) unpublished.set(service, { ...service, publishNotReadyAddresses });
      return { namespace: service.metadata.namespace, name: service.metadata.name, ...use };
    });
    services.set(application, uses);
  }
  return {
    objects: objects.map((object) => changed.get(object) ?? unpublished.get(object) ?? object),
    services,
  };
}

function selectionsOf(application: FoundApplication, services: readonly Service[]): Selection[] {
  const { primaryLabel, replicaLabel } = settingsOf(application).settings;
  return services.flatMap((service): Selection[] => {
    const local = application.members.filter(
      ({ workload }) => workload.namespace === service.metadata.namespace,
    );
    if (local.length === 0) return [];
    // Patroni writes the endpoints of its primary's Service itself. That Service has no selector, but has the
    // labels of the primary.
    const isSelectorless = Object.keys(service.selector ?? {}).length === 0;
    const written = isSelectorless ? service.metadata.labels : (service.selector ?? {});
    const primaryKey = keyOfAny(written, primaryLabel);
    const key = primaryKey ?? keyOfAny(written, replicaLabel);
    const shared = sharedLabels(local);
    const rest = Object.entries(written).filter(
      ([name]) => name !== key && (!isSelectorless || name in shared),
    );
    if (isSelectorless && (key === undefined || rest.length === 0)) return [];
    const selector = rest.length === 0 ? shared : Object.fromEntries(rest);
    const matches = compileMatchLabels(selector);
    const members = local.filter(({ workload }) => matches(workload.labels));
    const label = key === undefined ? undefined : key === primaryKey ? "primaryLabel" : "replicaLabel";
    if (members.length === 0) return [];
    if (label === undefined) return [{ service, selector, label, members }];
    // Without the label that moves, the selector could also match other pods, such as a connection pooler's.
    const roleKeys = [...(primaryLabel ?? []), ...(replicaLabel ?? [])].map((one) => one.split("=")[0]);
    const fixed = Object.entries(sharedLabels(members)).filter(([name]) => !roleKeys.includes(name));
    return [{ service, selector: { ...Object.fromEntries(fixed), ...selector }, label, members }];
  });
}

function sharedLabels(members: FoundApplication["members"]): Labels {
  const first = Object.entries(members[0]?.workload.labels ?? {});
  return Object.fromEntries(
    first.filter(([key, value]) => members.every(({ workload }) => workload.labels[key] === value)),
  );
}

function usesIn(
  application: FoundApplication,
  selections: readonly Selection[],
): (selection: Selection) => Pick<ApplicationService, "needs" | "endpoints"> {
  const { serves, election, clients } = settingsOf(application).settings;
  if (serves !== "primary") {
    return ({ label }) => ({
      needs: "member",
      endpoints: label ?? (clients === "direct" ? "direct" : "all"),
    });
  }
  const candidates = application.members.filter(({ role }) => ROLES[role].canLead);
  const isFixed =
    election === "none" && candidates.reduce((sum, { workload }) => sum + workload.replicas, 0) === 1;
  const hasLabel = selections.some(({ label }) => label === "primaryLabel");
  return ({ label, members }) => {
    if (label !== undefined)
      return { needs: label === "primaryLabel" ? "primary" : "running", endpoints: label };
    if (members.every(({ role }) => role === "proxy")) return { needs: "member", endpoints: "all" };
    // A Service that cannot always reach the primary is for reads or for the members themselves.
    if (!candidates.every((one) => members.includes(one))) return { needs: "running", endpoints: "all" };
    if (isFixed) return { needs: members.length === 1 ? "primary" : "running", endpoints: "all" };
    if (clients === "direct" || (clients === undefined && !hasLabel))
      return { needs: "primary", endpoints: "direct" };
    return { needs: hasLabel ? "running" : "member", endpoints: "all" };
  };
}
