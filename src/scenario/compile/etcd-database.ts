/** Compiles the fields for the size of etcd's database, for a Scenario and for an EtcdStudy. */
import { wholeValue } from "../../base/units/quantity.ts";
import { formatDuration, SECOND } from "../../base/units/time.ts";
import type { DatabaseModel, MaintenanceCommand } from "../../etcd/model.ts";
import { DEFRAGMENTATION_US_PER_GB } from "../../etcd/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { durationUs, fractionOf, growthPerSecondOf, quantityOf } from "../scalars.ts";
import { ETCD_WRITE_SIZE_DEFAULT, type EtcdDatabaseInput } from "../schema/etcd-database.ts";
import { addProblem, type Place } from "../shape.ts";

/** The fields that give the database contents. */
export const SIZE_FIELDS = ["liveData", "fileSize", "growth", "rewrites"] as const;
export const COMPACTION_FIELDS = ["compactionInterval", "autoCompactionRetention"] as const;

/** What a defragmentation without `for` assumes. */
export const DEFRAGMENTATION_ASSUMPTION = `takes ${formatDuration(DEFRAGMENTATION_US_PER_GB)} for each GB in use, as in one public report; set \`for\` to the time that you have measured`;

/** `place` is the location of the mapping `etcd`. */
export function compileDatabase(
  input: EtcdDatabaseInput,
  defaultCompactionInterval: string,
  place: Place,
  problems: Problems,
): DatabaseModel {
  const liveBytes = sizeOf(input.liveData ?? 0);
  const fileBytes = sizeOf(input.fileSize ?? liveBytes);
  if (fileBytes < liveBytes) {
    const message = `expected at least liveData (${input.liveData}), which the file contains`;
    addProblem(place, ["fileSize"], { message, value: input.fileSize }, problems);
  }
  for (const field of COMPACTION_FIELDS) {
    const us = durationUs(input[field] ?? "0");
    if (us > 0 && us < SECOND)
      addProblem(place, [field], { message: "expected 0, or at least 1s", value: input[field] }, problems);
  }
  const writeBytes = sizeOf(input.writeSize ?? ETCD_WRITE_SIZE_DEFAULT);
  if (writeBytes <= 0)
    addProblem(
      place,
      ["writeSize"],
      { message: "expected a size above 0", value: input.writeSize },
      problems,
    );
  return {
    liveBytes,
    writeBytes,
    fileBytes: Math.max(fileBytes, liveBytes),
    growthBytesPerSecond: input.growth === undefined ? 0 : growthPerSecondOf(input.growth),
    rewriteBytesPerSecond: input.rewrites === undefined ? 0 : growthPerSecondOf(input.rewrites),
    compactionIntervalUs: durationUs(input.compactionInterval ?? defaultCompactionInterval),
    autoCompactionRetentionUs: durationUs(input.autoCompactionRetention ?? "0"),
  };
}

export function sizeOf(input: string | number): number {
  return wholeValue(quantityOf(input));
}

export function deleteKeysCommand(
  input: string | number,
): Extract<MaintenanceCommand, { kind: "deleteKeys" }> {
  const isPercentage = typeof input === "string" && input.endsWith("%");
  return {
    kind: "deleteKeys",
    amount: isPercentage ? { fraction: fractionOf(input) } : { bytes: sizeOf(input) },
  };
}
