import { describe, expect, it } from "vitest";
import type { Inventory, InventoryEntry, SimulatedParts, Standing } from "../../src/base/inventory.ts";
import { inventoryGroups, inventoryLines } from "../../src/report/inventory-text.ts";

const SIMULATED: SimulatedParts = {
  services: 2,
  workloads: 2,
  stores: [],
  nodes: 6,
  zones: 3,
  zoneTerm: "zone",
};

function object(
  kind: string,
  name: string,
  standing: Standing,
  more: Partial<InventoryEntry> = {},
): InventoryEntry {
  const subject = `${kind.toLowerCase()}/shop/${name}`;
  return { part: "object", subject, kind, standing, reason: "it is unknown", ...more };
}

function textsOf(entries: readonly InventoryEntry[], simulated: Partial<SimulatedParts> = {}): string[] {
  return inventoryLines({ simulated: { ...SIMULATED, ...simulated }, entries }).map(({ text }) => text);
}

describe("the line Simulated", () => {
  it.each<[Partial<SimulatedParts>, string]>([
    [{}, "2 Services, on 6 nodes in 3 zones."],
    [{ isTopologyGuessed: true, zones: 1 }, "2 Services, on 6 guessed nodes."],
    [{ services: 0, workloads: 0, arrivals: "jobs", zones: 1 }, "arriving Jobs, on 6 nodes."],
    [
      { services: 0, zoneTerm: "centre", clusters: 2 },
      "2 workloads, on 6 nodes in 3 centres and 2 clusters.",
    ],
    [
      { stores: [{ product: "Patroni", count: 2 }, { count: 1 }], zones: 1 },
      "2 Services, Patroni (2) and 1 other store, on 6 nodes.",
    ],
    [{ services: 0, workloads: 0, nodes: 0 }, "no workload."],
  ])("describes %j", (simulated, expected) => {
    expect(textsOf([], simulated)[0]).toBe(expected);
  });
});

describe("the line Missing", () => {
  it("does not count what is harmless", () => {
    expect(textsOf([object("Role", "reader", "harmless")])[1]).toBe("nothing.");
  });

  it("names a store before the deciding gaps, even if it is accepted", () => {
    const entries = [
      object("Database", "orders", "accepted", { holdsData: true }),
      object("Widget", "a", "deciding"),
    ];
    expect(textsOf(entries)[1]).toBe("Database shop/orders (accepted); Widget shop/a.");
  });

  it("names each database, but the caches of one product only once", () => {
    const charts = (product: string, category: "database" | "otherStore") =>
      ["a", "b"].map((name) =>
        object("HelmRelease", name, "deciding", { holdsData: true, product, category }),
      );
    expect(textsOf(charts("Redis", "otherStore"))[1]).toBe("Redis (HelmRelease shop/a and 1 more).");
    expect(textsOf(charts("MySQL", "database"))[1]).toBe(
      "MySQL (HelmRelease shop/a); MySQL (HelmRelease shop/b).",
    );
  });

  it("gives like gaps one name, and counts every other gap by its standing", () => {
    const [, missing] = textsOf([
      object("HelmRelease", "a", "deciding"),
      object("HelmRelease", "b", "deciding"),
      object("Deployment", "web", "deciding", { key: "example.com/pause" }),
      object("Widget", "c", "deciding"),
      ...["d", "e"].map((name) => object("Widget", name, "accepted")),
      ...["f", "g", "h"].map((name) => object("Widget", name, "tried")),
      ...["i", "j", "k", "l"].map((name) => object("Widget", name, "offPath")),
    ]);
    expect(missing?.split("; ").map((part) => part.split(" ")[0])).toEqual([
      "2",
      "example.com/pause",
      "1",
      "2",
      "3",
      "4",
    ]);
    expect(missing).toMatchSnapshot();
  });
});

it("has no lines for the results of a release without an inventory", () => {
  expect([inventoryLines(undefined), inventoryGroups(undefined)]).toEqual([[], []]);
});

it("lists every entry with its place, and states a shared reason once", () => {
  const inventory: Inventory = {
    simulated: SIMULATED,
    entries: [
      object("Widget", "a", "deciding", { file: "a.yaml", line: 3, remedy: "remove it" }),
      object("Widget", "b", "deciding", { file: "a.yaml", line: 9, remedy: "remove it" }),
      object("Role", "reader", "harmless", { count: 3 }),
    ],
  };
  expect(inventoryGroups(inventory).map(({ standing, items }) => [standing, items])).toEqual([
    ["deciding", ["Widget shop/a (a.yaml:3), Widget shop/b (a.yaml:9): it is unknown; remove it."]],
    ["harmless", ["Role shop/reader and 2 more: it is unknown."]],
  ]);
});
