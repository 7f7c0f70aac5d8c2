/** The fix for an address that too few nodes announce. */
import { valueAt } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { writtenObjects } from "../../remedies/fixes/entry-settings.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../../remedies/fixes/fix.ts";
import { itemsAt, setMembers } from "../../remedies/workloads/remedy.ts";

export const FIXES = defineFixes({
  allAnnouncers: { rank: RANK.setting, alternatives: [[allAnnouncers]] },
});

/** Lets every node with a MetalLB speaker announce the address. A patch can make this change. */
function allAnnouncers({ files, model: { network, topology }, subject }: Situation): ReturnType<Proposal> {
  const entry = network.entryPoints?.find(({ name }) => subject === `entryPoint/${name}`);
  const hostLabels = topology.nodes
    .filter(({ id }) => entry?.hosts.some(({ node }) => node === id))
    .map(({ labels }) => labels);
  const selectsHost = (selector: Mapping): boolean =>
    hostLabels.some(compileMatchLabels({ ...(valueAt(selector, ["matchLabels"]) as Labels | undefined) }));
  const kind = entry?.kind === "bgp" ? "BGPAdvertisement" : "L2Advertisement";
  const confining = writtenObjects(files).filter(
    ({ manifest }) =>
      manifest.kind === kind && itemsAt(manifest, ["spec", "nodeSelectors"]).some(selectsHost),
  );
  if (confining.length === 0)
    return { obstacle: "Seatrial widens only the nodeSelectors of MetalLB's advertisements." };
  const names = confining.map(({ manifest }) => String(valueAt(manifest, ["metadata", "name"])));
  return {
    of: `${kind} ${listText(names)}`,
    summary: "no nodeSelectors",
    edits: confining.flatMap((source) => setMembers(source, ["spec"], { nodeSelectors: undefined })),
    caveats: ["Any node with a speaker can then get the users' traffic."],
    questions: [
      {
        text:
          kind === "L2Advertisement"
            ? "Are all nodes in the network segment of that address?"
            : "Does every node have a session with the routers?",
      },
    ],
  };
}
