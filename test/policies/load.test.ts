import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CPU } from "../../src/policies/framework/resource-ids.ts";
import { loadPolicy } from "../../src/policies/load.ts";
import { SmallFramework } from "./small-framework.ts";

/**
 * A temporary folder for the policy files. No parent folder has a node_modules, so the loader itself must
 * resolve the "seatrial" import.
 */
let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "seatrial-policies-"));
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

function write(name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
}

/** Returns the error's message without the temporary folder. */
function refusalOf(file: string): Promise<string> {
  return loadPolicy(file).then(
    () => expect.fail(`${file} was loaded`),
    (error: Error) => error.message.replaceAll(folder, "."),
  );
}

const TYPESCRIPT = `
import { definePolicy, CPU, type SchedulerView } from "seatrial";

const cpus = (view: SchedulerView, node: number): number => view.allocatable(node, CPU);

/** Prefers the node with the most cpu. */
export default definePolicy({
  name: "MostCpu",
  description: "Prefers the node with the most cpu.",
  dependsOn: "facts",
  score: (view, _pod, node) => cpus(view, node),
  normalizer: "byMax",
});
`;

describe("a user's policy file", () => {
  it("in TypeScript can be loaded from any folder and used for scheduling", async () => {
    const policy = await loadPolicy(write("most-cpu.ts", TYPESCRIPT));
    expect(policy).toMatchObject({ name: "MostCpu", origin: "user" });
    const small = new SmallFramework({ a: "2", b: "16", c: "4" });
    const framework = small.framework({ only: policy.name, own: [policy] });
    const decision = framework.schedule(small.pod({ cpu: "1" }));
    expect(decision).toMatchObject({ kind: "scheduled", node: 1 });
    expect(small.cache.allocatable(1, CPU)).toBe(16_000);
  });

  it("in JavaScript may export its only policy by name and import other files", async () => {
    write("weight.js", "export const weight = 7;");
    const policy = await loadPolicy(
      write(
        "named.js",
        `import { definePolicy } from "seatrial";
         import { weight } from "./weight.js";
         export const mine = definePolicy({ name: "Mine", dependsOn: "node", score: () => weight });`,
      ),
    );
    expect(policy.name).toBe("Mine");
  });

  it("can use the authoring API without importing it, and its own declarations take precedence", async () => {
    const scoreOf = async (name: string, text: string) => {
      const policy = await loadPolicy(write(name, text));
      const small = new SmallFramework({ a: "2", b: "16", c: "4" });
      const decision = small
        .framework({ only: policy.name, own: [policy] })
        .schedule(small.pod({ cpu: "1" }));
      return decision.kind === "scheduled" ? decision.node : decision.message;
    };
    const rule = `export default definePolicy({ name: "P", dependsOn: "facts", normalizer: "byMax",
      score: (view, _pod, node) => view.allocatable(node, CPU) });`;
    expect(await scoreOf("forgot.ts", `import { definePolicy } from "seatrial"; ${rule}`)).toBe(1);
    expect(await scoreOf("forgot-all.js", rule)).toBe(1);
    // A policy file's own declaration of `CPU` must shadow the `CPU` constant that the loader provides to
    // policy files.
    const own = `import { definePolicy } from "seatrial"; const CPU = "mine";
      export default definePolicy({ name: "P", dependsOn: "facts", score: (_view, _pod, node) => CPU === "mine" && node === 2 ? 9 : 0 });`;
    expect(await scoreOf("own.ts", own)).toBe(2);
  });

  it("is read again on each load", async () => {
    const text = (name: string) =>
      `import { definePolicy } from "seatrial";
       export default definePolicy({ name: "${name}", dependsOn: "node", score: () => 1 });`;
    expect((await loadPolicy(write("changing.ts", text("One")))).name).toBe("One");
    expect((await loadPolicy(write("changing.ts", text("Two")))).name).toBe("Two");
  });

  it.each<[string, string, string, RegExp]>([
    ["without a policy", "none.ts", "export const x = 1;", /none\.ts: .*default export/],
    [
      "with two policies and no default",
      "two.js",
      `import { definePolicy } from "seatrial";
       export const a = definePolicy({ name: "A", dependsOn: "node", score: () => 1 });
       export const b = definePolicy({ name: "B", dependsOn: "node", score: () => 1 });`,
      /found A, B/,
    ],
    ["with a syntax error", "broken.ts", "export default definePolicy({", /broken\.ts: cannot be loaded: /],
    [
      "with an invalid definition",
      "wrong.ts",
      `import { definePolicy } from "seatrial";
       export default definePolicy({ name: "W", dependsOn: "moon", score: () => 1 });`,
      /policy W: dependsOn.*"moon".*"facts", "node", "domain", "cluster"/,
    ],
    [
      "without any rule",
      "empty.ts",
      `import { definePolicy } from "seatrial";
       export default definePolicy({ name: "E", dependsOn: "node" });`,
      /policy E: .*filter/,
    ],
    ["with an unsupported extension", "policy.yaml", "a: 1", /policy\.yaml: .*\.ts/],
  ])("%s is rejected with a message that says what was expected", async (_, name, text, message) => {
    await expect(loadPolicy(write(name, text))).rejects.toThrow(message);
  });

  it.each([
    ["without-policy.js", "export const x = 1;"],
    [
      "without-rule.js",
      'import { definePolicy } from "seatrial"; export default definePolicy({ name: "E", dependsOn: "node" });',
    ],
    ["not-code.yaml", "a: 1"],
  ])("named %s gets advice", async (name, text) => {
    expect(await refusalOf(write(name, text))).toMatchSnapshot();
  });

  it("that does not exist or is a folder is rejected", async () => {
    await expect(loadPolicy(join(folder, "nowhere.ts"))).rejects.toThrow(/nowhere\.ts: no such file/);
    mkdirSync(join(folder, "folder.ts"));
    const refusal = await refusalOf(join(folder, "folder.ts"));
    expect(refusal).toMatch(/folder\.ts: .*folder/);
    expect(refusal).toMatchSnapshot();
  });
});
