/** Finds the Lease with which kube-vip or Cilium elects the node that holds the address of a Service. */
import { SECOND } from "../../base/units/time.ts";
import type { EntryPointModel } from "../../cluster/entry-points/rules/model.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import type { AddressLease } from "./announcement.ts";
import { kubeVipLeases } from "./kube-vip.ts";
import { manifestsOf, nameIn, textIn, timerUs } from "./manifests.ts";

export function addressLease(written: WrittenObjects): AddressLease | undefined {
  return ciliumLease(written) ?? kubeVipLeases(written).sort((a, b) => b.durationUs - a.durationUs)[0];
}

export function withLease(entry: EntryPointModel, written: WrittenObjects): EntryPointModel {
  if (entry.kind !== "vrrp" || entry.hosts.some(({ node }) => node < 0)) return entry;
  const lease = addressLease(written);
  return lease === undefined ? entry : { ...entry, renewDeadlineUs: lease.renewDeadlineUs };
}

/** The defaults are those in Cilium's documentation of L2 announcements. */
function ciliumLease({ rawManifests }: WrittenObjects): AddressLease | undefined {
  if (manifestsOf(rawManifests, "CiliumL2AnnouncementPolicy").length === 0) return undefined;
  const config = manifestsOf(rawManifests, "ConfigMap").find((one) => nameIn(one) === "cilium-config");
  return {
    durationUs: timerUs(textIn(config, "data", "l2-announcements-lease-duration")) || 15 * SECOND,
    renewDeadlineUs: timerUs(textIn(config, "data", "l2-announcements-renew-deadline")) || 5 * SECOND,
    source: "Cilium's l2-announcements-lease-duration",
    ignoresEndpoints: true,
  };
}
