/**
 * Compares one recording of each load balancer, router and resolver with the reference model and with the simulator.
 * A step of CI compares the reference models of BIRD and keepalived with all their recordings.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { checkReferenceModel, checkSimulator } from "../../../tools/validation/entry-points/check.ts";
import { kolmogorovSmirnov } from "../../../tools/validation/entry-points/evaluate.ts";
import { readEntryPointCase } from "../../../tools/validation/entry-points/recording.ts";
import { recorded } from "./made-up-entry-point.ts";

const FOLDER = "tools/recordings/front-doors";
const read = (name: string) => readEntryPointCase(readFileSync(join(FOLDER, `${name}.json`), "utf8"));

describe("the Kolmogorov-Smirnov test", () => {
  it("accepts a dozen trials from the simulated distribution, and rejects them if they are shifted", () => {
    const stream = new RandomStreams("samples").stream("values");
    const random = (): number => stream.uniform();
    const simulated = Array.from({ length: 1000 }, random);
    const rejected = (shift: number): number =>
      Array.from({ length: 20 }, () => Array.from({ length: 12 }, () => random() + shift)).filter(
        (trials) => kolmogorovSmirnov(trials, simulated, random) < 0.01,
      ).length;
    expect(rejected(0)).toBeLessThanOrEqual(1);
    expect(rejected(0.5)).toBe(20);
  });
});

describe("the reference model", () => {
  it.each([
    "dns-unbound-record-changed-ttl-30",
    "l3-linux-flows-added-threshold",
    "l4-haproxy-tcp-hang-tcp-check",
    "l4-nftables-dnat-kill-1",
    "l7-haproxy-http-500-http-check",
    "l7-nginx-500",
  ])("matches the recording %s", (name) => {
    expect(checkReferenceModel(read(name), 100).filter(({ pass }) => !pass)).toEqual([]);
  });
});

describe("the comparison of the simulator with recordings", () => {
  it("fails a recording whose outage is longer than that of the equivalent scenario", () => {
    const checks = checkSimulator(readEntryPointCase(recorded(1000, 1980)), 20);
    expect(checks.filter(({ pass }) => !pass).map(({ what }) => what)).toContain(
      "simulator (kube-proxy): last failure, median ms",
    );
  });

  it("makes no check for an event that no scenario can express", () => {
    expect(checkSimulator(read("l7-nginx-hang-get"), 10)).toEqual([]);
  });

  it.each([
    "dns-unbound-record-changed-ttl-30",
    "l2-keepalived-stop",
    "l3-bird-cut-bfd",
    "l4-haproxy-tcp-cut-redispatch",
    "l4-nftables-dnat-kill-1",
    "l7-nginx-kill",
  ])("matches %s", (name) => {
    const checks = checkSimulator(read(name), 40);
    expect(checks).not.toEqual([]);
    expect(checks.filter(({ pass }) => !pass)).toEqual([]);
  });
});
