/** Checks that the manual covers every command, shipped scenario and page. */
import { readdirSync } from "node:fs";
import { join, posix } from "node:path";
import { describe, expect, it } from "vitest";
import { main } from "../../src/app/cli/program.ts";
import { commandText, GALLERY, GALLERY_PAGE } from "../../tools/gallery/list.ts";
import { captures, GUIDES, markdownFiles, ROOT, readPage } from "./pages.ts";

describe("the manual", () => {
  it("shows an example of every command that --help lists", async () => {
    let help = "";
    const out = (text: string): void => {
      help += text;
    };
    await main(["--help"], { out, styled() {}, err() {}, status() {}, width: 80 });
    const list = help.split("Examples:")[0] ?? "";
    const commands = captures(list, /^ {2}(\w+)/gm).filter((name) => name !== "help");
    const shown = captures(GUIDES.map(readPage).join("\n"), /^(?:\$ | *)seatrial (\w+)/gm);
    expect(commands).toContain("run");
    expect([...new Set(shown)].sort()).toEqual(commands.sort());
  });

  it("names only scripts that package.json has", () => {
    const { scripts } = JSON.parse(readPage("package.json")) as { scripts: Record<string, string> };
    const pages = markdownFiles().filter((page) => page !== "CHANGELOG.md");
    const named = captures(pages.map(readPage).join("\n"), /\bnpm (?:run (?!-)|(?=start|test))([\w:-]+)/g);
    expect(named).toContain("start");
    expect(named.filter((name) => scripts[name] === undefined)).toEqual([]);
  });

  it("lists every shipped scenario, and no other", () => {
    const listed = captures(readPage(GALLERY_PAGE), /^<!-- generated: ([\w-]+) -->$/gm);
    const shipped = readdirSync(join(ROOT, "scenarios"), { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => name);
    expect(listed.sort()).toEqual(shipped.sort());
    expect(Object.keys(GALLERY).sort()).toEqual(shipped);
  });

  it("shows the command of each answer in the gallery, also of those that only the nightly runs", () => {
    const page = readPage(GALLERY_PAGE);
    const commands = Object.entries(GALLERY).map(([name, entry]) => commandText(name, entry));
    expect(commands.filter((command) => !page.includes(command))).toEqual([]);
  });

  it("links to every page from its index", () => {
    const index = "docs/README.md";
    const linksOf = (page: string): string[] =>
      captures(readPage(page), /\]\(([^)#]+)/g).map((path) => posix.join(posix.dirname(page), path));
    // These references have an index of their own.
    const parts = Object.entries({
      "check.md": "docs/rules/",
      "simplifications.md": "docs/simplifications/",
      "built-in-models.md": "docs/products/",
      "scenario.md": "docs/reference/scenario-",
      "output-files.md": "docs/reference/output-",
    }).flatMap(([reference, prefix]) =>
      linksOf(`docs/reference/${reference}`).filter((page) => page.startsWith(prefix)),
    );
    const linked = [...linksOf(index), ...parts];
    expect(markdownFiles("docs").filter((page) => page !== index && !linked.includes(page))).toEqual([]);
  });
});
