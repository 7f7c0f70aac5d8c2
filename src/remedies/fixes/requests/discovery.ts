/** Lets the pods of a workload find the Services that they call. */
import { ifChanged, type Remedy, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, RANK } from "../fix.ts";
import { ofManifests } from "../workloads.ts";

const useClusterDns: Remedy = ({ source, paths: { pod }, workload, name }) => {
  const { resolver, hostNetwork } = workload.template.spec;
  if (source === undefined || pod === undefined || resolver === undefined) return undefined;
  const dnsPolicy = hostNetwork ? "ClusterFirstWithHostNet" : "ClusterFirst";
  return ifChanged({
    summary: `dnsPolicy ${resolver.policy} -> ${dnsPolicy}`,
    edits: setMembers(source, pod, { dnsPolicy }),
    caveat: "The pods then need the cluster's DNS for all names, also for those outside the cluster.",
    question: {
      text: `Can the cluster's DNS resolve every name that ${name} needs?`,
      objection: resolver.policy === "ClusterFirst" ? undefined : `It asks for dnsPolicy ${resolver.policy}.`,
    },
  });
};

const enableServiceLinks: Remedy = ({ source, paths: { pod }, workload, name }) => {
  if (source === undefined || pod === undefined || !workload.template.spec.withoutServiceLinks)
    return undefined;
  return ifChanged({
    summary: "enableServiceLinks false -> true",
    edits: setMembers(source, pod, { enableServiceLinks: true }),
    caveat: "The containers then get variables such as DB_PORT for every Service of their namespace.",
    question: {
      text: `Does ${name} use none of those variables for a setting of its own?`,
      objection: "It turns them off.",
    },
  });
};

export const FIXES = defineFixes({
  clusterDns: { rank: RANK.setting, alternatives: ofManifests([useClusterDns]) },
  serviceLinks: { rank: RANK.setting, alternatives: ofManifests([enableServiceLinks]) },
});
