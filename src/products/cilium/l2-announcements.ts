/** Reads the policies and the Lease with which Cilium lets one node hold the address of a Service. */
import { SECOND } from "../../base/units/time.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import type { Field } from "../../kube/read/field.ts";
import type {
  AddressKind,
  AddressLease,
  Announcer,
  NodeSelection,
} from "../../scenario/balancers/announcer.ts";
import type { WrittenObjects } from "../../scenario/compile/objects.ts";
import {
  manifestsOf,
  nameIn,
  productManifestsOf,
  textIn,
  timerUs,
} from "../../scenario/evidence/manifests.ts";
import { GROUP } from "./objects.ts";

const POLICY = "CiliumL2AnnouncementPolicy";

export const L2_ANNOUNCER: Announcer = { name: "cilium", rank: 20, simulatedBy, nodeSelections, lease };

function simulatedBy(object: Field, kind: string): AddressKind[] {
  if (groupOf(object.at("apiVersion").value) !== GROUP) return [];
  // Without either field, a policy announces nothing.
  const announces = ["loadBalancerIPs", "externalIPs"].some((key) => object.in("spec", key).value === true);
  return kind === "CiliumLoadBalancerIPPool" || (kind === POLICY && announces) ? ["vrrp"] : [];
}

function nodeSelections(kind: AddressKind, { rawManifests }: WrittenObjects): NodeSelection[] {
  if (kind !== "vrrp") return [];
  const policies = productManifestsOf(rawManifests, POLICY);
  return [
    { objectKind: POLICY, selectorsByObject: policies.map((policy) => [policy.in("spec", "nodeSelector")]) },
  ];
}

/** The defaults are those in Cilium's documentation of L2 announcements. */
function lease({ rawManifests }: WrittenObjects): AddressLease | undefined {
  if (productManifestsOf(rawManifests, POLICY).length === 0) return undefined;
  const config = manifestsOf(rawManifests, "ConfigMap").find(
    (configMap) => nameIn(configMap) === "cilium-config",
  );
  return {
    durationUs: timerUs(textIn(config, "data", "l2-announcements-lease-duration")) || 15 * SECOND,
    renewDeadlineUs: timerUs(textIn(config, "data", "l2-announcements-renew-deadline")) || 5 * SECOND,
    source: "Cilium's l2-announcements-lease-duration",
    ignoresEndpoints: true,
  };
}
