import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { v8FlagsFor } from "../../src/app/cli/v8-flags.js";

const NODE_20 = "11.3.244.8-node.38";

describe("the V8 flags of the command line", () => {
  it("are known to this version of Node.js", () => {
    const { status, stderr } = spawnSync(process.execPath, [
      ...v8FlagsFor(process.versions.v8, ""),
      "-e",
      "",
    ]);
    expect([status, String(stderr)]).toEqual([0, ""]);
  });

  it.each(["11.8.172.17-node.20", "11.30.1.1", "14.1.146.11-node.13"])(
    "are not set on V8 %s, which was not measured",
    (version) => {
      expect(v8FlagsFor(version, "")).toEqual([]);
    },
  );

  it.each(["--interrupt-budget=1000", "--enable-source-maps -interrupt_budget=1000"])(
    "give way to the user's %s",
    (options) => {
      expect(v8FlagsFor(NODE_20, "")).toHaveLength(3);
      expect(v8FlagsFor(NODE_20, options)).toEqual([
        "--max-inlined-bytecode-size-cumulative=300",
        "--wasm-tiering-budget=1000000000",
      ]);
    },
  );

  it("are not set if the user has frozen the flags", () => {
    expect(v8FlagsFor(NODE_20, "--freeze-flags-after-init")).toEqual([]);
  });
});
