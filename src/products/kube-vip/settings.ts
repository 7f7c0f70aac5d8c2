/** The settings of kube-vip that are read (cmd/kube-vip.go and pkg/kubevip/config_envvar.go in its repository). */

/** The flag of each environment variable. */
export const KUBE_VIP_FLAGS = {
  svc_enable: "services",
  svc_election: "servicesElection",
  cp_enable: "controlplane",
  bgp_enable: "bgp",
  bgp_hold_time: "bgpHoldTimer",
  vip_routingtable: "table",
  vip_leaderelection: "leaderElection",
  vip_leaseduration: "leaseDuration",
  vip_renewdeadline: "leaseRenewDuration",
  vip_preserve_on_leadership_loss: "preserveVipOnLeadershipLoss",
  lb_class_only: "lbClassOnly",
  lb_class_name: "lbClassName",
} as const;

export function isKubeVipImage(image: string): boolean {
  return image.includes("kube-vip");
}
