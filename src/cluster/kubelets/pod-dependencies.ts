/** The components that a kubelet needs to run a pod. */
import type { PodAddresses } from "../container-network/pod-addresses.js";
import type { AttachDetachController } from "../volumes/attach-detach.js";
import type { Images } from "./images.js";
import type { NodeAdmission } from "./node-admission.js";
import type { StatusManager } from "./status-manager.js";

export interface PodDependencies {
  readonly statuses: StatusManager;
  readonly volumes: AttachDetachController;
  readonly addresses: PodAddresses;
  /** Undefined unless the scenario places the image registry in a centre, where it can become unreachable. */
  readonly images: Images | undefined;
  readonly admission: NodeAdmission;
}
