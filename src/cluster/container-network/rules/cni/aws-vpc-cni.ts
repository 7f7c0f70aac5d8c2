import { type ContainerNetwork, STATIC } from "./types.ts";

/** Pods get addresses of the VPC, so there is no overlay. `network.addresses.subnets` sets how many there are. */
export const awsVpcCni: ContainerNetwork = {
  name: "aws-vpc-cni",
  description: "addresses from each zone's subnet, no overlay; NetworkPolicy is off by default",
  defaultMode: "native",
  modes: { native: { overheadBytes: 0, hopUs: 5, convergence: STATIC, encrypts: false } },
  ipam: { kind: "shared" },
  policies: undefined,
};
