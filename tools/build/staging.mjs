/** The folders in which a build writes its files, so that a failed build leaves `dist` as it was. */
import { fileURLToPath } from "node:url";

/** It becomes `dist` once it is complete. */
export const STAGING = fileURLToPath(new URL("../../build/staging", import.meta.url));

/** It is not published. */
export const SCRATCH = fileURLToPath(new URL("../../build/scratch", import.meta.url));
