/** Compiles `spec.external` into a store for each entry, and the Service that leads to it. */

import { parseNamespacedName, withNamespace } from "../../base/metrics/subject.ts";
import type { PlacedStoreModel } from "../../cluster/applications/rules/places.ts";
import type { Procedures } from "../../cluster/applications/rules/procedures.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Service } from "../../kube/api/services.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Topology } from "../../topology/topology.ts";
import { compileProcedures } from "../applications/procedure-table.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import type { ObjectContext } from "../compile/objects.ts";
import { compilePlacedStore } from "../compile/placed-store.ts";
import { checkEndpoint } from "../evidence/external-endpoints.ts";
import { type Callers, withJvmCache } from "../evidence/jvm-cache.ts";
import { durationUs } from "../scalars.ts";
import type { ExternalInput } from "../schema/external.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, placeBelow } from "../shape.ts";
import { EXTERNAL_PRESETS, type ExternalPreset } from "./presets.ts";
import { RDS_INSTANCE_PROCEDURES } from "./procedures.ts";
import { withPreset } from "./with-preset.ts";

export function compileExternal(
  { external = [], network, workload }: ScenarioSpec,
  topology: Topology,
  callers: Callers,
  context: ObjectContext,
): Pick<Model, "external" | "placedStores"> {
  const { place, problems } = context;
  if (external.length === 0) return {};
  if (network?.standby !== undefined) {
    const message =
      "expected spec.clusters instead, because the calls of such a standby to spec.external are not simulated";
    addProblem(place, ["network", "standby"], { message }, problems);
  }
  const known = Object.keys(EXTERNAL_PRESETS);
  const all = external.map((input, index) => {
    const at = placeBelow(place, "external", index);
    const { name, preset, price, witness } = input;
    if (external.findIndex((one) => one.name === name) < index)
      addProblem(at, ["name"], { message: "expected a unique name", value: name }, problems);
    if (preset !== undefined && !known.includes(preset))
      addUnknown(at, ["preset"], { what: "a preset", value: preset, known }, problems);
    if ((preset ?? input.failover) === undefined)
      addProblem(at, [], { message: 'expected a preset, or a failover time such as "60s"' }, problems);
    const settings = withPreset(
      withJvmCache(input, callers, { place: at, problems }),
      topology,
      at,
      problems,
    );
    const { election = witness ? "quorum" : "provider", failover = "0s", dnsTtl = "0s" } = settings;
    if (input.standby !== undefined)
      addAssumption(
        at,
        ["standby"],
        `callers follow a promoted standby of ${name} without a new configuration`,
        problems,
      );
    if (durationUs(dnsTtl) > 0 && input.centres.length > 1)
      assumeReconnection(input, workload, { place, problems });
    const staysOnInstance = checkEndpoint(input, external, callers, { ...context, place: at });
    const of = `external/${name}`;
    const product = preset !== undefined && known.includes(preset) ? EXTERNAL_PRESETS[preset] : undefined;
    const store = {
      ...compilePlacedStore(of, { ...settings, election, failover }, topology, at, problems),
      ...((product || election === "provider") && { procedures: proceduresFor(product, input) }),
    };
    return {
      store: product?.sharesVolume ? withSharedVolume(store, topology) : store,
      entry: {
        of,
        dnsTtlUs: durationUs(dnsTtl),
        ...(preset !== undefined && { preset }),
        ...(settings.formerPrimary === "reads" && { keepsReader: true as const }),
        ...(staysOnInstance && { staysOnInstance }),
        ...(product?.standbyIn && { standbyIn: product.standbyIn }),
        ...(price !== undefined && { price }),
      },
    };
  });
  return { external: all.map(({ entry }) => entry), placedStores: all.map(({ store }) => store) };
}

/**
 * Without a preset, the provider has the usual procedures. If not even the election is stated, the store may be no
 * managed database, so it gets no assumed time and has every step.
 */
function proceduresFor(product: ExternalPreset | undefined, { election }: ExternalInput): Procedures {
  if (product !== undefined || election !== undefined)
    return compileProcedures(product?.procedures ?? RDS_INSTANCE_PROCEDURES);
  const untimed = RDS_INSTANCE_PROCEDURES.map(({ duration: _, ...row }) => row);
  return { ...compileProcedures(untimed), forceQuorum: {} };
}

/** The manifests rarely show how a client reconnects. */
function assumeReconnection(
  { name, service = name }: ExternalInput,
  { calls = [], traffic = [] }: ScenarioSpec["workload"] = {},
  { place, problems }: Pick<ObjectContext, "place" | "problems">,
): void {
  const text = `no pooled connection stays on a former primary of external ${name}`;
  for (const [list, callers] of [
    ["calls", calls],
    ["traffic", traffic],
  ] as const) {
    const index = callers.findIndex(
      (one) =>
        one.keepAliveFraction === undefined &&
        withNamespace(("to" in one ? one.to : one.service) ?? "") === withNamespace(service),
    );
    if (index < 0) continue;
    addAssumption(place, `workload.${list}[${index}].keepAliveFraction`, text, problems, KEY);
    return;
  }
}

/** The volume of a single instance may be in any zones of its region. */
function withSharedVolume(store: PlacedStoreModel, { centres }: Topology): PlacedStoreModel {
  const places = [...store.centres, ...store.witnesses];
  const region = centres.filter(({ site }) => places.some((id) => centres[id]?.site === site));
  return { ...store, sharedVolume: places.length > 1 ? places : region.map(({ id }) => id) };
}

/** Marks the Service of each entry, and adds those that the manifests lack. */
export function withExternalServices(
  { external = [] }: ScenarioSpec,
  objects: readonly KubernetesObject[],
  { place, problems }: ObjectContext,
): readonly KubernetesObject[] {
  return external.reduce((all, { name, service: value = name }, index) => {
    const externalStore = `external/${name}`;
    const found = all.find((one) => subjectOf(one) === `service/${withNamespace(value)}`);
    if (found?.kind !== "Service") return all.concat({ ...serviceNamed(value), externalStore });
    const reject = (message: string): void =>
      addProblem(place, ["external", index, "service"], { message, value }, problems);
    if ((found.externalStore ?? externalStore) !== externalStore)
      reject("expected a Service that no other entry has");
    if (found.type !== "ExternalName" && Object.keys(found.selector ?? {}).length > 0)
      reject("expected a Service of type ExternalName, or one without a selector");
    return all.map((one) => (one === found ? { ...found, externalStore } : one));
  }, objects);
}

function serviceNamed(name: string): Service {
  return {
    kind: "Service",
    metadata: { ...parseNamespacedName(name), uid: "", labels: {}, annotations: {}, ownerReferences: [] },
    type: "ExternalName",
    headless: false,
    publishNotReadyAddresses: false,
    ports: [],
  };
}
