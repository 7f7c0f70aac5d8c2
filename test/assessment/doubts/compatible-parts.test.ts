import { describe, expect, it } from "vitest";
import { compatibleParts } from "../../../src/assessment/doubts/compatible-parts.js";

/** Returns a test that refuses a list which has all of one conflict. */
const refusing =
  (...conflicts: string[]) =>
  (letters: readonly string[]) =>
    !conflicts.some((conflict) => [...conflict].every((letter) => letters.includes(letter)));

const partsOf = (letters: string, ...conflicts: string[]) =>
  compatibleParts([...letters], refusing(...conflicts)).map((part) => part.join(""));

describe("doubts that cannot be simulated together", () => {
  it("are each tried with all the others that allow it, in their order", () => {
    expect(partsOf("abcd", "bc")).toEqual(["abd", "acd"]);
    expect(partsOf("abc", "abc")).toEqual(["ab", "ac"]);
    expect(partsOf("abc", "ab", "ac", "bc")).toEqual(["a", "b", "c"]);
  });

  it("share a second part if their conflicts are separate", () => {
    expect(partsOf("abcd", "ac", "bd")).toEqual(["ab", "cd"]);
  });

  it("lose only those that are impossible alone", () => {
    expect(partsOf("abcd", "b", "cd")).toEqual(["ac", "ad"]);
    expect(partsOf("ab", "a", "b")).toEqual([]);
  });
});
