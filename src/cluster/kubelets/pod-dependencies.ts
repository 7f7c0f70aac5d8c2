/** The components that a kubelet needs to run a pod. */
import type { PodAddresses } from "../container-network/pod-addresses.ts";
import type { AttachDetachController } from "../volumes/attach-detach.ts";
import type { Images } from "./images.ts";
import type { NodeAdmission } from "./node-admission.ts";
import type { StatusManager } from "./status-manager.ts";

export interface PodDependencies {
  readonly statuses: StatusManager;
  readonly volumes: AttachDetachController;
  readonly addresses: PodAddresses;
  /** Undefined unless the scenario places the image registry in a centre, where it can become unreachable. */
  readonly images: Images | undefined;
  readonly admission: NodeAdmission;
}
