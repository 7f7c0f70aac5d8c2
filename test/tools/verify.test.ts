import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

it("runs every part after a failure, and prints only the output of the failed one", () => {
  const program = `
    import { runParts } from "./tools/verify/run-parts.mjs";
    const args = ["--eval", "const code = process.env.CODE ?? 0; console.log('output', code); process.exit(+code)"];
    const parts = { first: { args, env: { CODE: "1" } }, second: { args }, third: { args } };
    console.log(await runParts(process.execPath, parts, console.log));`;
  const output = execFileSync(process.execPath, ["--input-type=module", "--eval", program], {
    encoding: "utf8",
  });
  expect(output.match(/output \d/g)).toEqual(["output 1"]);
  expect(output).toMatch(
    /FAILED {2}first\npassed {2}second\npassed {2}third\n2 passed, 1 failed, in .*\nfalse\n$/,
  );
});
