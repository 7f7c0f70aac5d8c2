import nodePath from "node:path";
import { describe, expect, it } from "vitest";
import * as path from "../../../src/app/web/shims/path.ts";

describe("the node:path shim", () => {
  it("returns the same results as node:path", () => {
    const paths = [
      "",
      ".",
      "a",
      "a/b.yaml",
      "./a//b/",
      "a/../b",
      "../a",
      "a/../../b",
      "/",
      "/a",
      "/a/../..",
      "a/b/../c",
    ];
    for (const one of paths) {
      expect(path.normalize(one), `normalize ${one}`).toBe(nodePath.posix.normalize(one));
      expect(path.dirname(one), `dirname ${one}`).toBe(nodePath.posix.dirname(one));
      expect(path.basename(one), `basename ${one}`).toBe(nodePath.posix.basename(one));
      expect(path.extname(one), `extname ${one}`).toBe(nodePath.posix.extname(one));
      for (const other of paths) {
        expect(path.resolve(one, other), `resolve ${one} ${other}`).toBe(
          nodePath.posix.resolve("/", one, other),
        );
        expect(path.join(one, other), `join ${one} ${other}`).toBe(nodePath.posix.join(one, other));
        if (!`${one}${other}`.includes("..") && path.isAbsolute(one) === path.isAbsolute(other))
          expect(path.relative(one, other), `relative ${one} ${other}`).toBe(
            nodePath.posix.relative(one, other),
          );
      }
    }
  });
});
