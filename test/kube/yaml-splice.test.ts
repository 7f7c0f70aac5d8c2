import { expect, it } from "vitest";
import { spliceYaml } from "../../src/kube/read/yaml-splice.ts";

it.each(["\n", "\r\n"])(
  "writes the new keys of a list item that keeps none beside its dash, with %j",
  (newline) => {
    const textOf = (...lines: string[]) => lines.map((line) => line + newline).join("");
    const text = textOf("do:", "  - fence: { in: city }", "    duration: 1m", "  - wait: 1m");
    const before = { do: [{ fence: { in: "city" }, duration: "1m" }, { wait: "1m" }] };
    const after = { do: [{ restoreData: { in: "far" } }, { wait: "1m" }] };
    expect(spliceYaml(text, before, after, newline).text).toBe(
      textOf("do:", "  - restoreData:", "      in: far", "  - wait: 1m"),
    );
  },
);
