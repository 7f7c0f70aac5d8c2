/**
 * Finds the uses of features that are behind a feature gate. A cluster that stores such an object has the gate
 * switched on, so the feature is simulated whatever the Kubernetes version is, and a note says so.
 */
import type { KubernetesObject } from "../api/objects.ts";
import { itemsOf } from "./api-rules/rule.ts";
import type { Field } from "./field.ts";

interface GatedFeature {
  readonly gate: string;
  /** When the gate is on by default. */
  readonly availability: string;
  /** Returns the fields of the object that use the feature. */
  readonly usesIn: (kind: KubernetesObject["kind"], spec: Field) => readonly Field[];
}

const FEATURES: readonly GatedFeature[] = [
  {
    gate: "TaintTolerationComparisonOperators",
    availability: "since 1.35, off by default",
    usesIn: (kind, spec) =>
      itemsOf(podSpecOf(kind, spec).at("tolerations"))
        .map((toleration) => toleration.at("operator"))
        .filter(({ value }) => value === "Gt" || value === "Lt"),
  },
  {
    gate: "VolumeLimitScaling",
    availability: "since 1.35, off by default",
    usesIn: (kind, spec) =>
      kind === "CSIDriver" ? [spec.at("preventPodSchedulingIfMissing")].filter(({ value }) => value) : [],
  },
  deviceFeature("DRADeviceTaints", "taints"),
  deviceFeature("DRAPartitionableDevices", "consumesCounters"),
  deviceFeature("DRAConsumableCapacity", "allowMultipleAllocations"),
  {
    gate: "DRAExtendedResource",
    availability: "on by default since 1.36",
    usesIn: (kind, spec) =>
      kind === "DeviceClass" ? [spec.at("extendedResourceName")].filter(({ value }) => value) : [],
  },
];

function deviceFeature(gate: string, key: string): GatedFeature {
  return {
    gate,
    availability: "off by default in 1.34",
    usesIn: (kind, spec) =>
      kind === "ResourceSlice"
        ? itemsOf(spec.at("devices"))
            .map((device) => device.at(key))
            .filter(({ value }) => value)
        : [],
  };
}

/** Reports each gated feature once, at its first use. */
export class GatedFeatures {
  readonly #reported = new Set<GatedFeature>();

  note(kind: KubernetesObject["kind"], object: Field): void {
    const spec = object.at("spec");
    for (const feature of FEATURES) {
      const [use] = this.#reported.has(feature) ? [] : feature.usesIn(kind, spec);
      if (use === undefined) continue;
      this.#reported.add(feature);
      const message = `this needs the feature gate ${feature.gate} (${feature.availability}), which is assumed to be on`;
      use.problem(message, { warning: "providedByCluster", hideValue: true });
    }
  }
}

function podSpecOf(kind: KubernetesObject["kind"], spec: Field): Field {
  if (kind === "Pod") return spec;
  return (kind === "CronJob" ? spec.in("jobTemplate", "spec") : spec).in("template", "spec");
}
