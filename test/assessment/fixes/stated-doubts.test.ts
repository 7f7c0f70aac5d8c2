import { expect, it } from "vitest";
import { doubtStatedAway } from "../../../src/assessment/fixes/stated-doubts.ts";
import { app } from "../../outages/company.ts";
import { openedOf, specOf } from "../challenge/support.ts";

const GRPC = { service: { ports: [{ name: "grpc", port: 80 }] } };

/** `web` calls `db` over gRPC. Unless `settings` say otherwise, it may keep its connections. */
async function withCall(settings: object, replicas = 2) {
  const failures = [{ name: "a", kind: "power", scope: { centre: "a" }, at: "3m" }];
  const calls = [{ from: "deployment/default/web", to: "default/db", ...settings }];
  const spec = specOf([...app("web", 2), ...app("db", replicas, GRPC)], { failures }, { calls });
  const { opened, version } = await openedOf(spec, false);
  return { scenario: opened.parsed.scenario, compiled: version.compiled };
}

it("finds the doubt whose convenient reading a change states", async () => {
  const doubt = doubtStatedAway(await withCall({}), await withCall({ keepAliveFraction: 0 }));
  expect(doubt?.name).toBe("hungConnections");
});

it("allows a change that states the worse reading, or leaves the doubt open", async () => {
  const original = await withCall({});
  const worse = await withCall({ keepAliveFraction: 1, deadConnectionTimeout: "30s" });
  expect(doubtStatedAway(original, worse)).toBeUndefined();
  expect(doubtStatedAway(original, await withCall({}, 3))).toBeUndefined();
});
