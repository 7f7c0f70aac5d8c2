/** Replaces `kube/read/xlsx-thread.ts` in the web page, which has converted each workbook that it could (`table-readings.ts`). */
import type * as Original from "../../../kube/read/xlsx-thread.ts";

export const parseXlsx: typeof Original.parseXlsx = () => ({
  error:
    "expected a workbook with one readable sheet: choose this file by itself to see its sheets, or save the sheet as CSV",
});
