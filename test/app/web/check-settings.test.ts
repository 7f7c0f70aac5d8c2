import { describe, expect, it } from "vitest";
import {
  SETTING_EXAMPLES,
  SETTINGS_TEMPLATE,
  withSetting,
} from "../../../src/app/web/page/check-settings.ts";
import { readCheckConfig } from "../../../src/check/config.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";

const HEAD = "apiVersion: seatrial.dev/v1alpha1\nkind: Check\n";

describe("changing an assumption of the check on the web page", () => {
  it.each([
    ["the template", SETTINGS_TEMPLATE],
    ["an empty spec", `${HEAD}spec: # mine\nmetadata:\n  name: shop\n`],
    ["a file that is indented by four spaces", `${HEAD}spec:\n    accepted: []\n`],
  ])("adds a valid example of each setting to %s, and only once", (_, start) => {
    let text = start;
    for (const field of Object.keys(SETTING_EXAMPLES)) {
      const added = withSetting(text, field);
      expect(added.text.split("\n")[(added.line ?? 0) - 1]).toContain(` ${field.split(".").at(-1)}:`);
      expect(withSetting(added.text, field)).toEqual(added);
      text = added.text;
    }
    const problems = new Problems();
    const config = readCheckConfig(
      "seatrial.yaml",
      withTexts(NO_FILES, "", [{ path: "seatrial.yaml", text }]),
      problems,
    );
    expect(problems.list()).toEqual([]);
    expect(config?.settings.cluster).toMatchObject({
      topology: {},
      controlPlane: {},
      workload: { timings: [{ of: "*/*/*" }], calls: [] },
    });
  });

  it("leaves a file in flow style unchanged", () => {
    const text = `${HEAD}spec: { accepted: [] }\n`;
    expect(withSetting(text, "topology")).toEqual({ text, line: 3 });
    expect(withSetting("{}", "topology")).toEqual({ text: "{}", line: undefined });
  });
});
