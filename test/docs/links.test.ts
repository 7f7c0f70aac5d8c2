/** Checks the relative links, anchors and repository paths in every Markdown file. */
import { existsSync, readdirSync } from "node:fs";
import { join, posix } from "node:path";
import { describe, expect, it } from "vitest";
import { captures, markdownFiles, ROOT, readPage } from "./pages.ts";

describe.each(markdownFiles())("%s", (page) => {
  it("links only to files and headings that exist", () => {
    expect(brokenLinks(page, readPage(page))).toEqual([]);
  });

  it("names only repository paths that exist", () => {
    expect(missingPaths(readPage(page))).toEqual([]);
  });
});

describe("the checks", () => {
  it("find a missing file and a missing heading", () => {
    const text = "[a](gone.md) [b](../README.md#gone) [c](../README.md#set-up) [d](https://example.com/gone)";
    expect(brokenLinks("docs/page.md", text)).toEqual(["gone.md", "../README.md#gone"]);
  });

  it("find a missing path, also behind a wildcard", () => {
    const text = "`src/gone.ts` `src/index.ts` `test/docs/*.test.ts` `test/docs/*.gone`";
    expect(missingPaths(text)).toEqual(["src/gone.ts", "test/docs/*.gone"]);
  });
});

function brokenLinks(page: string, text: string): string[] {
  const prose = withoutCodeBlocks(text).replace(/`[^`\n]*`/g, "");
  return captures(prose, /\]\(([^)\s]+)/g).filter((link) => {
    if (/^[a-z]+:/.test(link)) return false;
    const [path = "", anchor] = link.split("#");
    const target = path === "" ? page : posix.join(posix.dirname(page), path);
    if (!existsSync(join(ROOT, target))) return true;
    return anchor !== undefined && target.endsWith(".md") && !anchorsOf(readPage(target)).includes(anchor);
  });
}

/** Derives anchors from headings as GitHub does. A repeated heading gets a numeric suffix. */
function anchorsOf(text: string): string[] {
  const slugs = captures(withoutCodeBlocks(text), /^#+ (.*)$/gm).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, "")
      .replaceAll(" ", "-"),
  );
  return slugs.map((slug, index) => {
    const repeats = slugs.slice(0, index).filter((earlier) => earlier === slug).length;
    return repeats === 0 ? slug : `${slug}-${repeats}`;
  });
}

function missingPaths(text: string): string[] {
  const paths = captures(withoutCodeBlocks(text), /`((?:src|test|tools|docs|scenarios)\/[^`\s]*)/g);
  return paths.filter((path) => !hasMatch(ROOT, path.split("/").filter(Boolean)));
}

/**
 * Returns whether a path, given as a list of segments, exists under `folder`. In a segment, `*` matches any
 * characters.
 */
function hasMatch(folder: string, [segment, ...rest]: readonly string[]): boolean {
  if (segment === undefined) return true;
  const pattern = new RegExp(`^${segment.split("*").map(RegExp.escape).join(".*")}$`);
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => pattern.test(entry.name) && (rest.length === 0 || entry.isDirectory()))
    .some((entry) => hasMatch(join(folder, entry.name), rest));
}

function withoutCodeBlocks(text: string): string {
  return text.replace(/^ *```.*?^ *```$/gms, "");
}
