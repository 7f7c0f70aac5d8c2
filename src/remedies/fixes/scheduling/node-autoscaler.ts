/** Fixes for the settings of the Cluster Autoscaler. */
import { durationText } from "../../../base/units/duration-text.ts";
import { formatDuration, MINUTE } from "../../../base/units/time.ts";
import { listText } from "../../../base/words.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { durationUs } from "../../../scenario/scalars.ts";
import { NODE_DEFAULTS } from "../../../scenario/schema/autoscaling.ts";
import { itemsAt, orNothing } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";
import { centresOf } from "../nodes.ts";

export const FIXES = defineFixes({
  zonalGroups: { rank: RANK.setting, alternatives: [[zonalGroups]] },
  longerProvisionTime: {
    rank: RANK.setting,
    alternatives: eachOf(
      timer(
        "maxNodeProvisionTime",
        (oldUs) => 2 * oldUs,
        "A node that never arrives is then given up later.",
      ),
    ),
  },
  /** The shorter limit stays above the time that nearly every node of the large clouds needs to join. */
  shorterProvisionTime: {
    rank: RANK.setting,
    alternatives: eachOf(
      timer(
        "maxNodeProvisionTime",
        (oldUs) => Math.min(oldUs, 7 * MINUTE),
        "A slow node is then given up before it joins.",
      ),
    ),
  },
  longerBackOff: {
    rank: RANK.setting,
    alternatives: eachOf(
      timer(
        "initialNodeGroupBackoffDuration",
        (oldUs) => Math.max(oldUs, durationUs(NODE_DEFAULTS.maxNodeGroupBackoffDuration)),
        "A node group that has machines again is then used later.",
      ),
    ),
  },
});

/** A pool with limits of its own is a node group in its centre. The limits of the former group are divided among them. */
function zonalGroups(situation: Situation): ReturnType<Proposal> {
  const { files, root } = situation;
  const name = root?.kind === "noNewNode" ? root.groupToSplit : undefined;
  const path = settingsOf(situation);
  const groups = itemsAt(files.field(path), ["groups"]);
  const group = groups.find((other) => other.name === name);
  if (group === undefined) return undefined;
  const pools = centresOf(files).flatMap(({ centre, path: list, pools: all }) =>
    all.flatMap((pool, index) =>
      pool.name === name ? { centre, count: pool.count, path: [...list, index] } : [],
    ),
  );
  if (pools.length < 2)
    return {
      obstacle: `To split node group ${name}, Seatrial needs its pool in each zone of spec.topology.`,
    };
  const minimum = typeof group.min === "number" ? Math.ceil(group.min / pools.length) : undefined;
  const total = pools.reduce((sum, { count }) => sum + count, 0);
  // The zones that survive must be able to hold all nodes that the group had.
  const maximum = Math.ceil((typeof group.max === "number" ? group.max : 2 * total) / (pools.length - 1));
  return {
    of: `node group ${name}`,
    summary: "one group for each zone",
    edits: [
      ...pools.flatMap(({ path: pool, count }) =>
        files.set(pool, { min: Math.min(count, minimum ?? count), max: Math.max(count, maximum, 1) }),
      ),
      ...files.set(path, {
        balanceSimilar: true,
        groups: orNothing(groups.filter((other) => other !== group)),
      }),
    ],
    caveats: ["Each group needs its own upgrades and limits."],
    manualSteps: [
      `Replace node group ${name} with one group in each of ${listText(pools.map(({ centre }) => centre))}, and start the Cluster Autoscaler with --balance-similar-node-groups.`,
    ],
    assumes: `each group may grow to ${maximum} nodes`,
    isWorkByHand: true,
  };
}

const FLAGS = {
  maxNodeProvisionTime: "--max-node-provision-time",
  initialNodeGroupBackoffDuration: "--initial-node-group-backoff-duration",
} as const;

function timer(field: keyof typeof FLAGS, changed: (oldUs: number) => number, cost: string): Proposal {
  return (situation) => {
    const { files } = situation;
    const path = settingsOf(situation);
    const oldUs = durationUs(String(files.original.field([...path, field]) ?? NODE_DEFAULTS[field]));
    const newUs = changed(oldUs);
    if (newUs === oldUs || files.field([...path, "by"]) === "karpenter") return undefined;
    return {
      summary: `${field} ${durationText(oldUs)} -> ${durationText(newUs)}`,
      edits: files.set(path, { [field]: formatDuration(newUs) }),
      caveats: [cost],
      manualSteps: [
        scenarioOnlyStep(`Start the Cluster Autoscaler with ${FLAGS[field]}=${formatDuration(newUs)}`),
      ],
    };
  };
}

/** A cluster's own settings replace the shared ones. */
export function settingsOf({ files, cause }: Situation): YamlPath {
  const { clusters = [] } = files.opened.parsed.scenario.spec;
  const index = clusters.findIndex(
    ({ name, autoscaling }) => name === (cause?.cluster ?? name) && autoscaling?.nodes,
  );
  return [...(index < 0 ? [] : ["clusters", index]), "autoscaling", "nodes"];
}
