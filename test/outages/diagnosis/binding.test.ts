import { describe, expect, it } from "vitest";
import type {
  Obstacle,
  PendingReasons,
  ReasonCode,
  SchedulerReason,
} from "../../../src/base/metrics/pending-reasons.ts";
import { type Binding, bindingOf } from "../../../src/outages/diagnosis/binding.ts";
import { moreNodesHelp } from "../../../src/outages/diagnosis/rejections.ts";
import { pendingAdvice } from "../../../src/remedies/list/rejections.ts";
import { rootText } from "../../../src/report/phrases/roots.ts";

function reasonOf(word: string): SchedulerReason {
  if (word === "cpu" || word === "memory") return { code: "resource", resource: word, reason: word };
  if (word === "taint") return { code: "taint", reason: word, taint: { key: "gpu", value: "yes" } };
  if (word === "controlPlane")
    return {
      code: "taint",
      reason: word,
      taint: { key: "node-role.kubernetes.io/control-plane", value: "" },
    };
  return { code: word, reason: word } as SchedulerReason;
}

/** Reads `2 cpu taint` as two nodes that are rejected for both reasons. With `tooLarge`, the pod fits no such node. */
function obstacleOf(text: string, fields: Partial<Binding> = {}): Obstacle {
  const [nodes, ...words] = text.split(" ");
  const reasons = words.filter((word) => word !== "tooLarge").map(reasonOf);
  return {
    nodes: Number(nodes),
    reasons,
    rules: [],
    ...(words.includes("tooLarge") && { isTooLarge: true }),
    ...fields,
  };
}

function bindingText(pending: Partial<PendingReasons>): string | undefined {
  const binding = bindingOf({ filters: [], preemption: [], ...pending });
  return (
    binding &&
    [
      binding.nodes,
      ...binding.reasons.map(({ reason }) => reason),
      ...(binding.ownNodes ? [`(${binding.ownNodes})`] : []),
    ].join(" ")
  );
}

describe("the constraint that keeps a pod Pending", () => {
  it.each([
    ["has the fewest kinds of reason", "5 cpu ports, 1 cpu memory", "1 cpu memory"],
    ["then the highest rank", "5 ports, 1 spread", "1 spread"],
    ["then the most nodes", "1 cpu, 5 memory", "5 memory"],
    ["then the first text", "1 memory, 1 cpu, 1 pods", "1 cpu"],
    ["lists its highest reason first", "1 ports spread cpu", "1 cpu spread ports"],
    ["is on the pod's own nodes", "5 taint, 1 cpu ports", "1 cpu ports"],
    ["is not on the control plane", "3 controlPlane, 1 nodeDown", "1 nodeDown"],
    ["is the control plane if there is nothing else", "3 controlPlane", "3 controlPlane"],
    ["is not on nodes that are too small", "5 cpu tooLarge, 1 nodeDown", "1 nodeDown"],
    [
      "is on them if the selector allows no others",
      "5 cpu tooLarge, 1 nodeSelector, 1 controlPlane",
      "5 cpu",
    ],
    ["is the size even if those nodes are down", "2 cpu nodeDown tooLarge", "2 cpu nodeDown"],
    [
      "is the cordon of several nodes",
      "1 cordon, 1 cordon cpu, 4 cordon nodeDown, 3 nodeSelector",
      "2 cordon",
    ],
    ["is the cordon of the only node", "1 cordon", "1 cordon"],
    [
      "is the rule that allows only one cordoned node",
      "1 cordon, 1 nodeDown, 3 nodeSelector",
      "3 nodeSelector (cordoned)",
    ],
    [
      "is the rule that allows only nodes that are down",
      "2 nodeDown, 3 nodeSelector",
      "3 nodeSelector (down)",
    ],
    ["is the loss of all nodes", "2 nodeDown, 1 nodeDown cpu, 3 nodeDown taint", "3 nodeDown"],
    ["is the taint of the selected nodes", "1 taint, 5 nodeSelector", "1 taint"],
    [
      "is a selector whose tainted nodes are down",
      "1 taint nodeDown, 5 nodeSelector",
      "5 nodeSelector (down)",
    ],
    ["is a selector that matches no node", "5 nodeSelector volumeZone", "5 volumeZone nodeSelector"],
    ["is a volume that no node can mount", "5 volumeZone", "5 volumeZone (gone)"],
    ["is a volume whose nodes are down", "5 volumeZone, 1 nodeDown taint", "5 volumeZone (down)"],
    [
      "is a volume whose nodes have another obstacle",
      "5 volumeZone, 1 nodeDown taint, 1 taint",
      "5 volumeZone",
    ],
  ])("%s", (_, obstacles, expected) => {
    expect(bindingText({ obstacles: obstacles.split(", ").map((one) => obstacleOf(one)) })).toBe(expected);
  });

  it("needs fewer changes with one rule than with two", () => {
    const obstacles = [
      obstacleOf("5 nodeSelector", { rules: ["nodeSelector", "nodeAffinity"] }),
      obstacleOf("1 nodeSelector", { rules: ["nodeAffinity"] }),
    ];
    expect(bindingText({ obstacles })).toBe("1 nodeSelector");
  });

  it.each([
    [["spread", "other"], "1 spread"],
    [["other"], "1 memory"],
    [["spread", "noVictims"], "1 memory"],
    [["spread", "cpu"], "1 memory"],
    [["spread", "pods"], "1 memory"],
  ])("without obstacles, and with %j after a preemption, is %s", (words, expected) => {
    const counts = (all: string[]) => all.map((word) => ({ ...reasonOf(word), nodes: 1 }));
    expect(bindingText({ filters: counts(["memory"]), preemption: counts(words) })).toBe(expected);
    expect(bindingText({})).toBeUndefined();
  });

  it("ranks what changes with the pods on a node above what rules the node out", () => {
    const ranks: ReasonCode[][] = [
      ["pods", "devices", "quota", "gate"],
      ["label", "spread", "affinity", "antiAffinity", "existingAntiAffinity"],
      [
        "ports",
        "volumeZone",
        "volumeLimit",
        "volumeInUse",
        "noVolume",
        "claim",
        "devicesElsewhere",
        "deviceClaim",
      ],
      ["nodeSelector", "addedAffinity"],
      ["cordon"],
      ["taint", "nodeDown"],
      ["podGroup", "noVictims", "other"],
    ];
    // Reasons of equal rank keep their order, so both directions show that no two of them differ.
    for (const order of [ranks, ranks.map((codes) => codes.toReversed())]) {
      const obstacles = [obstacleOf(`1 ${order.toReversed().flat().join(" ")}`)];
      expect(bindingText({ obstacles })).toBe(`1 ${order.flat().join(" ")}`);
    }
  });
});

