/** The built-in container networks that a scenario can select by name. */
import { awsVpcCni } from "./aws-vpc-cni.ts";
import { calico } from "./calico.ts";
import { canal } from "./canal.ts";
import { cilium } from "./cilium.ts";
import { flannel } from "./flannel.ts";
import { kubeRouter } from "./kube-router.ts";
import type { ContainerNetwork } from "./types.ts";
import { weave } from "./weave.ts";

export const CONTAINER_NETWORKS: readonly ContainerNetwork[] = [
  flannel,
  calico,
  canal,
  weave,
  cilium,
  kubeRouter,
  awsVpcCni,
];
