/** Checks that the signs of the products do not collide, because none of them can see the others. */
import { describe, expect, it } from "vitest";
import { isProfileOfCache } from "../../src/scenario/applications/product-of-profile.ts";
import { BUILT_IN_PROFILES } from "../../src/scenario/applications/registry.ts";
import { ALL_SIGNS, anySign, PROFILE_SIGNS, STORE_SIGNS } from "../../src/scenario/applications/signs.ts";

const repeated = <Value>(values: readonly Value[]): Value[] =>
  values.filter((value, index) => values.indexOf(value) !== index);

/** Returns the strings in the lists of a value, at any depth. */
function listedIn(value: unknown): string[] {
  if (Array.isArray(value))
    return value.flatMap((item) => (typeof item === "string" ? item : listedIn(item)));
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(listedIn) : [];
}

describe("the signs of the products", () => {
  it("have no character with a meaning in a regular expression, and no capital", () => {
    const names = listedIn(ALL_SIGNS);
    expect(names).toContain("/var/lib/mysql");
    expect(names.filter((name) => !/^[a-z\d_/-]+$/.test(name))).toEqual([]);
  });

  it("give each image and each port to one store", () => {
    expect(repeated(STORE_SIGNS.flatMap(({ images }) => images))).toEqual([]);
    expect(repeated(STORE_SIGNS.flatMap(({ ports = [] }) => ports))).toEqual([]);
  });

  it("name only built-in profiles, and each once", () => {
    const names = PROFILE_SIGNS.map(({ name }) => name);
    expect(BUILT_IN_PROFILES.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
    expect(repeated(names)).toEqual([]);
  });

  it("give each word and each abbreviation to one profile", () => {
    const words = PROFILE_SIGNS.flatMap(({ words = [], abbreviations = {} }) => [
      ...words,
      ...Object.keys(abbreviations),
    ]);
    expect(repeated(words)).toEqual([]);
  });

  it("have one profile for a database of an unknown product", () => {
    expect(PROFILE_SIGNS.filter(({ isFallback }) => isFallback)).toHaveLength(1);
  });

  it("take every profile of a cache for one", () => {
    expect(["redis-cluster", "redis-sentinel", "kafka"].map(isProfileOfCache)).toEqual([true, true, false]);
  });

  it("match nothing if no product has the sign", () => {
    expect("anything").not.toMatch(new RegExp(anySign(() => undefined)));
  });
});
