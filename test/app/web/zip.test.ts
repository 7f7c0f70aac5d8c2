import { strFromU8, unzipSync } from "fflate";
import { afterEach, expect, it, vi } from "vitest";
import { zipOf } from "../../../src/app/web/zip.js";

const FILES = [
  { path: "runs.csv", text: "a,b\n1,2\n" },
  { path: "inputs/Köln.yaml", text: "name: Köln\n" },
];

afterEach(() => vi.unstubAllEnvs());

it("stores every file under its path", () => {
  const unpacked = Object.entries(unzipSync(zipOf(FILES)));
  expect(unpacked.map(([path, bytes]) => ({ path, text: strFromU8(bytes) }))).toEqual(FILES);
});

it("gives the same bytes in every time zone", () => {
  const [west, east] = ["America/Los_Angeles", "Asia/Tokyo"].map((zone) => {
    vi.stubEnv("TZ", zone);
    return zipOf(FILES);
  });
  expect(west).toEqual(east);
});