describe("the remedy for a Pending pod", () => {
  it("is more nodes only if they help against every reason", () => {
    const helped =
      "cpu pods ports antiAffinity existingAntiAffinity cordon volumeZone volumeLimit noVolume devices other";
    const others =
      "spread label affinity nodeSelector addedAffinity taint nodeDown volumeInUse claim devicesElsewhere deviceClaim quota gate";
    const helps = (text: string, fields = {}) => moreNodesHelp(obstacleOf(`1 ${text}`, fields));
    expect([helps(helped), ...others.split(" ").filter((word) => helps(`cpu ${word}`))]).toEqual([true]);
    expect([
      helps("cpu tooLarge"),
      helps("spread", { minDomains: 3 }),
      helps("volumeZone", { ownNodes: "down" }),
      helps("volumeZone", { immediateClass: "fast" }),
    ]).not.toContain(true);
  });

  it.each<[string, Partial<Binding>, RegExp]>([
    ["cpu memory", {}, /larger nodes.* request$/],
    ["cpu tooLarge", {}, /large enough/],
    ["cpu nodeDown", {}, /^$/],
    ["cpu cordon", { immediateClass: "fast" }, /; and run kubectl uncordon; or recreate StorageClass fast /],
    ["volumeZone", { immediateClass: "fast" }, /^recreate StorageClass fast [^;]*$/],
    ["volumeZone", { ownNodes: "down" }, /^replicate the data/],
    ["volumeZone", { ownNodes: "gone" }, /^add a node .* volume/],
    ["volumeZone", {}, /^free some capacity/],
    ["spread", {}, /^raise maxSkew/],
    ["spread", { countsTaintedNodes: true }, /^set nodeTaintsPolicy: Honor/],
    ["spread", { minDomains: 3 }, /^lower or remove minDomains/],
    ["nodeSelector", {}, /^relax .* add nodes/],
    ["nodeSelector", { rules: ["nodeAffinity"], ownNodes: "down" }, /nodeAffinity.* elsewhere/],
    ["nodeSelector", { rules: ["nodeSelector"], isByLocation: true }, /^relax its nodeSelector$/],
    ["taint", {}, /^tolerate the taint gpu,/],
    ["controlPlane", {}, /^add a worker node$/],
  ])("for %s with %j names its remedy", (words, fields, terms) => {
    const advice = pendingAdvice(obstacleOf(`1 ${words}`, fields));
    expect(advice).toMatch(terms);
    expect(advice).toMatchSnapshot();
  });

  it.each<[string, Partial<Binding>, RegExp]>([
    ["nodeSelector", {}, /^no node matches/],
    ["nodeSelector", { rules: ["nodeSelector"] }, /nodeSelector .*no node$/],
    ["nodeSelector", { rules: ["nodeSelector", "nodeAffinity"], ownNodes: "down" }, /affinity .* down$/],
    ["volumeZone", { ownNodes: "gone", immediateClass: "fast" }, /no node .* volume$/],
    ["volumeZone", {}, /mounted .* available nodes$/],
    ["taint", { ownNodes: "cordoned" }, /tolerations .* cordoned$/],
    ["taint", { ownNodes: "gone" }, /does not tolerate \({gpu: yes}\)$/],
    ["spread", { countsTaintedNodes: true }, /cordoned nodes still count\)$/],
    ["spread", { rules: ["nodeSelector"], ownNodes: "down" }, /rejects the available nodes$/],
    [
      "cpu pods",
      { immediateClass: "fast" },
      /free cpu, and .* pod limit where StorageClass fast created its volume$/,
    ],
  ])("follows from the problem of %s with %j", (words, fields, terms) => {
    const text = rootText({ kind: "rejected", ...obstacleOf(`1 ${words}`, fields) });
    expect(text).toMatch(terms);
    expect(text).toMatchSnapshot();
  });
});
