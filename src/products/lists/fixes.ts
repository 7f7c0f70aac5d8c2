// Generated from src/products/*/fixes.ts by npm run docs.
import { FIXES as longhorn } from "../longhorn/fixes.ts";
import { FIXES as metallb } from "../metallb/fixes.ts";

export const FIXES_BY_PRODUCT = {
  longhorn,
  metallb,
};
