/** Gives a store that has replicas, but nothing that promotes one, a manager that does. People must install it. */
import { nameText } from "../../../base/words.ts";
import { ROLES } from "../../../cluster/applications/rules/model.ts";
import type { Edit } from "../../manifests/edits.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { itemOf } from "../data.ts";
import { type Change, defineFixes, eachOf, RANK, type Situation } from "../fix.ts";
import { ofEntry, type PlacedEntry } from "../placed-stores.ts";
import { ruleOf } from "../store.ts";

/** Patroni's default `ttl`, and about the time that it needs for a promotion. */
const TIMES = { detection: "30s", promotion: "10s" } as const;

/** An operator needs no quorum of members, so two of them are enough. The clients ask which pod is the primary. */
const MANAGED = { election: "operator", clients: "direct", ...TIMES } as const;

export const FIXES = defineFixes({
  automaticFailover: { rank: RANK.setting, alternatives: eachOf(ofWorkloads, ofEntry(ofExternal)) },
});

/** The entry keeps its own `failover`, which the scenario requires. */
function ofExternal(
  { path, election, centres = [] }: PlacedEntry,
  { files, subject }: Situation,
): Change | undefined {
  if (election !== "none" || centres.length < 2) return undefined;
  const name = nameText(subject);
  return {
    of: name,
    summary: "automatic failover to a replica",
    edits: files.set(path, { election: "provider" }),
    caveats: [`A failover of ${name} loses the writes that its replica does not have yet.`],
    manualSteps: [`Turn on the automatic failover of ${name}, and let its clients follow the primary.`],
    assumes: "a failover takes the time that the scenario states",
    isWorkByHand: true,
  };
}

function ofWorkloads(situation: Situation): Change {
  const name = nameText(situation.subject);
  const edits = ofCopies(situation) ?? ofApplication(situation);
  return {
    of: name,
    summary: "automatic failover to a replica",
    edits,
    caveats: [`A failover of ${name} loses the writes that its replica does not have yet.`],
    manualSteps: [
      `Put ${name} under an operator or a failover manager that fences a lost primary and promotes a replica, and let its clients follow the primary.`,
    ],
    assumes: `the failover of ${name} takes ${TIMES.detection} to begin and ${TIMES.promotion} to end`,
    isWorkByHand: true,
  };
}

function ofApplication({ files, model, subject }: Situation): Edit[] {
  const application = model.applications?.find(({ members }) =>
    members.some(({ workload }) => workload === subject),
  );
  if (application?.serves !== "primary" || application.election !== "none") return [];
  const holders = application.members.filter(({ role }) => ROLES[role].holdsData);
  if (holders.reduce((sum, { replicas }) => sum + replicas, 0) < 2) return [];
  const path = ruleOf(files, application);
  const followers = holders.filter(({ role }) => !ROLES[role].canLead);
  return [
    ...(files.field(path) === undefined
      ? files.set(path, { of: application.members.map(({ workload }) => workload) })
      : []),
    ...files.set(path, MANAGED),
    ...files.set(
      [...path, "roles"],
      Object.fromEntries(followers.map(({ workload }) => [workload, "member"])),
    ),
  ];
}

/** Nothing promotes the `copies` of `spec.data`, so a serving rule replaces them. Returns undefined if there are none. */
function ofCopies({ files, subject }: Situation): Edit[] | undefined {
  const item = itemOf(files, subject);
  const { data = [] } = files.edited().parsed.scenario.spec;
  const copies = [data[Number(item?.at(-1))]?.copies ?? []].flat();
  const [first] = copies;
  if (item === undefined || first === undefined) return undefined;
  const { mode, lag, timeout } = copies.find((copy) => copy.mode !== "async") ?? first;
  const replication = { mode, ...(lag !== undefined && { lag }), ...(timeout !== undefined && { timeout }) };
  const rule = { of: subject, serves: "primary", ...MANAGED, primaryIn: [first.from], replication };
  const { length } = itemsAt(files.field(["applications"]), ["rules"]);
  return [...files.set(item, { copies: undefined }), ...files.set(["applications", "rules", length], rule)];
}
