import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { importTrace } from "../../../src/experiments/import/trace.ts";
import { alibaba2018 } from "../../../src/kube/traces/batch.ts";
import { tarEntry } from "../../tar-entry.ts";

const folder = mkdtempSync(join(tmpdir(), "seatrial-trace-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Imports onto machines with 10 cores. */
function imported(content: string | Uint8Array) {
  const file = join(folder, "trace");
  writeFileSync(file, content);
  const options = { out: join(folder, "out"), cpu: 10_000, memory: 1_000, force: true };
  return importTrace(alibaba2018, [file], options, { warn: () => {} });
}

describe("importing a trace", () => {
  it("sizes the cluster for the load before the horizon, however long the tasks run", async () => {
    // Twenty machines are busy from the start, for 90 days. At 70 %, they need 29.
    const { scenarioFile } = await imported(
      "a,20,j,1,Terminated,0,7776000,1000,1\nb,1,j,1,Terminated,3590,3591,1,1",
    );
    expect(readFileSync(scenarioFile, "utf8")).toContain("count: 29,");
  });

  it("unpacks a tar archive of one file, and refuses other archives", async () => {
    const table = tarEntry("batch_task.csv", "a,1,j,1,Terminated,0,60,100,1\n".repeat(5_000));
    const archive = Buffer.concat([tarEntry("._batch_task.csv", "attributes"), table, Buffer.alloc(1024)]);
    expect((await imported(gzipSync(archive))).tasks).toBe(5_000);
    await expect(imported(Buffer.concat([table, table]))).rejects.toThrow(/tar archive/);
    await expect(imported(table.subarray(0, 2_000))).rejects.toThrow(/truncated/i);
  });
});
