/** Simulates Services whose addresses come from different nodes. */
import { expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { nodeKinds } from "../../../src/outages/equivalent-machines.ts";
import { adviceFor } from "../../../src/remedies/list/list.ts";
import { causeText } from "../../../src/report/phrases/roots.ts";
import { app, company } from "../../outages/company.ts";
import { exposed, inZones, metalLb } from "./objects.ts";

const ZONES = { narrow: ["a"], wide: ["b", "c"] };
const OBJECTS = Object.entries(ZONES).flatMap(([name, zones]) => [
  ...exposed(app(name, 3, { service: { externalTrafficPolicy: "Local" } }), {
    "metallb.io/address-pool": name,
  }),
  metalLb("L2Advertisement", name, { ipAddressPools: [name], ...inZones(...zones) }),
]);
const NAMES = ["narrow", "wide", "plain"];

it.each([
  ["a", ["narrow"]],
  ["b", []],
])(
  "the loss of centre %s ends the requests to %j, and to no Service with another address",
  (centre, lost) => {
    const { model, policies } = company(
      1,
      [...OBJECTS, ...app("plain", 3, { service: { type: "NodePort" } })],
      { controlPlane: { managed: true }, failures: [{ kind: "power", scope: { centre }, at: "2m" }] },
      {
        defaultTraffic: undefined,
        traffic: NAMES.map((name) => ({ service: `default/${name}`, from: { city: "9/s" } })),
      },
    );
    const { causes = [] } = simulate(model, present(policies[0], "a policy"), 0);
    const lasting = causes.filter(({ ongoing }) => ongoing);
    expect([...new Set(lasting.map(({ of }) => of))]).toEqual(lost.map((name) => `service/default/${name}`));
    for (const cause of lasting) {
      expect(causeText(cause)).toContain("L2Advertisement narrow");
      expect(adviceFor({ object: cause.object, chain: [], field: undefined, cause })).toContain(
        "L2Advertisement narrow",
      );
    }
  },
);

it("the announcing nodes of a centre are alike, apart from the first holder", () => {
  const { model } = company(5, [...exposed(app("web", 1), {}), metalLb("L2Advertisement", "all")], {
    controlPlane: { managed: true },
  });
  expect(new Set(nodeKinds(model)).size).toBe(4);
});

it("records that a DNS name has led users past an address that only the lost centre announces", () => {
  const { model, policies } = company(
    1,
    [...exposed(app("web", 3), {}), metalLb("L2Advertisement", "public", inZones("a"))],
    {
      controlPlane: { managed: true },
      network: { entryPoints: [{ name: "gslb", kind: "dns" }] },
      failures: [{ kind: "power", scope: { centre: "a" }, at: "2m" }],
    },
    { defaultTraffic: undefined, traffic: [{ service: "default/web", from: { a: "9/s" } }] },
  );
  const { facts } = simulate(model, present(policies[0], "a scenario has a policy"), 0);
  expect(facts?.skippedEntryPoints).toEqual([{ name: "metallb", centres: ["b"] }]);
});
