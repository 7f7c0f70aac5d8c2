// Generated from src/products/*/copies.ts by npm run docs.
import { COPIES as cloudnativepg } from "../cloudnativepg/copies.ts";

export const COPIES_BY_PRODUCT = {
  cloudnativepg,
};
