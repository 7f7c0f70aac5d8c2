import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { v8FlagsFor } from "../../src/app/cli/v8-flags.ts";

const NODE_26 = "14.6.202.34-node.20";

describe("the V8 flags of the command line", () => {
  it("are known to this version of Node.js", () => {
    const { status, stderr } = spawnSync(process.execPath, [
      ...v8FlagsFor(process.versions.v8, ""),
      "-e",
      "",
    ]);
    expect([status, String(stderr)]).toEqual([0, ""]);
  });

  it.each(["14.60.1.1", "15.2.1.1-node.3"])("are not set on V8 %s, which was not measured", (version) => {
    expect(v8FlagsFor(version, "")).toEqual([]);
  });

  it.each(["--initial-old-space-size=64", "--enable-source-maps -initial_old_space_size=64"])(
    "give way to the user's %s",
    (options) => {
      expect(v8FlagsFor(NODE_26, "")).toHaveLength(2);
      expect(v8FlagsFor(NODE_26, options)).toEqual(["--max-inlined-bytecode-size-cumulative=300"]);
    },
  );

  it("are not set if the user has frozen the flags", () => {
    expect(v8FlagsFor(NODE_26, "--freeze-flags-after-init")).toEqual([]);
  });
});
