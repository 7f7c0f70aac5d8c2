/** The published trace formats that `seatrial import` supports. */
import { alibaba2018, azurePacking } from "./batch.ts";
import { google2011, google2019 } from "./borg.ts";
import type { TraceFormat } from "./format.ts";
import { swf } from "./swf.ts";

export const TRACE_FORMATS: readonly TraceFormat[] = [google2011, google2019, alibaba2018, azurePacking, swf];
