/**
 * The ways in which an entry point's host can fail, and how long health checks take to detect failure and
 * recovery. Times are in ms, and random numbers are uniform in [0, 1).
 */
import { MILLISECOND } from "../../../base/units/time.ts";
import type { HealthCheck } from "./model.ts";

/**
 * How a host has failed:
 * - `powerLoss`: the machine has no power.
 * - `partitioned`: the machine keeps running but is unreachable.
 * - `killed`: the process has crashed, so the host refuses connections.
 * - `stopped`: like `killed`, but after a graceful shutdown.
 */
export type HostFailureMode = "powerLoss" | "partitioned" | "killed" | "stopped";

/** Whether connections are refused immediately instead of timing out. */
export function refuses(mode: HostFailureMode): boolean {
  return mode === "killed" || mode === "stopped";
}

export type RandomSource = () => number;

export interface HealthCheckTiming {
  readonly everyMs: number;
  readonly timeoutMs: number;
  readonly failures: number;
  readonly successes: number;
}

/**
 * Returns the time from a host's failure until health checks mark it down. The checks start at fixed
 * intervals, even while the previous one is pending. The host is marked down when `failures` consecutive
 * checks have been refused or have timed out.
 */
export function checkDetectionMs(
  { everyMs, timeoutMs, failures }: HealthCheckTiming,
  mode: HostFailureMode,
  random: number,
): number {
  return (random + failures - 1) * everyMs + (refuses(mode) ? 0 : timeoutMs);
}

export function checkRecoveryMs({ everyMs, successes }: HealthCheckTiming, random: number): number {
  return (random + successes - 1) * everyMs;
}

/**
 * Returns the detection time for checks that each start one interval after the previous one ended, as HAProxy's
 * do.
 */
export function sequentialCheckDetectionMs(
  { everyMs, timeoutMs, failures }: HealthCheckTiming,
  mode: HostFailureMode,
  random: number,
): number {
  const checkMs = refuses(mode) ? 0 : Math.min(everyMs, timeoutMs);
  return random * everyMs + (failures * checkMs + (failures - 1) * everyMs);
}

/**
 * Returns the mean number of tries that precede the first `streak` results in a row, if each try gives that result
 * with this probability. It is 0 for a certain result, and Infinity for an impossible one.
 */
export function meanExtraTries(streak: number, probability: number): number {
  let tries = 0;
  for (let length = 0; length < streak; length++) tries = (tries + 1) / probability;
  return tries - streak;
}

/** Converts a health check's times to ms. */
export function checkTimingOf({ everyUs, timeoutUs, failures, successes }: HealthCheck): HealthCheckTiming {
  return { everyMs: everyUs / MILLISECOND, timeoutMs: timeoutUs / MILLISECOND, failures, successes };
}
