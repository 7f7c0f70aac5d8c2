/**
 * Replays the Raft command scripts in the transcripts folder and checks that they still produce their
 * recorded output. `npm run transcripts` regenerates that output.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { runTranscript } from "./transcript.ts";

const folder = fileURLToPath(new URL("transcripts", import.meta.url));
const files = readdirSync(folder)
  .filter((file) => file.endsWith(".txt"))
  .sort((a, b) => (a < b ? -1 : 1));

describe("transcripts", () => {
  it.each(files)("%s", async (file) => {
    const path = join(folder, file);
    await expect(runTranscript(readFileSync(path, "utf8"))).toMatchFileSnapshot(path);
  });
});
