import { expect, it } from "vitest";
import { secondReplica } from "../../src/remedies/list/pods.ts";
import { textOf, type Words } from "../../src/remedies/list/remedy.ts";
import { partly } from "../hand-made.ts";

it("asks whether two pods may run at once only if the rollouts avoid that", () => {
  const adviceWith = (facts: Words["facts"]): string =>
    textOf(secondReplica(partly<Words>({ kind: "deployment", object: "Deployment web", facts })));
  expect(adviceWith({ runsAlone: true })).toContain("two may run at once");
  expect(adviceWith({})).not.toContain("at once");
});
