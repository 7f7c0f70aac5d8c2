/** Adds the ConfigMaps, Secrets and ServiceAccounts that only the main cluster has. Their contents are for people to provide. */

import { isDeepEqual } from "../../../base/units/plain-data.ts";
import { listText } from "../../../base/words.ts";
import { compile } from "../../../scenario/compile/compile.ts";
import { evidenceOf } from "../../../simplifications/lists/evidence.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";

/** An object of these kinds is valid without any content. */
const CORE_KINDS = ["ConfigMap", "Secret", "ServiceAccount"];

export const FIXES = defineFixes({
  missingObjects: { rank: RANK.setting, alternatives: [[missingObjects]] },
});

function missingObjects({ files, subject }: Situation): ReturnType<Proposal> {
  // The simulated model is that of the doubt's witness, which has settled it.
  const { parsed, from } = files.edited();
  const doubt = evidenceOf("missingObject", compile(parsed, from).compiled?.evidence).find(
    ({ missing, subjects }) => missing && subjects.includes(subject),
  );
  const { clusters = [] } = files.opened.parsed.scenario.spec;
  const index = clusters.findIndex(({ name }) => name === doubt?.cluster?.name);
  const cluster = clusters[index];
  if (doubt?.missing === undefined || cluster === undefined) return undefined;
  if (doubt.missing.some(({ kind, key }) => key !== undefined || !CORE_KINDS.includes(kind)))
    return {
      obstacle: `Seatrial cannot write ${doubt.lacks} for cluster ${cluster.name} without its content.`,
    };
  const path = ["clusters", index, "workload"];
  const written = itemsAt(files.field(path), ["objects"]);
  const added = doubt.missing
    .map(({ kind, namespace, name }) => ({ apiVersion: "v1", kind, metadata: { name, namespace } }))
    .filter((object) => !written.some((other) => isDeepEqual(other, object)));
  if (added.length === 0) return undefined;
  const names = listText(added.map(({ kind, metadata }) => `${kind} ${metadata.namespace}/${metadata.name}`));
  return {
    of: `cluster ${cluster.name}`,
    summary: `create ${names}`,
    edits: files.set(path, { objects: [...written, ...added] }),
    caveats: ["Each later change of their content must reach both clusters."],
    manualSteps: [
      `Add ${names} to the manifests of cluster ${cluster.name}, with the values for that cluster.`,
    ],
    isWorkByHand: true,
  };
}
