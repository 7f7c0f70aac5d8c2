/** The horizon of a model to which failures were added is that of their runs. These functions concern the file's own. */
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "./model.ts";

type RunLength = Pick<Model, "horizonUs" | "earlyEnd">;

export function writtenHorizonUs({ horizonUs, earlyEnd }: RunLength): Micros {
  return earlyEnd?.writtenUs ?? horizonUs;
}

/** Returns the lengths for a file with another horizon. The runs of added failures change by as much. */
export function withWrittenHorizon({ horizonUs, earlyEnd }: RunLength, writtenUs: Micros): RunLength {
  if (earlyEnd?.writtenUs === undefined) return { horizonUs: writtenUs, earlyEnd };
  const changeUs = writtenUs - earlyEnd.writtenUs;
  return {
    horizonUs: horizonUs + changeUs,
    earlyEnd: { ...earlyEnd, fromUs: earlyEnd.fromUs + changeUs, writtenUs },
  };
}
