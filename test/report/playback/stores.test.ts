import { describe, expect, it } from "vitest";
import { inspect } from "../../../src/report/playback/inspection.ts";
import { mapCentres } from "../../../src/report/playback/map-data.ts";
import { stateAt } from "../../../src/report/playback/state.ts";
import { recorded } from "./runs.ts";

describe("a store outside the cluster on the map", () => {
  const { playback } = recorded({
    spec: "external: [{ name: db, zones: [a, b], witness: c, failover: 60s, standby: { zones: [c], lag: 5s } }]",
    failures: "{ kind: power, scope: { zone: a }, at: 1m }, { kind: power, scope: { zone: c }, at: 4m }",
  });

  it.each([
    [40, ["primary", "replica", "witness", "standby"]],
    [90, ["replica, down", "replica", "witness", "standby"]],
    [200, ["replica, down", "primary", "witness", "standby"]],
    [290, ["replica, down", "replica", "witness, down", "standby, down"]],
  ])("has its members at %d s", (seconds, expected) => {
    const members = mapCentres(stateAt(playback, seconds)).flatMap(({ storeMembers }) => storeMembers);
    expect(members.map(({ text }) => text.replace("external db ", ""))).toEqual(expected);
  });

  it("says why it does not serve", () => {
    const { status, explanation } = inspect(stateAt(playback, 290), { kind: "store", name: "external/db" });
    expect(status?.health).toBe("down");
    expect(explanation?.join(" ")).toMatch(/lost its power.*quorum/);
  });

  it("leaves the key out of a recording without stores", () => {
    const plain = recorded({});
    expect(plain.run.recording).not.toContain('"stores"');
    expect(mapCentres(stateAt(plain.playback, 40))[0]?.storeMembers).toEqual([]);
  });
});
