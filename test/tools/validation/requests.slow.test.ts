import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { manifestsOf } from "../../../tools/validation/requests/checks.ts";
import { validateRequests } from "../../../tools/validation/requests/command.ts";
import type { Truth } from "../../../tools/validation/requests/recording.ts";

const SHOP = fileURLToPath(new URL("../../../tools/recordings/requests-1.34/shop", import.meta.url));
const top = mkdtempSync(join(tmpdir(), "seatrial-requests-"));
afterAll(() => rmSync(top, { recursive: true }));

const read = (path: string): string => readFileSync(join(SHOP, path), "utf8");

/** Copies a recording with only the Service `cart`, which makes its check cheap, and changes its truth. */
function copyOfCart(from: string, to: string, changes: (truth: Truth) => object = () => ({})): string {
  const folder = join(top, to);
  mkdirSync(folder, { recursive: true });
  const { items }: { items: { kind: string; metadata: { name: string } }[] } = JSON.parse(
    read(`${from}/snapshot.json`),
  );
  const kept = items.filter(({ kind, metadata }) => kind === "Node" || metadata.name.startsWith("cart"));
  writeFileSync(
    join(folder, "snapshot.json.gz"),
    gzipSync(JSON.stringify({ apiVersion: "v1", kind: "List", items: kept })),
  );
  const truth: Truth = JSON.parse(read(`${from}/truth.json`));
  writeFileSync(
    join(folder, "truth.json"),
    JSON.stringify({ ...truth, services: { cart: truth.services.cart }, ...changes(truth) }),
  );
  const lines = gunzipSync(readFileSync(join(SHOP, from, "requests.csv.gz")))
    .toString()
    .split("\n");
  writeFileSync(
    join(folder, "requests.csv"),
    [lines[0], ...lines.filter((line) => line.includes(",cart,new,"))].join("\n"),
  );
  cpSync(join(SHOP, from, "events.json"), join(folder, "events.json"));
  const { namespace, workloads } = JSON.parse(read("stand-ins.json"));
  writeFileSync(
    join(top, "stand-ins.json"),
    JSON.stringify({ namespace, workloads: { cart: workloads.cart } }),
  );
  return folder;
}

function outageOf(seconds: number) {
  const failures = seconds > 0 && { downSeconds: seconds, failedShare: 1, episodes: [[0, seconds]] };
  return () => ({ services: { cart: { new: { sent: 3680, failed: 8 * seconds, ...failures } } } });
}

async function run(...args: string[]) {
  const lines: string[] = [];
  const add = (line: string): void => void lines.push(line);
  return { code: await validateRequests(args, { log: add, error: add }), lines };
}

describe("validate:requests", () => {
  it("passes the loss of a zone, and that of the one node with the pod", async () => {
    copyOfCart("zone-outage", "true/zone");
    copyOfCart("zone-outage", "true/node", ({ readyBefore }) => ({
      incident: "node:cart:450",
      actions: [[0, readyBefore.cart?.[0], "power off"]],
    }));
    const counts = "2 pairs, 2 agree, 0 need no finding, 0 missed, 0 false, 0 wrong figure";
    expect(await run(join(top, "true"))).toEqual({
      code: 0,
      lines: [
        `2 recordings; true timings: ${counts}; manifests alone: ${counts}; long-lived connections: ${counts}`,
      ],
    });
  });

  it("fails for an outage that is missed, one that did not happen, and one of another length", async () => {
    copyOfCart("zone-outage", "doctored/a", () => ({ incident: "outage:zone-b:450" }));
    copyOfCart("zone-outage", "doctored/b", outageOf(0));
    copyOfCart("zone-outage", "doctored/c", outageOf(300));
    const { code, lines } = await run(join(top, "doctored"));
    expect(code).toBe(1);
    expect(lines.slice(0, -1).map((line) => line.replace(/: \S*doctored\/(.*?):.*/, " $1"))).toEqual([
      "missed a, cart, true timings",
      "missed a, cart, manifests alone",
      "false b, cart, true timings",
      "false b, cart, manifests alone",
      "wrong figure c, cart, true timings",
    ]);
  });

  it("fails if long-lived connections fail for longer than any finding says", async () => {
    const { lines } = await run(copyOfCart("zone-outage", "endless", () => ({ seconds: 2000 })));
    expect(lines).toContainEqual(expect.stringMatching(/^missed: .*cart, long-lived connections/));
  });

  it("exits with 2 for a folder without recordings, and for an unknown incident or zone", async () => {
    const folders = [
      join(SHOP, "manifests"),
      join(top, "missing"),
      copyOfCart("zone-outage", "bad/kind", () => ({ incident: "flood:zone-a" })),
      copyOfCart("zone-outage", "bad/zone", () => ({ incident: "outage:zone-x:450" })),
    ];
    for (const folder of folders)
      expect(await run(folder)).toEqual({ code: 2, lines: [expect.stringContaining("expected")] });
  });

  it.each([
    ["zone-outage", "manifests"],
    ["toleration-zone-outage", "manifests-toleration"],
    ["fixed-zone-outage", "manifests-fixed"],
  ])("finds that %s was made from %s", (name, manifests) => {
    const recording = { folder: join(SHOP, name), snapshot: read(`${name}/snapshot.json`) };
    expect(manifestsOf(recording)).toHaveProperty("folder", join(SHOP, manifests));
  });
});
