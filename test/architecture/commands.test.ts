/** Seatrial is not on the npm registry, so starting it through npx could run someone else's package. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { GUIDES } from "../docs/pages.ts";
import { ROOT, SOURCES } from "./sources.ts";

/** Matches a command as text, and as a list of words. */
const THROUGH_NPX = /\b(?:npx|npm exec)(?:\s+-\S*)*\s+seatrial|"npx"/;

it("no source file or guide starts Seatrial through npx", () => {
  const guides = GUIDES.map((path) => ({ path, text: readFileSync(join(ROOT, path), "utf8") }));
  expect(
    [...SOURCES, ...guides].filter(({ text }) => THROUGH_NPX.test(text)).map(({ path }) => path),
  ).toEqual([]);
});

it.each(["npx seatrial run", "npx --yes seatrial@1", '["npx", "seatrial"]'])(
  "the search finds %s",
  (text) => {
    expect(text).toMatch(THROUGH_NPX);
  },
);
