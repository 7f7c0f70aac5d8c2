import { describe, expect, it } from "vitest";
import { place, type Wish, writesOf } from "../../../src/repository/fixes/placement.ts";
import type { SourceFiles } from "../../../src/repository/fixes/source-files.ts";
import type { Mismatch, Verify } from "../../../src/repository/fixes/verify.ts";
import type { Environment, Release } from "../../../src/repository/types.ts";

const FILES = ["base", "overlay"];
const release = { files: new Set(FILES) } as unknown as Release;
const otherRelease = { files: new Set(["base"]) } as unknown as Release;
const environment = { name: "production" } as Environment;
const files = {
  edit: (writes: ReturnType<typeof writesOf>) => ({
    texts: new Map(writes.map(({ file, path }) => [`${file} ${path.join(".")}`, ""])),
    problems: new Map(),
  }),
} as unknown as SourceFiles;

/** The change `field` of `workload` can be written to the base, or else to the overlay. */
function wish(workload: string, field: string): Wish {
  const edit = { op: "set", object: `Deployment.apps/shop/${workload}`, path: [field], value: 1 };
  const change = { workload, edits: [edit] };
  const routes = FILES.map((file) => ({
    places: [{ file, line: 1 }],
    writes: [{ op: "set", file, document: 0, path: [workload, field], value: 1 }],
  }));
  const expected = [{ environment, release, edit }];
  return { environment, change, simulated: change, expected, origin: { routes } } as unknown as Wish;
}

const CHOICES = ["cart", "web"].flatMap((workload) =>
  ["a", "b", "c"].map((field) => [wish(workload, field)]),
);

function mismatch(of: Release, name: string, field: string): Mismatch {
  return { environment, release: of, difference: { kind: "Deployment", name, path: [field] } };
}

/** `mismatches` gets the writes of a render, each as `FILE WORKLOAD.FIELD`. */
async function placed(mismatches: (writes: string[]) => Mismatch[]) {
  let renders = 0;
  const verify: Verify = async (texts) => {
    renders++;
    return mismatches([...texts.keys()]);
  };
  const { accepted, obstacles } = await place(CHOICES, { accepted: [], obstacles: new Map() }, files, verify);
  const writes = writesOf(accepted).map(({ file, path }) => `${file} ${path.join(".")}`);
  return { renders, writes: writes.sort(), obstacles: obstacles.size };
}

const allIn = (file: string): string[] =>
  ["cart.a", "cart.b", "cart.c", "web.a", "web.b", "web.c"].map((one) => `${file} ${one}`);

describe("placing changes", () => {
  it("needs one render if every first route works", async () => {
    expect(await placed(() => [])).toEqual({ renders: 1, writes: allIn("base"), obstacles: 0 });
  });

  it("needs two renders if the base also serves another release", async () => {
    const result = await placed((writes) =>
      writes.flatMap((write) => {
        const [file, name = "", field = ""] = write.split(/[ .]/);
        return file === "base" ? mismatch(otherRelease, name, field) : [];
      }),
    );
    expect(result).toEqual({ renders: 2, writes: allIn("overlay"), obstacles: 0 });
  });

  it("does not blame a change for what an earlier change of its workload has broken", async () => {
    const { writes } = await placed((own) =>
      own.includes("base web.a") ? [mismatch(release, "web", "a"), mismatch(release, "web", "b")] : [],
    );
    expect(writes).toEqual([...allIn("base").filter((one) => one !== "base web.a"), "overlay web.a"]);
  });

  it("finds the one change that has a side effect on another object", async () => {
    const result = await placed((own) =>
      own.some((write) => write.endsWith("cart.b")) ? [mismatch(release, "other", "x")] : [],
    );
    expect(result).toMatchObject({
      writes: allIn("base").filter((one) => one !== "base cart.b"),
      obstacles: 1,
    });
  });
});
