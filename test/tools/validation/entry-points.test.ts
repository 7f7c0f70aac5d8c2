/**
 * Tests the tool that compares simulated entry points (load balancers, DNS and virtual IPs) with recordings
 * of real ones during a failure.
 */
import { describe, expect, it } from "vitest";
import { checkReferenceModel } from "../../../tools/validation/entry-points/check.ts";
import { readHaproxyConfig } from "../../../tools/validation/entry-points/haproxy.ts";
import { readNginxConfig } from "../../../tools/validation/entry-points/nginx.ts";
import { readEntryPointCase } from "../../../tools/validation/entry-points/recording.ts";
import { Stalls } from "../../../tools/validation/entry-points/stalls.ts";
import { UnusableFile } from "../../../tools/validation/etcd/fields.ts";
import { recorded } from "./made-up-entry-point.ts";

const TRIALS = 100;

describe("entry point validation", () => {
  it("passes a recording that matches the model and fails one that does not", () => {
    const missed = (text: string) =>
      checkReferenceModel(readEntryPointCase(text), TRIALS).filter(({ pass }) => !pass);
    expect(missed(recorded(2000, 1980))).toEqual([]);
    expect(missed(recorded(1000, 1980)).map(({ what }) => what)).toEqual([
      "new: last failure, range ms",
      "new: last failure, median ms",
    ]);
  });

  it("reports all validation errors of a file at once", () => {
    const text =
      '{"case":"a","software":1,"event":"kill","settings":{},"trials":[{"new":{"requests":"many"}}]}';
    let lines: readonly string[] = [];
    try {
      readEntryPointCase(text);
    } catch (error) {
      if (error instanceof UnusableFile) lines = error.lines;
    }
    expect(lines).toEqual([
      "software: expected a string, got 1",
      'trials[0].new.requests: expected a number, got "many"',
    ]);
  });

  it("postpones an event that is due during a stall of the recording machine", () => {
    const randomNumbers = [0, 0.5];
    const stalls = new Stalls(100, 1000, () => randomNumbers.shift() ?? 1 - 2 ** -32);
    expect([99, 100, 194, 196].map((ms) => stalls.heldMs(ms))).toEqual([99, 195, 195, 196]);
  });

  it("reports an event that is not modelled instead of passing it", () => {
    const unknown = { ...readEntryPointCase(recorded(0, 40)), event: "flood" };
    expect(checkReferenceModel(unknown, 1)).toMatchObject([{ recorded: 'event "flood"', pass: false }]);
  });

  it("parses HAProxy and nginx configuration", () => {
    const haproxy =
      "mode http\n timeout connect 400ms\n option redispatch 1\n default-server check inter 1s fall 2 rise 2\n";
    expect(readHaproxyConfig(haproxy)).toMatchObject({
      mode: "http",
      connectTimeoutMs: 400,
      redispatch: 1,
      interMs: 1000,
      fall: 2,
      serverTimeoutMs: 50_000,
    });
    const nginx =
      "server 10.0.0.1:80 max_fails=3 fail_timeout=5s;\nproxy_next_upstream error http_500;\nproxy_read_timeout 1s;";
    expect(readNginxConfig(nginx)).toMatchObject({ maxFails: 3, failTimeoutS: 5, readTimeoutMs: 1000 });
    expect([...readNginxConfig(nginx).nextUpstream]).toEqual(["error", "http_500"]);
  });
});
