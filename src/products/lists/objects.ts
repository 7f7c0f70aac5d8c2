// Generated from src/products/*/objects.ts by npm run docs.
import { OBJECTS as cloudnativepg } from "../cloudnativepg/objects.ts";
import { OBJECTS as patroni } from "../patroni/objects.ts";

export const OBJECTS_BY_PRODUCT = {
  cloudnativepg,
  patroni,
};
