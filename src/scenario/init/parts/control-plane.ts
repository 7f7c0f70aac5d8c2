/** Where the control plane runs. Without Node objects that tell, it is assumed to be managed, as most are. */
import { detectControlPlane } from "../../../kube/rules/control-plane-detection.js";
import { controlPlaneFields, controlPlaneText } from "../../detected-control-plane.js";
import type { ClusterFacts } from "../facts.js";
import type { Contribution } from "../part.js";

export function controlPlanePart({ nodes }: ClusterFacts): Contribution {
  const detected = detectControlPlane(nodes);
  const controlPlane = detected ?? { kind: "managed" };
  return {
    spec: { controlPlane: controlPlaneFields(controlPlane) },
    comments: {
      controlPlane: detected
        ? "detected from the Nodes"
        : "for your own control plane, list its `nodes` instead",
    },
    assumptions: [{ text: controlPlaneText(controlPlane), field: "controlPlane" }],
  };
}
