/** Replaces node:zlib in the browser. */
export { deflateSync as deflateRawSync, inflateSync as inflateRawSync } from "fflate";
