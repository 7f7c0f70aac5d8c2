/** Finds the settings of an entry point where the user would edit them: in the manifests, or else in the scenario. */
import { parseSubject } from "../../base/metrics/subject.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import type { CloudLoadBalancerModel } from "../../cluster/entry-points/rules/model.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { exposures } from "../../kube/rules/exposure.ts";
import { productOf } from "../../scenario/cloud-load-balancer.ts";
import type { CloudProduct } from "../../scenario/cloud-products.ts";
import type { EntryPointInput } from "../../scenario/schema/entry-points.ts";
import type { Edit, WrittenObject } from "../manifests/edits.ts";
import { itemsAt, setMembers } from "../workloads/remedy.ts";
import type { EditedFiles } from "./files.ts";
import type { Situation } from "./fix.ts";

/** The load balancer in front of one Service. */
export interface CloudFront {
  readonly product: CloudProduct;
  readonly settings: CloudLoadBalancerModel["services"][string];
  /** The objects whose annotations configure it. New ones go to the first. It is empty if only the scenario can say. */
  readonly sources: readonly WrittenObject[];
}

/** A change can add an entry point, so each is found by its name. */
export function statedEntry(
  files: EditedFiles,
  name: string,
): { path: YamlPath; stated: Partial<EntryPointInput> } {
  const all = itemsAt(files.field(["network", "entryPoints"]), []);
  const index = all.findIndex((one) => one.name === name);
  return { path: ["network", "entryPoints", index], stated: all[index] ?? {} };
}

export function writtenObjects(files: EditedFiles): WrittenObject[] {
  return files.canEditManifests ? files.manifests().written.all() : [];
}

export function annotationsOf({ manifest }: WrittenObject): Readonly<Record<string, unknown>> {
  return { ...(valueAt(manifest, ["metadata", "annotations"]) as object | undefined) };
}

/** An annotation is changed where it is, because that of a Service overrides that of its Ingress. */
export function annotate(sources: readonly WrittenObject[], key: string, value: string): Edit[] {
  const owners = sources.filter((one) => key in annotationsOf(one));
  return (owners.length > 0 ? owners : sources.slice(0, 1)).flatMap((one) =>
    setMembers(one, ["metadata", "annotations"], { [key]: value }),
  );
}

export function cloudFront(
  { files, model, cause }: Situation,
  { name, provider, services }: CloudLoadBalancerModel,
): CloudFront | undefined {
  const users = parseSubject(cause?.of ?? "");
  const direct = `${users.namespace}/${users.name}`;
  const ingress = model.network.entryPoints?.find((one) => one.kind === "ingress");
  const key =
    ingress && !ingress.bypassedBy?.includes(direct) ? `${ingress.namespace}/${ingress.service}` : direct;
  const [exposure, settings] = [exposures(model.objects).get(key), services[key]];
  if (provider === undefined || exposure === undefined || settings === undefined) return undefined;
  const input = statedEntry(files, name).stated;
  const product = productOf(exposure, { input, provider, hasIngress: ingress !== undefined });
  const { service, cloudRoutes, unknownRoutes } = exposure;
  const route = cloudRoutes[0]?.route ?? unknownRoutes[0];
  const hasOwn = service.type === "LoadBalancer" && cloudRoutes.length === 0;
  const objects = hasOwn ? [service] : route?.kind === "Ingress" ? [route, service] : [];
  const sources = (files.canEditManifests ? objects : []).flatMap(
    (one) => files.manifests().editable(one.kind === "Ingress" ? "networking.k8s.io" : "", one) ?? [],
  );
  return { product, settings, sources };
}
