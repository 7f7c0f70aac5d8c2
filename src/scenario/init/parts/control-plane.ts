/** Where the control plane runs. Without Node objects that tell, it is assumed to be managed, as most are. */
import {
  type DetectedControlPlane,
  detectControlPlane,
} from "../../../kube/rules/control-plane-detection.ts";
import { ETCD_DEFAULTS } from "../../defaults.ts";
import { controlPlaneFields, controlPlaneText } from "../../detected-control-plane.ts";
import type { ControlPlaneInput } from "../../schema/control-plane.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";

export function controlPlanePart({ nodes, own }: ClusterFacts): Contribution {
  const stated = own.cluster.controlPlane ?? {};
  if (saysWhereItRuns(stated)) return {};
  const detected = detectControlPlane(nodes);
  const controlPlane = detected ?? { kind: "managed" };
  const conflict = conflictOf(stated, controlPlane);
  if (conflict !== undefined) {
    const text = `${ETCD_DEFAULTS.membersCount} etcd members that fail only with their zones, because ${conflict}`;
    return { spec: { controlPlane: { managed: false } }, assumptions: [{ text, field: "controlPlane" }] };
  }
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

/** Whether the user describes a control plane, and does not only tune the detected or assumed one. */
export function hasOwnControlPlane({ own }: ClusterFacts): boolean {
  const stated = own.cluster.controlPlane ?? {};
  return saysWhereItRuns(stated) || conflictOf(stated, { kind: "managed" }) !== undefined;
}

/** Names the user's setting that the detected or assumed control plane cannot have, if there is one. */
function conflictOf({ managed, etcd }: ControlPlaneInput, found: DetectedControlPlane): string | undefined {
  const hasEtcd = found.kind === "stacked" && found.etcd !== "external";
  if (etcd !== undefined && !hasEtcd) return "controlPlane.etcd is set";
  return managed === false && found.kind === "managed" ? "controlPlane.managed is false" : undefined;
}

function saysWhereItRuns(stated: ControlPlaneInput): boolean {
  const { mode, managed, nodes, apiServers, etcd = {}, controllerManager, scheduler } = stated;
  const ofEtcd = [etcd.members, etcd.learners, etcd.nodes, etcd.external];
  const places = [nodes, apiServers, ...ofEtcd, controllerManager?.instances, scheduler?.instances];
  return mode === "ideal" || managed === true || places.some((one) => one !== undefined);
}
