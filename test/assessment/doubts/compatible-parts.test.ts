import { describe, expect, it } from "vitest";
import { compatibleParts } from "../../../src/assessment/doubts/compatible-parts.ts";

/** Each letter is a doubt. A list is impossible if it has all of one conflict. */
function partsWithChains(letters: string, chains: readonly string[], conflicts: readonly string[]): string[] {
  const doubts = [...letters].map((letter) => ({
    letter,
    inChainsOf: chains.filter((chain) => chain.includes(letter)),
  }));
  const textOf = (part: readonly { letter: string }[]) => part.map(({ letter }) => letter).join("");
  const isPossible = (part: readonly { letter: string }[]) =>
    !conflicts.some((conflict) => [...conflict].every((letter) => textOf(part).includes(letter)));
  return compatibleParts(doubts, isPossible).map(textOf);
}

const partsOf = (letters: string, ...conflicts: string[]) => partsWithChains(letters, [], conflicts);

describe("doubts that cannot be simulated together", () => {
  it("are each tried with all the others that allow it, in their order", () => {
    expect(partsOf("abcd", "bc")).toEqual(["abd", "acd"]);
    expect(partsOf("abc", "abc")).toEqual(["ab", "ac"]);
    expect(partsOf("abc", "ab", "ac", "bc")).toEqual(["a", "b", "c"]);
  });

  it("share a second part if their conflicts are separate", () => {
    expect(partsOf("abcd", "ac", "bd")).toEqual(["ab", "cd"]);
  });

  it("keep the chains of each front end in one part, which another can share", () => {
    expect(partsWithChains("abcd", ["ad", "d"], ["ac", "bd"])).toEqual(["ad", "bc"]);
    expect(partsWithChains("abcd", ["abd"], ["b", "ac"])).toEqual(["ad", "cd"]);
  });

  it("lose only those that are impossible alone", () => {
    expect(partsOf("abcd", "b", "cd")).toEqual(["ac", "ad"]);
    expect(partsOf("ab", "a", "b")).toEqual([]);
  });
});
