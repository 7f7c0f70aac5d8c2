import { describe, expect, it } from "vitest";
import { unconditional } from "../../src/base/assumption.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { type ExpectedProblem, expectProblems } from "./problems.ts";
import { edited } from "./support.ts";

const withRouting = (routing: string) =>
  edited(
    "  controlPlane:",
    `      - { name: remote, centres: [{ name: far }] }\n    routing: ${routing}\n  controlPlane:`,
  );

describe("topology.routing", () => {
  it.each([
    ["{ protocol: ospf }", "hello", 10, 40, ["40s"]],
    ["{ protocol: ospf, hello: 1s }", "hello", 1, 4, ["4s"]],
    ["{ protocol: bgp }", "keepalive", 60, 180, ["3m"]],
    ["{ protocol: bgp, hold: 9s }", "keepalive", 3, 9, []],
    ["{ protocol: bgp, bfd: { interval: 1s } }", "bfd", 1, 3, ["3 × 1s"]],
    ["{ protocol: ospf, bfd: { interval: 2s, multiplier: 5 } }", "bfd", 2, 10, []],
  ])(
    "completes the timers of %s, and lists what it assumes",
    (routing, timer, interval, timeout, assumed) => {
      const { compiled } = withRouting(routing);
      expect(compiled?.model.topology.routing).toMatchObject({
        [timer]: { intervalUs: interval * SECOND, timeoutUs: timeout * SECOND },
      });
      const texts = unconditional(compiled?.assumptions)
        .filter(({ field }) => field?.startsWith("topology.routing"))
        .map(({ text }) => text);
      expect(texts).toEqual(assumed.map((time) => expect.stringContaining(time)));
      expect(texts).toMatchSnapshot();
    },
  );

  it.each([
    ["{}", "spec.topology.routing"],
    ["{ protocol: bgp, convergence: 1s }", "spec.topology.routing"],
    ["{ protocol: bgp, hello: 1s }", "spec.topology.routing.hello"],
    ["{ convergence: 1s, bfd: {} }", "spec.topology.routing.bfd"],
    ["{ protocol: bgp, keepalive: 9s, hold: 9s }", "spec.topology.routing.keepalive"],
  ])("rejects %s", (routing, path) => {
    expectProblems(withRouting(routing).problems, [{ path }]);
  });

  it.each<[string, string, ExpectedProblem]>([
    [
      "  controlPlane:",
      "    routing: { convergence: 1s }\n  controlPlane:",
      { path: "spec.topology.routing", severity: "warning" },
    ],
    [
      "racks: 2",
      "transit: false",
      {
        path: "spec.topology.sites[0].centres[0].transit",
        mentions: ["topology.routing"],
        severity: "warning",
      },
    ],
    [
      "power\n      scope: { centre: production }",
      "linkDown\n      scope: { between: [production, local-dr] }\n      carrier: lost",
      { path: "spec.failures[0].carrier", mentions: ["topology.routing.protocol"], severity: "warning" },
    ],
  ])("reports a field that cannot work (%#)", (from, to, expected) => {
    expectProblems(edited(from, to).problems, [expected]);
  });

  it("refuses carrier on a failure that is not of a link", () => {
    const path = "spec.failures[0].carrier";
    expectProblems(edited("for: 1m", "carrier: lost").problems, [
      { path, mentions: ["linkDown"] },
      { path, severity: "warning" },
    ]);
  });
});
