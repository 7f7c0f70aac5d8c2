// Generated from src/products/*/fixes.ts by npm run docs.
import { FIXES as kafka } from "../kafka/fixes.ts";
import { FIXES as longhorn } from "../longhorn/fixes.ts";
import { FIXES as metallb } from "../metallb/fixes.ts";
import { FIXES as redis } from "../redis/fixes.ts";

export const FIXES_BY_PRODUCT = {
  kafka,
  longhorn,
  metallb,
  redis,
};
