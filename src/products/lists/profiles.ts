// Generated from src/products/*/profiles.ts by npm run docs.
import { PROFILES as cloudnativepg } from "../cloudnativepg/profiles.ts";
import { PROFILES as patroni } from "../patroni/profiles.ts";
import { PROFILES as postgresql } from "../postgresql/profiles.ts";
import { PROFILES as repmgr } from "../repmgr/profiles.ts";

export const PROFILES_BY_PRODUCT = {
  cloudnativepg,
  patroni,
  postgresql,
  repmgr,
};
