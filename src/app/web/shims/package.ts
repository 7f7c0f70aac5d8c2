/** Replaces base/package-files.ts and base/version.ts in the web page, which is not part of an installed package. */

export { unavailable as builtFile, unavailable as commandFile } from "./unavailable.ts";

/** The build defines it (tools/build/bundle-browser.mjs). */
declare const PACKAGE_VERSION: string;

export const VERSION = PACKAGE_VERSION;

export function packageFile(path: string): URL {
  return new URL(path, "file:///seatrial/");
}
