/** Describes a simulated write as the admission webhooks see it. */
import { present } from "../../base/assert.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { ControllerWrite } from "../../kube/api/webhooks.ts";
import type { ClusterCore } from "../core.ts";
import { workloadRecords } from "../store/scale-targets.ts";
import type { ApiWrite } from "../store/writes.ts";

export interface AdmittedWrite {
  readonly write: ControllerWrite;
  /** The subject that is held up if the write is rejected: a workload, a Service or `nodes`. */
  readonly of: string;
  /** Undefined for a Node, to which no namespaceSelector applies. */
  readonly namespace: string | undefined;
  readonly labels: Labels;
}

const SCALE_WRITES = {
  Deployment: "UPDATE deployments/scale",
  ReplicaSet: "UPDATE replicasets/scale",
  StatefulSet: "UPDATE statefulsets/scale",
} as const;

/** Returns undefined for a write for which no webhook is simulated. A Binding, an Eviction and a Scale have no labels. */
export function admittedWrite(operation: ApiWrite, core: ClusterCore): AdmittedWrite | undefined {
  const { store } = core;
  switch (operation.type) {
    case "endpoints":
      return ofEndpointSlice(operation.service, core);
    case "bindPod":
      return { ...ofWorkload("CREATE pods/binding", store.pod(operation.pod)), labels: {} };
    case "evictPod":
      return { ...ofWorkload("CREATE pods/eviction", store.pod(operation.pod)), labels: {} };
    case "removeGates":
      return ofWorkload("UPDATE pods", store.pod(operation.pod));
    case "podStatus":
    case "podUnschedulable":
    case "disruptionTarget":
      return ofWorkload("UPDATE pods/status", store.pod(operation.pod));
    case "deletePod":
    case "removePod":
      return ofWorkload("DELETE pods", store.pod(operation.pod));
    case "createNode":
      return ofNode("CREATE nodes", operation.node, core);
    case "nodeTaints":
    case "nodeUnschedulable":
      return ofNode("UPDATE nodes", operation.node, core);
    case "nodeReady":
      return ofNode("UPDATE nodes/status", operation.node, core);
    case "deleteNode":
      return ofNode("DELETE nodes", operation.node, core);
    case "createReplicaSet":
      return ofWorkload("CREATE replicasets", store.deployment(operation.deployment));
    case "scaleReplicaSet":
      return ofWorkload("UPDATE replicasets", store.replicaSet(operation.replicaSet));
    case "replicaSetStatus":
      return ofWorkload("UPDATE replicasets/status", store.replicaSet(operation.replicaSet));
    case "scale": {
      const { kind, id } = operation;
      if (kind === "DaemonSet") return undefined;
      const record = present(workloadRecords(store, kind)[id], "a scaled workload exists");
      return { ...ofWorkload(SCALE_WRITES[kind], record), labels: {} };
    }
    default:
      return undefined;
  }
}

interface WorkloadRecord {
  readonly workload: string;
  readonly namespace: string;
  readonly template: { readonly labels: Labels };
}

function ofWorkload(
  write: ControllerWrite,
  { workload, namespace, template }: WorkloadRecord,
): AdmittedWrite {
  return { write, of: workload, namespace, labels: template.labels };
}

function ofNode(write: ControllerWrite, node: number, { model }: ClusterCore): AdmittedWrite {
  const { labels } = present(model.topology.nodes[node], "a written node exists");
  return { write, of: "nodes", namespace: undefined, labels };
}

/** A slice has the labels of its Service, and two of its own (setEndpointSliceLabels in k8s.io/endpointslice). */
function ofEndpointSlice(service: number, { model, store }: ClusterCore): AdmittedWrite {
  const { namespace, name } = store.service(service);
  const object = model.objects.find(
    ({ kind, metadata }) => kind === "Service" && metadata.namespace === namespace && metadata.name === name,
  );
  const labels = {
    ...object?.metadata.labels,
    "kubernetes.io/service-name": name,
    "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
  };
  return { write: "UPDATE endpointslices", of: `service/${namespace}/${name}`, namespace, labels };
}
