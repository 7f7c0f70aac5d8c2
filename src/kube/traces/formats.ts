/** The published trace formats that `seatrial import` supports. */
import { alibaba2018, azurePacking } from "./batch.js";
import { google2011, google2019 } from "./borg.js";
import type { TraceFormat } from "./format.js";
import { swf } from "./swf.js";

export const TRACE_FORMATS: readonly TraceFormat[] = [google2011, google2019, alibaba2018, azurePacking, swf];
