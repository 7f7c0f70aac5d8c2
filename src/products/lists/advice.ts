// Generated from src/products/*/advice.ts by npm run docs.
import { ADVICE as longhorn } from "../longhorn/advice.ts";
import { ADVICE as metallb } from "../metallb/advice.ts";
import { ADVICE as nginx } from "../nginx/advice.ts";

export const ADVICE_BY_PRODUCT = {
  longhorn,
  metallb,
  nginx,
};
