/** Checks the recorded verdicts against a real kube-scheduler. Each takes 0.3 s, so only the nightly run asks for all. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { askScheduler, hasScheduler } from "../real-scheduler.ts";
import { VERDICTS } from "./scheduler-verdicts.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

// A run that asks for a number of cases fails without the program.
describe.skipIf(!hasScheduler && process.env.SEATRIAL_CASES === undefined)("a real kube-scheduler", () => {
  it.each(VERDICTS.slice(0, Number(process.env.SEATRIAL_CASES ?? 2)))(
    "confirms $line",
    ({ verdict, text }) => {
      const { isAccepted, log } = askScheduler(
        join(workspace.folder, workspace.write("scheduler.yaml", text)),
      );
      expect(isAccepted, log).toBe(verdict === "accepted" || verdict === "unusable");
    },
  );
});
