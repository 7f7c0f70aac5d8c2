// Generated from src/products/*/description.ts by npm run docs.
import { DESCRIPTION as cloudnativepg } from "../cloudnativepg/description.ts";
import { DESCRIPTION as patroni } from "../patroni/description.ts";
import { DESCRIPTION as postgresql } from "../postgresql/description.ts";
import { DESCRIPTION as repmgr } from "../repmgr/description.ts";

export const DESCRIPTION_BY_PRODUCT = {
  cloudnativepg,
  patroni,
  postgresql,
  repmgr,
};
