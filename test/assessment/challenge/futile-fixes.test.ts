import { describe, expect, it } from "vitest";
import { poolLimitNeeds, raisesMinimumInVain } from "../../../src/assessment/challenge/futile-fixes.ts";
import { present } from "../../../src/base/assert.ts";
import { ChangeSet } from "../../../src/remedies/fixes/change-set.ts";
import { EditedFiles } from "../../../src/remedies/fixes/files.ts";
import type { DiagnosedNeed } from "../../../src/remedies/fixes/fix.ts";
import { FIXES } from "../../../src/remedies/fixes/table.ts";
import { failureRow, partly } from "../../hand-made.ts";
import { shopOf } from "../states/shops.ts";
import { openedOf } from "./support.ts";

const WEB = "deployment/default/web";

describe("the first fix", () => {
  it("is a higher max of the pools only if that kept pods Pending before the failure", () => {
    const fixesWith = (fromUs: number, hasGroupAtMaximum: boolean): string[] => {
      const pending = { of: WEB, condition: "unscheduled", fromUs, untilUs: null };
      const refusal = { condition: "noNewNode", facts: { workloads: [WEB], hasGroupAtMaximum } };
      const run = partly<object>({ failures: [failureRow({ atUs: 100 })], conditions: [pending, refusal] });
      return poolLimitNeeds([partly({ fix: "spareReplicas", subject: WEB, run })]).map(({ fix }) => fix);
    };
    expect(fixesWith(0, true)).toEqual(["nodes"]);
    expect(fixesWith(200, true)).toEqual([]);
    expect(fixesWith(0, false)).toEqual([]);
  });

  it("is no minReplicas that the run had anyway", async () => {
    const { opened, version } = await openedOf(shopOf([{ name: "web", replicas: 2, autoscaler: {} }]), false);
    const files = new EditedFiles(opened);
    const isInVain = (facts: object): boolean => {
      const need = {
        ...partly<DiagnosedNeed>({ fix: "replicas", subject: WEB, run: { facts } }),
        model: version.compiled.model,
      };
      const toTwo = new ChangeSet(files).with(
        need,
        present(FIXES.replicas.alternatives[0], "it has a first"),
      );
      return raisesMinimumInVain(need, files, present(toTwo, "the minimum is 1").files);
    };
    expect(isInVain({ workloadPods: [{ of: WEB, countBefore: 1 }] })).toBe(false);
    expect(isInVain({ workloadPods: [{ of: WEB, countBefore: 2 }] })).toBe(true);
    expect(isInVain({})).toBe(true);
  });
});
