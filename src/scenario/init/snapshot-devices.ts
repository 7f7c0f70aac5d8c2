/** Prepares the devices of a snapshot for capacity planning, in which nodes are replaced by node pools. */
import { ANNOTATION_PER_NODE, LABEL_DEVICES, type ResourceSlice } from "../../kube/api/devices.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Snapshot } from "../../kube/read/snapshot.ts";

type Raw = Snapshot["raw"][number];

/**
 * Labels each node with its kind of devices, so that nodes of different kinds form different pools. The
 * ResourceSlices of the first node of each kind become templates for all nodes with that label, and those of the
 * other nodes are dropped.
 */
export function withDeviceTemplates(snapshot: Snapshot): Snapshot {
  const local = snapshot.objects
    .filter((object) => object.kind === "ResourceSlice")
    .filter(({ nodeName }) => nodeName !== undefined);
  if (local.length === 0) return snapshot;
  const mentioned = selectorText(snapshot.objects);
  const byKind = Map.groupBy([...Map.groupBy(local, ({ nodeName }) => nodeName)], ([, slices]) =>
    kindOf(slices, mentioned),
  );
  const labels = new Map<string | undefined, string>();
  const examples = new Set<string | undefined>();
  for (const [index, nodes] of [...byKind.values()].entries()) {
    examples.add(nodes[0]?.[0]);
    for (const [name] of nodes) labels.set(name, `kind-${index + 1}`);
  }
  const kept = snapshot.objects.flatMap((object, index): [KubernetesObject, Raw][] => {
    const raw = snapshot.raw[index] ?? {};
    const label = labels.get(object.kind === "ResourceSlice" ? object.nodeName : object.metadata.name);
    if (label === undefined) return [[object, raw]];
    if (object.kind === "ResourceSlice")
      return examples.has(object.nodeName) ? [[object, templateOf(object, raw, label)]] : [];
    if (object.kind !== "Node") return [[object, raw]];
    return [
      [
        {
          ...object,
          metadata: { ...object.metadata, labels: { ...object.metadata.labels, [LABEL_DEVICES]: label } },
        },
        raw,
      ],
    ];
  });
  return { ...snapshot, objects: kept.map(([object]) => object), raw: kept.map(([, raw]) => raw) };
}

/** Returns all selectors and constraints as one text. */
function selectorText(objects: readonly KubernetesObject[]): string {
  const parts = objects.flatMap((object) => {
    if (object.kind === "DeviceClass") return object.selectors;
    if (object.kind !== "ResourceClaim" && object.kind !== "ResourceClaimTemplate") return [];
    const { requests, constraints } = object.spec;
    const alternatives = requests.flatMap((request) => request.alternatives);
    return [
      ...alternatives.flatMap(({ selectors }) => selectors),
      ...constraints.map(({ attribute }) => attribute),
    ];
  });
  return [...new Set(parts)].join("\n");
}

/** Attributes that nothing mentions are left out, because some of them, such as a UUID, differ on every node. */
function kindOf(slices: readonly ResourceSlice[], mentioned: string): string {
  const devices = slices.flatMap(({ driver, devices: own }) =>
    own.map(({ attributes, capacity }) =>
      JSON.stringify([
        driver,
        Object.entries(attributes).filter(([name]) => mentioned.includes(name.slice(name.indexOf("/") + 1))),
        Object.entries(capacity).map(([name, { value }]) => `${name}=${value}`),
      ]),
    ),
  );
  return devices.sort().join();
}

function templateOf({ metadata }: ResourceSlice, raw: Raw, label: string): Raw {
  const { nodeName: _, ...spec } = raw.spec as Raw;
  const nodeSelector = {
    nodeSelectorTerms: [{ matchExpressions: [{ key: LABEL_DEVICES, operator: "In", values: [label] }] }],
  };
  return {
    ...raw,
    metadata: { name: metadata.name, annotations: { [ANNOTATION_PER_NODE]: "true" } },
    spec: { ...spec, nodeSelector },
  };
}
