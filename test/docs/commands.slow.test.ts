/**
 * Runs the commands in the manual and checks that they print the output that the pages quote. To update the
 * quoted output, run `npm run wording -- test/docs`.
 */
import { describe, it } from "vitest";
import { isOnPath } from "../real-api-server.ts";
import { expectPageToMatchCommands } from "./page-runner.ts";
import { GUIDES } from "./pages.ts";

describe("the commands in the manual", () => {
  const canRender = isOnPath("helm") && isOnPath("kustomize");
  for (const page of GUIDES) {
    const title = `run and print the quoted output: ${page}`;
    const skip = /(?:check-a-repository|use-your-manifests)\.md$/.test(page) && !canRender;
    it(title, { timeout: 600_000, skip }, () => expectPageToMatchCommands(page));
  }
});
