/** Switches on the recognition of applications that need a quorum or a primary. */
import { formatDuration, MILLISECOND, type Micros } from "../../../base/units/time.js";
import { scaled } from "../../../engine/variates.js";
import type { KubernetesObject } from "../../../kube/api/objects.js";
import { ANNOTATION_APPLICATION } from "../../../kube/api/well-known.js";
import type { PodConfiguration } from "../../../kube/read/pod-configuration.js";
import { detectApplications, type FoundApplication, settingsOf } from "../../applications/detect.js";
import { BUILT_IN_PROFILES } from "../../applications/registry.js";
import { workloadsOf } from "../../applications/workloads.js";
import { variateUs } from "../../scalars.js";
import type { ClusterFacts, Contribution, Fields } from "../part.js";

export function applicationsPart({ objects, nodes, configuration }: ClusterFacts): Contribution {
  // A snapshot's ConfigMaps and Secrets are not copied next to the scenario, so what they say is written down.
  const losesFiles = nodes.length > 0 && configuration?.hasSources === true;
  const rules = losesFiles ? detectedRules(objects, configuration) : [];
  return {
    spec: { applications: { detect: true, ...(rules.length === 0 ? {} : { rules }) } },
    comments: { applications: "recognises databases and brokers that need a quorum or a primary" },
  };
}

/** Returns a rule for each application that is recognised, which gives the same result without the configuration. */
export function detectedRules(
  objects: readonly KubernetesObject[],
  configuration: PodConfiguration,
): Fields[] {
  const services = objects.filter((object) => object.kind === "Service");
  // A rule would override the annotation, which knows more.
  return detectApplications(workloadsOf(objects, configuration), services, BUILT_IN_PROFILES)
    .filter(({ members }) =>
      members.every(({ workload }) => !(ANNOTATION_APPLICATION in workload.object.metadata.annotations)),
    )
    .map(ruleFor);
}

function ruleFor(application: Omit<FoundApplication, "place">): Fields {
  const { profile, members } = application;
  const { settings, detectionFactor } = settingsOf(application);
  const usual: Fields = profile?.rule ?? {};
  const changed = Object.entries(settings).filter(([key, value]) => key !== "when" && value !== usual[key]);
  const roles = members
    .filter(({ role }) => role !== "member")
    .map(({ workload, role }) => [workload.subject, role]);
  const detection = scaled(variateUs(settings.detection ?? "0s"), detectionFactor);
  const text = (us: Micros): string => formatDuration(Math.round(us / MILLISECOND) * MILLISECOND);
  const isScaled = detectionFactor !== 1;
  return {
    of: members.map(({ workload }) => workload.subject),
    profile: profile?.name,
    ...(roles.length === 0 ? {} : { roles: Object.fromEntries(roles) }),
    ...Object.fromEntries(changed),
    ...(isScaled && detection.kind === "constant" && { detection: text(detection.value) }),
    ...(isScaled &&
      detection.kind === "uniform" && {
        detection: { uniform: { min: text(detection.min), max: text(detection.max) } },
      }),
  };
}
