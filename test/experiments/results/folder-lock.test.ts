import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { lockFolder } from "../../../src/experiments/results/folder-lock.ts";

const ELSEWHERE = ".seatrial-lock-0123456789ab-7-99";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seatrial-lock-"));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

describe("the lock of a folder", () => {
  it("refuses a second holder in the same process until it is released, and leaves no file", () => {
    const release = lockFolder(folder);
    expect(() => lockFolder(folder)).toThrow(`process ${process.pid}`);
    release();
    lockFolder(folder)();
    expect(readdirSync(folder)).toEqual([]);
  });

  it.runIf(process.platform === "linux")("is free if another process has got the ID of its holder", () => {
    const release = lockFolder(folder);
    const [name = ""] = readdirSync(folder);
    release();
    writeFileSync(join(folder, name.replace(/[0-9]+$/, "1")), "0");
    lockFolder(folder)();
    expect(readdirSync(folder)).toEqual([]);
  });

  it("has a heartbeat", () => {
    vi.useFakeTimers();
    const release = lockFolder(folder);
    const read = (): string => readFileSync(join(folder, readdirSync(folder).join()), "utf8");
    const before = read();
    vi.advanceTimersByTime(1_000);
    expect(read()).not.toBe(before);
    release();
  });

  it("is free if its holder on another machine is silent", () => {
    writeFileSync(join(folder, ELSEWHERE), "5");
    lockFolder(folder, 200)();
    expect(readdirSync(folder)).toEqual([]);
  });

  it("is held if its holder on another machine has a heartbeat", async () => {
    const script = `let beats = 0;
      setInterval(() => { require("fs").writeFileSync(process.argv[1], String(++beats)); console.log(); }, 20);`;
    const holder = spawn(process.execPath, ["-e", script, join(folder, ELSEWHERE)]);
    await once(holder.stdout, "data");
    try {
      expect(() => lockFolder(folder)).toThrow("another machine");
      expect(readdirSync(folder)).toEqual([ELSEWHERE]);
    } finally {
      holder.kill();
      await once(holder, "close");
    }
  });
});
