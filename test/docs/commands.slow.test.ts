/**
 * Runs the commands in the manual and checks that they print the output that the pages quote. To update the
 * quoted output, run `npx vitest run test/docs/commands.slow.test.ts -u`.
 */
import { describe, it } from "vitest";
import { expectPageToMatchCommands } from "./page-runner.js";
import { GUIDES } from "./pages.js";

describe("the commands in the manual", () => {
  it.each(GUIDES)("run and print the quoted output: %s", { timeout: 300_000 }, expectPageToMatchCommands);
});
