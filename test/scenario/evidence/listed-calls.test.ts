/** What follows from a list of calls that the user has not confirmed. */

import { describe, expect, it } from "vitest";
import { needSentence } from "../../../src/report/summary/need-sentence.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import type { UnlistedCall } from "../../../src/simplifications/unlisted-call.ts";
import { app, company } from "../../outages/company.ts";
import { init, load, node } from "../init/fixtures.ts";
import { pod } from "./objects.ts";

const ASSUMED = { assumptions: [{ text: "inferred", field: "workload.calls" }] };
const callTo = (to: string) => ({ from: "deployment/default/web", to });
const web = (image = "app:1") =>
  app("web", 1, {
    pod: pod(image, { API_HOST: "api", SCANNER_HOST: "scanner" }),
    service: { type: "LoadBalancer" },
  });
const CALLEES = [...app("api", 1), ...app("scanner", 1, { pod: pod("clamav/clamav:1.5", {}) })];
const OBJECTS = [...web(), ...CALLEES];

const doubtsOf = ({ evidence }: Pick<ReturnType<typeof company>, "evidence">): string[] =>
  (evidence.unlistedCall ?? []).map(({ id }) => id.replace(/\w+\/default\//g, ""));

describe("a call to a virus scanner", () => {
  const DOUBT = "web scanner SCANNER_HOST";

  it("is a doubt and no call after init, also in the copy of a snapshot", () => {
    const files = init([node("n1", "a"), node("n2", "b"), ...OBJECTS] as Record<string, unknown>[]);
    const scenario = files.find(({ path }) => path === "scenario.yaml")?.text;
    expect(scenario).toContain("to: default/api");
    expect(scenario).not.toContain("to: default/scanner");
    expect(doubtsOf(load(files))).toEqual([DOUBT]);
  });

  it("is no doubt once it is listed, or the list is confirmed", () => {
    expect(doubtsOf(company(3, OBJECTS, ASSUMED, { calls: [] }))).toEqual([DOUBT]);
    expect(doubtsOf(company(3, OBJECTS, ASSUMED, { calls: [callTo("scanner")] }))).toEqual([]);
    expect(doubtsOf(company(3, OBJECTS, {}, { calls: [] }))).toEqual([]);
  });

  it("is an ordinary call of a proxy", () => {
    expect(doubtsOf(company(3, [...web("nginx:1"), ...CALLEES], ASSUMED, { calls: [] }))).toEqual([]);
  });
});

describe("a program that is named a proxy", () => {
  const fractionsWith = (names: readonly string[]) => {
    const hosts = Object.fromEntries([...names, "cache"].map((name) => [`${name.toUpperCase()}_HOST`, name]));
    const { evidence } = company(3, [
      ...app("front", 1, { pod: pod("itzg/mc-proxy:java21", hosts) }),
      ...names.flatMap((name) => app(name, 1)),
      ...app("cache", 1, { pod: pod("redis:8", {}) }),
    ]);
    const unlisted = evidence.unlistedCall as readonly UnlistedCall[] | undefined;
    return unlisted?.map(({ reading }) => reading?.call.fraction);
  };

  it("spreads its requests over many backends, but needs its store and a few backends for each", () => {
    expect(fractionsWith(["a", "b", "c", "d"])).toEqual([0.25, 0.25, 0.25, 0.25, undefined]);
    expect(fractionsWith(["a", "b"])).toEqual([undefined, undefined, undefined]);
  });
});

describe("the cause of an outage", () => {
  const sentenceFor = (callee: string, spec: object): string => {
    const nodePools = [{ name: "w", count: 2, allocatable: { cpu: "8", memory: "32Gi" } }];
    const text = [
      "apiVersion: seatrial.dev/v1alpha1",
      "kind: Scenario",
      "metadata: { name: shop }",
      "spec:",
      "  workload:",
      "    calls:",
      `      - ${JSON.stringify(callTo("mail"))}`,
      `      - ${JSON.stringify(callTo("api"))}`,
      `    objects: ${JSON.stringify([...OBJECTS, ...app("mail", 1)])}`,
      "    defaultTraffic: { rate: 10/s }",
      `  topology: ${JSON.stringify({ sites: [{ name: "city", centres: [{ name: "a", nodePools }] }] })}`,
      "  horizon: 10m",
      ...Object.entries(spec).map(([key, value]) => `  ${key}: ${JSON.stringify(value)}`),
    ].join("\n");
    const { settingLines } = loadScenario("scenario.yaml", { readFile: () => text, list: () => undefined });
    const service = { name: "web", workloads: ["deployment/default/web"] };
    return needSentence(service, `service/default/${callee}`, settingLines);
  };

  it("gives the line of a call that is only inferred", () => {
    expect(sentenceFor("api", ASSUMED)).toBe("web needs api (inferred; scenario.yaml:8).");
  });

  it("states a call that the user has added or confirmed as a fact", () => {
    expect([sentenceFor("mail", ASSUMED), sentenceFor("api", {})]).toEqual([
      "web needs mail.",
      "web needs api.",
    ]);
  });
});
