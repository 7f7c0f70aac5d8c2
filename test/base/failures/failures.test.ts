import { describe, expect, it } from "vitest";
import {
  FAILURE_KINDS,
  type FailureKindName,
  targetsAtRisk,
} from "../../../src/base/failures/failure-kinds.ts";
import {
  type ClassifiedFailure,
  type FailureSelector,
  selectorsText,
  selectorWord,
  selects,
  untestedSelectors,
} from "../../../src/base/failures/failure-selectors.ts";
import type { FaultInjector } from "../../../src/base/failures/fault-injector.ts";
import { releasedFailureKind } from "../../../src/base/failures/released-kinds.ts";
import { scopeText, type TargetName, targetsOfScope } from "../../../src/base/failures/target-names.ts";
import { type FailureTarget, isMachine } from "../../../src/base/failures/targets.ts";

const NODE: FailureTarget = { kind: "node", node: 0 };
const MEMBER: FailureTarget = { kind: "etcdMember", member: 0 };

describe("a kind of failure", () => {
  it.each<[FailureKindName, FailureTarget, string, string]>([
    ["power", NODE, "powerOff", "powerOn"],
    ["crash", NODE, "powerOff", "powerOn"],
    ["crash", MEMBER, "kill", "restart"],
    ["certificate", NODE, "blockApi", "unblockApi"],
    ["certificate", MEMBER, "expireCertificate", "renewCertificate"],
    ["notReady", NODE, "reportReady false", "reportReady true"],
    ["terminateInstance", NODE, "terminateInstances 0", "replaceInstances"],
    ["spotInterruption", NODE, "terminateInstances 120", "replaceInstances"],
  ])("%s of %j is injected by %s and repaired by %s", (kind, target, ...expected) => {
    const calls: string[] = [];
    const faults = new Proxy({} as FaultInjector, {
      get:
        (_, method) =>
        (__: FailureTarget, ...rest: unknown[]) =>
          calls.push([method, ...rest].join(" ")),
    });
    FAILURE_KINDS[kind].inject(faults, target, { spot: { noticeUs: 120 } });
    FAILURE_KINDS[kind].repair(faults, target, {});
    expect(calls).toEqual(expected);
  });

  it.each<[FailureKindName, FailureTarget["kind"][], string]>([
    ["power", ["node"], "its"],
    ["power", ["node", "node"], "their"],
    ["slow", ["etcdMember"], "disk "],
    ["slow", ["etcdMember", "etcdMember"], "disks"],
    ["slow", ["etcdMember", "link"], "packets"],
    ["certificate", ["apiServer"], "serving"],
    ["certificate", ["etcdMember", "etcdMember"], "peer"],
    ["certificate", ["scheduler", "controllerManager"], "client"],
    ["certificate", ["rack"], "kubelets"],
    ["certificate", ["rack", "apiServer"], "the certificates"],
  ])("%s of %j has a summary with %j", (kind, kinds, term) => {
    const summary = FAILURE_KINDS[kind].summary({ text: "X", isPlural: kinds.length > 1, kinds });
    expect(summary).toContain(term);
    expect(summary).toMatchSnapshot();
  });

  it.each([
    ["linkDown", "cut"],
    ["apiUnreachable", "loseApi"],
    ["power", "power"],
  ] as const)("%s is written as %s", (kind, released) => {
    expect(releasedFailureKind(kind)).toBe(released);
  });

  it("puts no machine at risk if it only degrades the network", () => {
    expect(targetsAtRisk("slow", [NODE, MEMBER])).toEqual([MEMBER]);
    expect(targetsAtRisk("crash", [NODE, MEMBER])).toEqual([NODE, MEMBER]);
  });
});

describe("the targets of a failure", () => {
  it("are machines if they consist of nodes", () => {
    const kinds = ["node", "nodeOf", "rack", "centre", "site", "link", "scheduler", "podsOf"];
    expect(kinds.filter((kind) => isMachine({ kind } as FailureTarget))).toEqual(kinds.slice(0, 5));
  });

  it("are written to a scope and read from it again", () => {
    const scope = "centre/a link/a>b node of/deployment/shop/web etcd/x>y";
    const targets: TargetName[] = [
      { kind: "centre", name: "a" },
      { kind: "link", name: "a", to: "b" },
      { kind: "nodeOf", name: "deployment/shop/web" },
      { kind: "etcdMember", name: "x>y" },
    ];
    expect(scopeText(targets)).toBe(scope);
    expect(targetsOfScope(scope)).toEqual(targets);
    expect(targetsOfScope("")).toEqual([]);
  });
});

describe("a selector of failures", () => {
  const failure = { name: "zones/a", key: "k", classes: ["anyCentre"], centre: "a", site: "s" } as const;

  it.each<[FailureSelector, boolean]>([
    ["anyCentre", true],
    ["anySite", false],
    [{ centre: "a" }, true],
    [{ centre: "s" }, false],
    [{ site: "s" }, true],
    [{ site: "a" }, false],
    [{ name: "zones" }, true],
    [{ name: "zones/a" }, true],
    [{ name: "zone" }, false],
    [{ name: "renamed", keys: ["j", "k"] }, true],
    [{ name: "renamed", keys: ["j"] }, false],
  ])("%j selects the loss of centre a: %s", (selector, expected) => {
    expect(selects(selector, failure)).toBe(expected);
  });

  it("is written as one word, or as a phrase in the user's terms", () => {
    const all: FailureSelector[] = [
      "anyNode",
      "anyCentre",
      "anySite",
      { centre: "a" },
      { site: "s" },
      { name: "n" },
    ];
    expect(all.map(selectorWord)).toEqual(["anyNode", "anyCentre", "anySite", "centre=a", "site=s", "n"]);
    expect(selectorsText(all, { centre: "zone", site: "region" })).toBe(
      "any node, any zone, any region, zone a, region s or n",
    );
    expect(selectorsText(["anyLink"])).toBe("any link");
  });
});

describe("the selectors that the failures have not tested", () => {
  const remote = { name: "far", classes: ["anyCentre", "anySite"], centre: "far", site: "remote" } as const;
  const onlyRemote = { ...remote, leavesUntested: { anySite: [{ site: "city" }] } };
  const remoteSite = { ...remote, leavesUntested: { anyCentre: [{ centre: "a" }, { centre: "b" }] } };
  const city = { name: "city", classes: ["anySite"], site: "city" } as const;

  it.each<[FailureSelector[], ClassifiedFailure[], FailureSelector[]]>([
    [["anyCentre", "anyNode"], [onlyRemote], ["anyNode"]],
    [["anySite"], [], ["anySite"]],
    [["anySite"], [remote], []],
    [["anySite"], [onlyRemote], [{ site: "city" }]],
    [["anySite", { site: "city" }], [onlyRemote], [{ site: "city" }]],
    [["anySite"], [onlyRemote, city], []],
    [[{ site: "remote" }], [onlyRemote], []],
    [
      ["anySite", "anyCentre"],
      [remoteSite, city],
      [{ centre: "a" }, { centre: "b" }],
    ],
    [["anyCentre"], [remoteSite, { name: "a", classes: ["anyCentre"], centre: "a" }], []],
  ])("of %j after %j are %j", (selectors, failures, expected) => {
    expect(untestedSelectors(selectors, failures)).toEqual(expected);
  });
});
