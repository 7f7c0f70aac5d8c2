import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";

/** The script is JavaScript that needs no build, so it runs in a process of its own. */
function evaluated(program: string): string {
  return execFileSync(process.execPath, ["--input-type=module", "--eval", program], { encoding: "utf8" });
}

describe("the nightly script", () => {
  it("continues after a failed step, and gives each step only its own variables", () => {
    const output = evaluated(`
      import { runSteps } from "./tools/nightly/run-steps.mjs";
      const args = ["--eval", "process.exit(Number(process.env.NIGHTLY_TEST_CODE ?? 0))"];
      const steps = { first: { args, env: { NIGHTLY_TEST_CODE: "1" } }, second: { args } };
      console.log(runSteps(process.execPath, steps, console.log).join());`);
    expect(output).toMatch(/FAILED {2}first .*\npassed {2}second .*\n1 passed, 1 failed\nfirst\n$/);
  });

  it("selects a group or one of its parts, and gives the parts consecutive seeds", () => {
    const output = evaluated(`
      import { nightlySteps, stepsNamed } from "./tools/nightly/steps.mjs";
      const steps = nightlySteps("7");
      for (const name of ["combinations", "combinations/2", "combi"])
        console.log(stepsNamed(steps, name).map((step) => steps[step].env.SEATRIAL_SEED).join());`);
    expect(output).toBe("7,257,507,757,1007,1257,1507,1757\n257\n\n");
  });

  it("gives every law new seeds", () => {
    const seeded = evaluated(`
      import { nightlySteps } from "./tools/nightly/steps.mjs";
      for (const { env, args } of Object.values(nightlySteps("1"))) if (env?.SEATRIAL_SEED) console.log(args.join(" "));`);
    const laws = readdirSync("test/laws").filter((file) => file.endsWith(".test.ts"));
    // This file has another seed of the law in confirmed-plans.
    expect(laws.filter((file) => !seeded.includes(file))).toEqual(["confirmed-tenants.slow.test.ts"]);
  });

  it("names only scripts and files that exist, because vitest ignores a missing file beside another one", () => {
    const steps: Record<string, { args: string[] }> = JSON.parse(
      evaluated(
        `import { nightlySteps } from "./tools/nightly/steps.mjs"; console.log(JSON.stringify(nightlySteps("1")));`,
      ),
    );
    const { scripts } = JSON.parse(readFileSync("package.json", "utf8"));
    const missing = Object.values(steps).flatMap(({ args }) => [
      ...args.filter((arg) => arg.includes("/") && !existsSync(arg)),
      ...args.filter((arg) => arg.includes(":") && !(arg in scripts)),
    ]);
    expect([Object.keys(steps).length > 0, missing]).toEqual([true, []]);
  });
});
