/** A fix edits a store's setting where it is written, except in a Secret. */
import { expect, it } from "vitest";
import { rewritten, values } from "../../src/remedies/fixes/setting-text.ts";
import { application, targetOf } from "../check/fixes/applications.ts";

/** Returns the edits that make a client wait for all replicas, if it gets its variables from this object. */
function editsIn(source: object, reference: string) {
  const client = application("a", { container: { envFrom: [{ [reference]: { name: "client" } }] } });
  const manifest = JSON.stringify({ apiVersion: "v1", metadata: { name: "client" }, ...source });
  return rewritten([targetOf(`${client}\n---\n${manifest}\n`)], values({ acks: () => "all" }));
}

it("a setting is edited in a ConfigMap, but not in a Secret", () => {
  expect(editsIn({ kind: "ConfigMap", data: { ACKS: "1" } }, "configMapRef")).toMatchObject([
    { op: "set", path: ["data", "ACKS"], value: "all" },
  ]);
  expect(editsIn({ kind: "Secret", stringData: { ACKS: "1" } }, "secretRef")).toBeUndefined();
});
