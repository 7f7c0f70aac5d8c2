/** Fixes for the settings of add-ons that place or remove pods, or that these depend on. */
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import { manifestKey } from "../../manifests/edits.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";
import { OWN_MANIFESTS } from "../workloads.ts";

const DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";

export const FIXES = defineFixes({
  exemptFromDescheduler: { rank: RANK.setting, alternatives: [[exemptFromDescheduler]] },
  nodeLocalDns: { rank: RANK.setting, alternatives: [[nodeLocalDns]] },
  missingStorageClass: { rank: RANK.setting, alternatives: [[missingStorageClass]] },
});

function exemptFromDescheduler({ files, subject }: Situation): ReturnType<Proposal> {
  const path = ["descheduler", "policy", "profiles"];
  const profiles = itemsAt(files.field(path), []);
  const [label] = Object.entries(files.manifests().target(subject)?.workload.template.labels ?? {});
  if (label === undefined) return undefined;
  if (profiles.length === 0)
    return {
      obstacle:
        "Seatrial edits a DeschedulerPolicy only if the scenario has it inline, in descheduler.policy.",
    };
  const exemption = { key: label[0], operator: "NotIn", values: [label[1]] };
  const edits = profiles.flatMap((profile, index) => {
    const configs = itemsAt(profile, ["pluginConfig"]);
    const found = configs.findIndex(({ name }) => name === "DefaultEvictor");
    const config = [...path, index, "pluginConfig", found < 0 ? configs.length : found];
    const written = itemsAt(configs[found], ["args", "labelSelector", "matchExpressions"]);
    const matchExpressions = [...written.filter((other) => !isDeepEqual(other, exemption)), exemption];
    return [
      ...files.set(config, { name: "DefaultEvictor" }),
      ...files.set([...config, "args", "labelSelector"], { matchExpressions }),
    ];
  });
  return {
    of: "descheduler",
    summary: `a labelSelector that exempts ${nameText(subject)}`,
    edits,
    caveats: [`The descheduler then moves no pod with the label ${label.join("=")}.`],
    manualSteps: [scenarioOnlyStep("Add that labelSelector to the DefaultEvictor of your DeschedulerPolicy")],
  };
}

function nodeLocalDns({ files }: Situation): ReturnType<Proposal> {
  return {
    summary: "a DNS cache on each node",
    edits: files.set(["network", "dns"], { nodeLocal: true }),
    caveats: ["Each node runs one more pod, and a changed record reaches the clients later."],
    manualSteps: ["Install NodeLocal DNSCache."],
    isWorkByHand: true,
  };
}

/** The class is all that the simulator needs. Its driver is for people to install. */
function missingStorageClass({ files, root, subject }: Situation): ReturnType<Proposal> {
  const [missing] = (root?.kind === "rejected" ? root.reasons : []).flatMap(
    (reason) => (reason.code === "claim" && reason.missingClass) || [],
  );
  if (missing === undefined || missing.wanted === "") return undefined;
  if (!files.canEditManifests) return OWN_MANIFESTS;
  const { wanted: name = "default" } = missing;
  const object = manifestKey("storage.k8s.io", "StorageClass", "", name);
  const { source } = files.manifests().target(subject) ?? {};
  if (source === undefined || files.manifests().written.get(object) !== undefined) return undefined;
  const manifest = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name, ...(missing.wanted === undefined && { annotations: { [DEFAULT_CLASS]: "true" } }) },
    provisioner: "csi.example.com",
    volumeBindingMode: "WaitForFirstConsumer",
  };
  const text = missing.wanted === undefined ? "a default StorageClass" : `StorageClass ${name}`;
  return {
    summary: `create ${text}`,
    edits: [{ op: "create", object, manifest, beside: source.key }],
    caveats: ["Each volume is paid for, and keeps its pod in one zone."],
    manualSteps: [
      `Install a CSI driver, and create ${text} for it with volumeBindingMode: WaitForFirstConsumer.`,
    ],
    assumes: "its volumes are zonal disks",
    isWorkByHand: true,
  };
}
